using System.Text.Json;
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

    internal async Task<Failure?> StartAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var nonce = MessageNames.NonceOf(message);
        var start = new StartSaga { Input = message.Content.Body, Tags = Messages.ReadTags(message), Nonce = nonce };
        try
        {
            var done = await SagaOf(message).SubmitAsync((grain, attempt) => grain.StartAsync(start, attempt), cancellationToken)
                .ConfigureAwait(false);
            if (done.Created || LegacyMessages.MayHaveStartedUnnamed(message)) return null;

            return done.HasOtherContext is true ? Failure.IdTakenInOtherContext : Failure.IdTaken;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaInputDiffers or ActorsErrorCode.Purged)
        {
            // A retry would start a second saga once the first one has expired.
            return MessageNames.IdUsed(refused.Refusal, "saga");
        }
    }

    internal async Task<Failure?> SignalAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var signal = new SignalSaga(message.Name, message.Content.Body) { Send = MessageNames.RequestIdOf(message) };
        try
        {
            await SagaOf(message).InvokeAsync((grain, attempt) => grain.SignalAsync(signal, attempt), cancellationToken)
                .ConfigureAwait(false);
            return null;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaActionConflict or ActorsErrorCode.Purged)
        {
            return MessageNames.Late(refused.Refusal with { Reason = SignalRefused });
        }
    }

    internal async Task<Failure?> CancelAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        var saga = SagaOf(message);
        var reason = JsonSerializer.Deserialize<string>(message.Content.Body);
        var cancel = new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = MessageNames.RequestIdOf(message), Reason = reason };
        try
        {
            await saga.ActAsync(cancel, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (ActorsException refused) when (refused.Code is ActorsErrorCode.SagaNotCancellable or ActorsErrorCode.Purged)
        {
            // A saga that has undone its steps for another reason is where the sender wants it.
            var current = await saga.DescribeAsync(cancellationToken).ConfigureAwait(false);
            return current.Status == SagaStatus.Compensated ? null : MessageNames.Late(refused.Refusal);
        }
    }

    private SagaHandle SagaOf(OutboxMessage message) => sagas.Get(message.Definition, message.Key);
}
