using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Actors.EntityFrameworkCore;

/// <summary>Names a message to its saga or job, and words the refusals that both give.</summary>
internal static class MessageNames
{
    private const string LateAdvice = "Drop the message. If such a message may be ignored, pass dropIfLate: true when you add it.";

    internal static long NonceOf(OutboxMessage message) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(message.Id.ToByteArray()));

    internal static string RequestIdOf(OutboxMessage message) => $"outbox/{message.Id:N}";

    internal static Failure Late(Refusal refusal) => Failure.Final(refusal with { Detail = $"{refusal.Detail} {LateAdvice}" });

    internal static Failure IdUsed(Refusal refusal, string noun) => Failure.Final(refusal with
    {
        Detail = $"A {noun} with this id has other input, or was purged, so this message has started nothing. "
            + $"Drop it, and give each {noun} its own id.",
    });
}
