using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text.Json;
using Actors.Commands;
using Actors.Sagas;
using Actors.Upgrades;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Makes the calls to sagas. Each names its message, so that the saga tells a repeat from a second message. A method returns null if the
/// message has taken effect, returns a refusal that is final, and throws any other.
/// </summary>
internal sealed class SagaMessageSender(SagaClient sagas)
{
    private const string SignalRefused = "signal-refused";

    private const string LateAdvice = "Drop the message. If such a message may be ignored, pass dropIfLate: true when you add it.";

    internal async Task<Failure?> StartAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var nonce = NonceOf(message);
        var start = message.IsJob
            ? Messages.ReadJob(message).ToStart(nonce)
            : new StartSaga { Input = message.Content.Body, Tags = Messages.ReadTags(message), Nonce = nonce };
        try
        {
            var done = await SagaOf(message).SubmitAsync((grain, attempt) => grain.StartAsync(start, attempt), cancellationToken)
                .ConfigureAwait(false);
            if (done.Created || LegacyMessages.MayHaveStartedUnnamed(message)) return null;

            if (done.HasOtherContext is true) return Failure.IdTakenInOtherContext;
            return message.IsJob ? Failure.JobIdTaken : Failure.IdTaken;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaInputDiffers or ActorsErrorCode.Purged)
        {
            // A retry would start a second saga once the first one has expired.
            return Failure.Final(refused.Refusal with { Detail = IdUsed(message.IsJob ? "job" : "saga") });
        }
    }

    /// <summary>No refusal is final. A job with that id, or a large one, is in the way only until it has run.</summary>
    internal async Task<Failure?> EnqueueByKeyAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var request = Messages.ReadJob(message).ToKeyed(NonceOf(message), RequestIdOf(message), DurableCommand.SendRetention);
        await SagaOf(message).EnqueueByKeyAsync(request, cancellationToken).ConfigureAwait(false);
        return null;
    }

    internal async Task<Failure?> SignalAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var signal = new SignalSaga(message.Name, message.Content.Body) { Send = RequestIdOf(message) };
        try
        {
            await SagaOf(message).InvokeAsync((grain, attempt) => grain.SignalAsync(signal, attempt), cancellationToken)
                .ConfigureAwait(false);
            return null;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaActionConflict or ActorsErrorCode.Purged)
        {
            return Late(refused.Refusal with { Reason = SignalRefused });
        }
    }

    internal async Task<Failure?> CancelAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var saga = SagaOf(message);
        if (message.Type == MessageType.CancelJob) saga = await FindJobAsync(saga, cancellationToken).ConfigureAwait(false);
        var reason = JsonSerializer.Deserialize<string>(message.Content.Body);
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = RequestIdOf(message), Reason = reason };
        try
        {
            await saga.ActAsync(cancel, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaNotCancellable or ActorsErrorCode.Purged)
        {
            // A saga that has undone its steps for another reason is where the sender wants it.
            var current = await saga.DescribeAsync(cancellationToken).ConfigureAwait(false);
            return current.Status == SagaStatus.Compensated ? null : Late(refused.Refusal);
        }
    }

    /// <summary>Returns the job that an id or a key means for the message's tenant.</summary>
    private static async Task<SagaHandle> FindJobAsync(SagaHandle named, CancellationToken cancellationToken)
    {
        try
        {
            return named.WithId((await named.DescribeJobAsync(cancellationToken).ConfigureAwait(false)).Id);
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.UnknownSagaDefinition)
        {
            // There is no such job, whether or not a silo has its class at the moment.
            throw new ActorsException(refused.Refusal with { Code = ActorsErrorCode.NotFound });
        }
    }

    private static string IdUsed(string noun)
        => $"A {noun} with this id has other input, or was purged, so this message has started nothing. "
            + $"Drop it, and give each {noun} its own id.";

    private static long NonceOf(OutboxMessage message) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(message.Id.ToByteArray()));

    private static string RequestIdOf(OutboxMessage message) => $"outbox/{message.Id:N}";

    private static Failure Late(Refusal refusal) => Failure.Final(refusal with { Detail = $"{refusal.Detail} {LateAdvice}" });

    private SagaHandle SagaOf(OutboxMessage message) => sagas.Get(message.Definition, message.Key);
}
