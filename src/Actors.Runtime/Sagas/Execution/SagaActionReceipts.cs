using Actors.Commands;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Makes the actions of operators idempotent, with a receipt in the transaction of each accepted one.</summary>
internal static class SagaActionReceipts
{
    /// <summary>Executes an action. Returns null if it was accepted before.</summary>
    internal static async Task<MachineReply?> ExecuteOnceAsync(
        RecordCell<SagaState> cell, ActOnSaga action, Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
    {
        // The action is refused, so it needs no receipt.
        if (cell.Image.State is not { } saga) return await cell.ExecuteAsync(decide);
        var replayed = new MachineReply(cell.Image, SagaAction.None.Instance);

        // Receipts can outlive their saga, so the id has its start time. It is hashed, because .NET callers can send any text.
        var id = RequestIdentity.HashOf($"{saga.StartedAt.UtcTicks}/{action.RequestId}", body: null);

        // The expected version is not compared: it differs when an action on many sagas is repeated.
        var identity = new RequestIdentity<MachineReply>(
            id.ToString("N"),
            RequestIdentity.HashOf(NameOf(action), action.Input ?? action.Result, omitsNulls: true),
            DurableCommand.StepRetention,
            Write: _ => "{}",
            Read: _ => replayed);
        try
        {
            // The commit checks this too, but until then the driver would see the state after a repeated action.
            if (await cell.FindReceiptAsync(identity.Id) is { } receipt) return identity.Fits(receipt) ? null : RefuseReuse(cell, action);
            var outcome = await cell.ExecuteAsync(decide, identity);
            return ReferenceEquals(outcome, replayed) ? null : outcome;
        }
        catch (RequestIdReusedException)
        {
            return RefuseReuse(cell, action);
        }
    }

    /// <summary>An action that names no call has the name that earlier releases have hashed.</summary>
    private static string NameOf(ActOnSaga action)
    {
        var verb = WireNames.Of(action.Verb);
        var call = $"{action.Step ?? action.NotExecuted}{(action.Item is null ? "" : $"[{action.Item}]")}";
        return call.Length == 0 ? verb : $"{verb}/{call}";
    }

    private static MachineReply RefuseReuse(RecordCell<SagaState> cell, ActOnSaga action)
    {
        var detail = $"The request id '{action.RequestId}' was already used for another action on this saga. Use a new id.";
        return SagaDecisions.Refuse(cell.Image, new Refusal(ActorsErrorCode.RequestIdReused, detail)).Reply;
    }
}
