using System.Diagnostics;
using Actors.Upgrades;

namespace Actors.Sagas.Targets;

/// <summary>Executes one attempt of a step or of its undo, through the <see cref="StepTarget"/> of its kind.</summary>
internal sealed class SagaCalls(StepSender sender, LegacyStepReceipts legacyReceipts = default)
{
    private static readonly CallOutcome.Done WithoutResult = new(CallOutcome.Done.NoResult);
    private static readonly CallOutcome.Done NothingToUndo = WithoutResult with { Unchanged = true };

    /// <summary>Makes one attempt, and returns its outcome. Throws only if <paramref name="stopping"/> is cancelled.</summary>
    internal async Task<CallOutcome> AttemptAsync(StepCall call, CancellationToken stopping)
    {
        if (call.Step.Class == SagaStepClass.Wait) return EndWait(call.State, call.Step);

        // What a step without a change has found belongs to another caller.
        if (call.UndoneRequest is RequestState.Done { Unchanged: true }) return NothingToUndo;

        var undoesDoubt = call.UndoneRequest is RequestState.InDoubt;
        var needsReceipt = call.Attempt.InDoubt || undoesDoubt;
        if (needsReceipt && call.ReceiptMayHaveExpired) return Expired(call, undoesDoubt);
        if (undoesDoubt && CheckStepInDoubt(call) is { } unsafeUndo) return unsafeUndo;

        // While the saga compensates, a repeat of a child's step cancels the child. The undo is needed only if the child still completes.
        if (undoesDoubt && SagaCommand.IsChild(call.Step.Do)) return await DecideStepAsync(call, stopping);

        var outcome = await MakeAndSendAsync(call, undoesDoubt, stopping);
        var needsResult = undoesDoubt && outcome is CallOutcome.Failed failed && failed.MissingResult == call.Step.Name;
        return needsResult ? await DecideStepAsync(call, stopping) : outcome;
    }

    private static CallOutcome.Failed Expired(StepCall call, bool undoesDoubt)
    {
        var isMade = StepCommands.Make(undoesDoubt ? call.Undone() : call, out var command) is null;
        return StepFailures.Expired(call.Step, call.Attempt, undoesDoubt, isMade ? call.LifetimeOf(command) : null);
    }

    /// <summary>Returns why a request that may have been executed must not be sent again, or null.</summary>
    private static CallOutcome.Failed? CheckRepeat(StepCall call, SagaCommand command, bool undoesDoubt)
    {
        var attempt = call.Attempt with { Undo = !call.IsForward };
        if (call.HasOutlivedKey(command))
        {
            return StepFailures.Expired(call.Step, attempt, undoesDoubt, call.LifetimeOf(command), isAssumed: command.KeyLifetime is null);
        }

        return RequestFingerprints.HasChanged(call, command) ? StepFailures.Changed(call.Step, attempt, undoesDoubt) : null;
    }

    /// <summary>
    /// Returns why a step in doubt cannot be undone safely, or null. Each way to undo it names or repeats the step's request, so that
    /// request must still be the same.
    /// </summary>
    private static CallOutcome.Failed? CheckStepInDoubt(StepCall undo)
    {
        var step = undo.Undone();
        if (StepCommands.Make(step, out var command) is not { } failure) return CheckRepeat(step, command, undoesDoubt: true);

        // The definition can no longer make the step's command. An HTTP request that was sent may have had its own key, which only that
        // command tells.
        var needsCommand = step.Kind == SagaCommand.HttpKind && RequestFingerprints.Find(step) is not null;
        return needsCommand ? failure : null;
    }

    /// <summary>
    /// Returns the outcome of a wait whose time is over. Its signal may have arrived while the saga was paused, or waited for another
    /// build.
    /// </summary>
    private static CallOutcome EndWait(SagaState saga, SagaPlanStep step)
    {
        if (SagaSignals.ReplyTo(saga, step) is { } reply) return new CallOutcome.Done(reply);
        return step.Do == SagaCommand.DelayKind ? WithoutResult : StepFailures.NoSignal(step, saga.WaitTimeOf(step));
    }

    private async Task<CallOutcome> MakeAndSendAsync(StepCall call, bool undoesDoubt, CancellationToken stopping)
    {
        if (StepCommands.Make(call, out var command) is { } failure) return failure;
        if (call.Attempt.InDoubt && CheckRepeat(call, command, undoesDoubt: false) is { } unsafeRepeat) return unsafeRepeat;
        if (SharedKeys.Check(call, command) is { } shared) return shared;
        if (undoesDoubt) return await UndoDoubtAsync(call, command, stopping);
        return await SendAsync(new StepRequest(call, command, NeedsReceipt: legacyReceipts.DecidesUndo(call, command)), stopping);
    }

    /// <summary>
    /// Undoes a step in doubt. If the undo's target cannot know what the step has changed, a repeat of it finds that out.
    /// </summary>
    private Task<CallOutcome> UndoDoubtAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
        => StepTarget.Of(call.Step.Do!).RemedyOf(call, undo) switch
        {
            DoubtRemedy.Undo => SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping),
            DoubtRemedy.AskMethod => AskUndoAsync(call, undo, stopping),
            DoubtRemedy.Repeat => DecideStepAsync(call, stopping),
            DoubtRemedy.RepeatAndUndo => RepeatAndUndoAsync(call, undo, stopping),
            _ => throw new UnreachableException("The target has no remedy for a doubt."),
        };

    private async Task<CallOutcome> AskUndoAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var asked = await SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping);
        return asked is CallOutcome.Failed { Code: SagaErrorCodes.NoReceipt } ? await DecideStepAsync(call, stopping) : asked;
    }

    /// <summary>
    /// Repeats a step in doubt instead of sending its undo. If the step is done, the next round undoes it like any other.
    /// </summary>
    private async Task<CallOutcome> DecideStepAsync(StepCall call, CancellationToken stopping)
    {
        var repeat = await RepeatStepAsync(call.Undone(), stopping);
        return repeat switch
        {
            CallOutcome.Done { Unchanged: false } done => done with { IsOfStep = true },
            CallOutcome.Done or CallOutcome.Failed { Kind: FailureKind.Refused } => NothingToUndo,
            _ => repeat,
        };
    }

    private async Task<CallOutcome> RepeatAndUndoAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var decided = await DecideStepAsync(call, stopping);
        if (decided is not CallOutcome.Done { IsOfStep: false }) return decided;

        return await SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping);
    }

    private async Task<CallOutcome> RepeatStepAsync(StepCall step, CancellationToken stopping)
    {
        if (StepCommands.Make(step, out var command) is { } failure) return failure;
        if (SharedKeys.Check(step, command) is { } shared) return shared;
        return await SendAsync(new StepRequest(step, command, NeedsReceipt: false), stopping);
    }

    private async Task<CallOutcome> SendAsync(StepRequest request, CancellationToken stopping)
    {
        if (!sender.IsWanted(request.Call)) return StepFailures.Withdrawn();
        try
        {
            var target = StepTarget.Of(request.Command.Kind);
            var reply = await target.SendAsync(request, sender, stopping);
            return target.OutcomeOf(reply, request.Call);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            var failure = StepFailures.Of(exception, request.Call.Step);
            return failure with { Exception = MethodSteps.FindThrown(request.Command, exception) };
        }
    }
}
