using Actors.Commands;
using Actors.Upgrades;

namespace Actors.Sagas.Targets;

/// <summary>Executes one attempt of a step or of its undo, through the <see cref="StepTarget"/> of its kind.</summary>
internal sealed class SagaCalls(StepSender sender, LegacyStepReceipts legacyReceipts = default)
{
    private static readonly CallOutcome.Done WithoutResult = new(CallOutcome.Done.NoResult);

    /// <summary>Throws only if <paramref name="stopping"/> is cancelled.</summary>
    internal async Task<CallOutcome> AttemptAsync(StepCall call, CancellationToken stopping)
    {
        if (call.Step.Class == SagaStepClass.Wait) return EndWait(call.State, call.Step);

        var undoesDoubt = call.UndoneRequest is RequestState.InDoubt;
        var needsReceipt = call.Attempt.InDoubt || undoesDoubt;
        if (needsReceipt && call.MayHaveLostReceipt) return StepFailures.Expired(call.Step, call.Attempt, undoesDoubt);
        if (StepCommands.Make(call, out var command) is { } failure) return failure;
        if (undoesDoubt) return await UndoDoubtAsync(call, command, stopping);
        return await SendAsync(new StepRequest(call, command, NeedsReceipt: AsksWhatWasChanged(call, command)), stopping);
    }

    /// <summary>The time is over. While the saga was paused, or waited for another build, the signal may have arrived.</summary>
    private static CallOutcome EndWait(SagaState saga, SagaPlanStep step)
    {
        if (SagaSignals.FindPending(saga, step.Name) is { } signal) return new CallOutcome.Done(signal.Value.Text);
        return step.Do == SagaCommand.DelayKind ? WithoutResult : StepFailures.NoSignal(step);
    }

    /// <summary>If a step that was done had nothing to change, its receipt tells the target that there is nothing to undo.</summary>
    private bool AsksWhatWasChanged(StepCall call, SagaCommand command)
    {
        if (!call.Attempt.Undo) return false;
        if (call.UndoneRequest is RequestState.Done { Unchanged: true }) return true;
        return legacyReceipts.DecidesUndo(call.State, call.Step, call.Now) && EntitySteps.SharesTarget(call, command);
    }

    /// <summary>
    /// Undoes a step in doubt. If the undo's target cannot know what the step has changed, a repeat of it finds that out.
    /// </summary>
    private async Task<CallOutcome> UndoDoubtAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var remedy = StepTarget.Of(call.Step.Do!).RemedyOf(call, undo);
        if (remedy == DoubtRemedy.Undo) return await SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping);
        if (remedy == DoubtRemedy.AskOtherHost)
        {
            var asked = await SendAsync(new StepRequest(call, HttpSteps.ToOtherHost(undo), NeedsReceipt: true), stopping);
            if (asked is not CallOutcome.Failed { Code: HttpSteps.NoReceipt }) return asked;
        }

        var repeated = await RepeatStepAsync(call.Undone(), stopping);
        var isDecided = repeated is CallOutcome.Done or CallOutcome.Failed { Kind: FailureKind.Refused };
        if (!isDecided) return repeated;

        var hasChanged = repeated is CallOutcome.Done { Unchanged: false };
        if (!hasChanged && remedy != DoubtRemedy.RepeatAndUndo) return WithoutResult with { Unchanged = true };
        return await SendAsync(new StepRequest(call, undo, NeedsReceipt: repeated is not CallOutcome.Done), stopping);
    }

    private async Task<CallOutcome> RepeatStepAsync(StepCall step, CancellationToken stopping)
    {
        if (StepCommands.Make(step, out var command) is { } failure) return failure;
        return await SendAsync(new StepRequest(step, command, NeedsReceipt: false), stopping);
    }

    private async Task<CallOutcome> SendAsync(StepRequest request, CancellationToken stopping)
    {
        try
        {
            var reply = await StepTarget.Of(request.Command.Kind).SendAsync(request, sender, stopping);
            return StepOutcomes.Of(CommandOutcome.Of(reply), request.Call);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            return StepFailures.Of(exception, request.Call.Step);
        }
    }
}
