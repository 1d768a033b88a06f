using Actors.Commands;
using Actors.Records;
using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>What a saga answers the step that takes it for its child.</summary>
internal static class ChildAnswers
{
    internal static bool IsChildOf(SagaState? saga, ChildRequest request)
        => saga?.Parent is { } parent && parent.Request == request.Parent.Request && parent.StartedAt == request.Parent.StartedAt;

    internal static CommandReply Of(string id, SagaState saga, SagaPlan? plan, ChildRequest request)
    {
        var child = $"'{saga.Definition}/{id}'";
        if (!IsChildOf(saga, request))
        {
            var taken = $"The saga {child} exists, and is not this step's child. Give each child its own id.";
            return Refuse(SagaErrorCodes.SagaIdTaken, taken);
        }

        var error = SagaDescriptions.ErrorOf(saga);
        return saga.Status switch
        {
            SagaStatus.Completed => ResultOf(child, saga, plan, request),
            SagaStatus.Compensated => Refuse(error!.Code, $"The child {child} was compensated{Explain(error)}"),
            SagaStatus.Terminated => LeaveOpen(
                SagaErrorCodes.ChildTerminated,
                $"The child {child} was terminated, so its work is neither done nor undone. Finish that, and use 'mark-done'."),
            _ when SagaFamily.ReportOf(saga) == ChildReport.Stuck
                => LeaveOpen(SagaErrorCodes.ChildStuck, $"The child {child} is stuck{Explain(saga.LastError)}"),
            _ => LeaveOpen(ChildSteps.Running, $"The child {child} has not ended."),
        };
    }

    /// <summary>The id belongs to another tenant, so the step has started nothing.</summary>
    internal static CommandReply RefuseId(Refusal refusal) => Refuse(WireNames.Of(refusal.Code), refusal.Detail);

    /// <summary>The child has no row, but that does not show that it has done nothing.</summary>
    internal static CommandReply MayBeLost(string definition, string id) => LeaveOpen(
        SagaErrorCodes.Restored,
        $"The store was restored, and the child '{definition}/{id}' may have run in the lost time. "
        + "Compare it with the records of its services, undo what it has done, and use 'mark-done'.");

    private static CommandReply ResultOf(string child, SagaState saga, SagaPlan? plan, ChildRequest request)
    {
        var isUnchanged = ChildEffects.IsUnchanged(saga, plan);
        var responses = plan is null ? [] : SagaDescriptions.ResponsesOf(plan).ToList();
        if (request.ReadsTypes && responses is [_, ..])
        {
            var list = new SagaResult(ChildResult.ResponsesMember, new JsonText(ActorsJson.Write(responses)));
            saga = saga with { Results = saga.Results.Add(list) };
        }

        var results = new CallOutcome.Done(SagaDescriptions.Results(saga));
        return SagaLoopMachine.Fits(results, SagaState.DataBytesMax)
            ? new CommandReply.Done(results.Result, Version: 0, Replayed: false, isUnchanged)
            : LeaveOpen(SagaErrorCodes.TooLarge, $"The child {child} has completed, but its results do not fit. Use 'mark-done'.");
    }

    private static string Explain(SagaError? error) => error switch
    {
        null => ".",
        { Step: null } => $" ({error.Code}): {error.Detail}",
        _ => $" at '{error.Step}' ({error.Code}): {error.Detail}",
    };

    private static CommandReply.Refused Refuse(string code, string detail)
        => new(new Refusal(ActorsErrorCode.CommandRefused, detail) { Reason = code });

    private static CommandReply.Refused LeaveOpen(string code, string detail)
        => new(new Refusal(ActorsErrorCode.OutcomeUnknown, detail) { Reason = code });
}
