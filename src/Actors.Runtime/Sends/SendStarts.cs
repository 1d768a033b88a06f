using Actors.Entities;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Sends;

/// <summary>Tells the saga that a send has started from another one with the same id and input.</summary>
internal static class SendStarts
{
    private const string TagPrefix = "send:";

    /// <summary>The sender and the saga can be in databases whose clocks differ.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    internal static Refusal IdTaken { get; } = new(
        ActorsErrorCode.PreconditionFailed,
        "Another start has created a saga with this id, so this send has started nothing. Cancel it, and give each saga its own id.")
    {
        Reason = StoredSend.IdTaken,
    };

    /// <summary>The same in all attempts. Anyone can compute it, so it must not become part of the saga's request ids.</summary>
    internal static string TagOf(string sender, StoredSend send)
        => $"{TagPrefix}{RequestIdentity.HashOf($"{sender}/{send.Name}", body: null):N}";

    internal static bool HasStarted(string sender, StoredSend send, SagaDescription saga)
    {
        if (saga.Tags.Any(tag => tag.StartsWith(TagPrefix, StringComparison.Ordinal))) return saga.Tags.Contains(TagOf(sender, send));

        // 0.4.0 sends no tag. It may have delivered this send without recording that.
        return saga.StartedBy == sender && saga.StartedAt >= send.TriedSince - ClockMargin;
    }
}
