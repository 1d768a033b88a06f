using Actors.Sagas.Definitions;
using Actors.Security;

namespace Actors.Sagas;

/// <summary>Reads the signals of one saga, and commits them. It runs on the scheduler of the saga's grain.</summary>
internal sealed class SignalReceiver(
    SagaCommitter committer, SagaDriver driver, SagaStarter starter, SagaReplies replies, SagaRegistry registry)
{
    internal async Task<SagaReply> SignalOrStartAsync(SignalSaga signal, StartSaga start, CancellationToken cancellationToken)
    {
        var started = await starter.StartAsync(start, signal, child: null, cancellationToken);
        return started switch
        {
            SagaReply.Done { Created: false } => await SignalAsync(signal, remark: null),

            // The start's input only matters if there is no saga. A new version or an operator can have changed the saga's own input.
            SagaReply.Refused { Refusal.Code: ActorsErrorCode.SagaInputDiffers }
                => await SignalAsync(signal, "The signal came with a start that has other input than the saga."),
            _ => started,
        };
    }

    internal async Task<SagaReply> SignalAsync(SignalSaga request, string? remark)
    {
        var blueprint = committer.Saga is { } saga ? registry.BlueprintOf(saga) : null;
        var eventHash = request.IsEvent ? SagaState.HashOf(request.Payload) : request.Send;
        if (blueprint is not null)
        {
            var sent = request.IsEvent ? blueprint.PayloadOfEvent(request.Name, request.Payload) : request.Payload;
            var (payload, refusal) = blueprint.ReadSignal(request.Name, sent);
            if (refusal is not null) return new SagaReply.Refused(refusal);
            request = request with { Payload = SagaRepeats.PayloadOf(committer.Saga!, blueprint, request.Name, payload) };
        }

        var by = CalledBy.Current.Name;
        var hadEnded = committer.Saga?.IsFinal();
        var reply = await committer.CommitAsync(context => SagaSignalMachine.Signal(context, request, by, remark, eventHash));
        driver.OnSignal(request.Name);
        if (reply.Action is not SagaAction.None || reply.Image.State?.IsFinal() != hadEnded) driver.Drive();
        else await committer.ConfirmAsync();
        return replies.Of(reply);
    }
}
