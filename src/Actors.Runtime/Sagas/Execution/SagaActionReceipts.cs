using Actors.Commands;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Makes the actions of operators idempotent, with a receipt in the transaction of each accepted one.</summary>
internal static class SagaActionReceipts
{
    /// <summary>Executes an action. Returns null if it was accepted before.</summary>
    internal static async Task<MachineReply?> ExecuteOnceAsync(
        SagaCommitter committer, ActOnSaga action, Func<DecisionContext, SagaDecision> decide)
    {
        // An action on a saga that does not exist is refused, so it needs no receipt.
        if (committer.Saga is not { } saga) return await committer.CommitAsync(decide);
        var replayed = new MachineReply(committer.Image, SagaAction.None.Instance);

        // Receipts can outlive their saga, so the id has its start time. It is hashed, because .NET callers can send any text.
        var id = RequestIdentity.HashOf($"{saga.StartedAt.UtcTicks}/{action.RequestId}", body: null);

        // Only a saga without an owner gets the actions of several tenants.
        var tenant = saga.Context.Tenant is null ? ActorsContext.Current.Tenant : null;

        // The expected version is not compared: it differs when an action on many sagas is repeated.
        var identity = new RequestIdentity<MachineReply>(
            Ownership.ScopeRequestId(id.ToString("N"), tenant),
            RequestIdentity.HashOf(NameOf(action), action.Input ?? action.Result, omitsNulls: true),
            DurableCommand.StepRetention,
            Write: _ => "{}",
            Read: _ => replayed);
        try
        {
            // The commit would find the receipt too. But until then, the driver would see a state in which the action was applied again.
            var receipt = await committer.FindReceiptAsync(identity.Id);
            if (receipt is not null) return identity.Fits(receipt) ? null : RefuseReuse(committer, action);

            var outcome = await committer.CommitAsync(decide, identity);
            return ReferenceEquals(outcome, replayed) ? null : outcome;
        }
        catch (RequestIdReusedException)
        {
            return RefuseReuse(committer, action);
        }
    }

    /// <summary>
    /// Returns the verb with the step and item that the action names. Without them it is the verb alone, as in earlier receipts.
    /// </summary>
    private static string NameOf(ActOnSaga action)
    {
        var verb = action.NewKey ? "retry-with-new-key" : WireNames.Of(action.Verb);
        var call = $"{action.Step ?? action.NotExecuted}{(action.Item is null ? "" : $"[{action.Item}]")}";
        return call.Length == 0 ? verb : $"{verb}/{call}";
    }

    private static MachineReply RefuseReuse(SagaCommitter committer, ActOnSaga action)
    {
        var detail = $"The request id '{action.RequestId}' was already used for another action on this saga. Use a new id.";
        return SagaDecisions.Refuse(committer.Image, new Refusal(ActorsErrorCode.RequestIdReused, detail)).Reply;
    }
}
