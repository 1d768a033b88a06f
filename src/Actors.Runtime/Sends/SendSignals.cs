using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;

namespace Actors.Sends;

/// <summary>Delivers the sends that are signals.</summary>
internal static class SendSignals
{
    /// <summary>The shortest retention that a definition can have. It applies to those in JSON, which a sender does not read.</summary>
    internal static readonly TimeSpan RetentionMin = TimeSpan.FromDays(1);

    /// <summary>Returns null if the saga has taken this send, now or earlier.</summary>
    internal static async Task<CommandOutcome.Refused?> SendAsync(
        ISagaGrain saga, string sender, StoredSend send, CancellationToken cancellationToken)
    {
        var signal = new SignalSaga(send.Signal!, send.Body) { Send = SendStarts.TagOf(sender, send) };
        if (await saga.SignalAsync(signal, cancellationToken) is not SagaReply.Refused { Refusal: var refusal }) return null;

        return CommandOutcome.Of(refusal.Code switch
        {
            ActorsErrorCode.SagaActionConflict => refusal with { Reason = StoredSend.SignalRefused },
            ActorsErrorCode.NotFound => refusal with { Detail = "The saga does not exist. The signal is retried until it does." },
            _ => refusal,
        });
    }
}
