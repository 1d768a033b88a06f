using System.Diagnostics;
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
        if (needsReceipt && call.ReceiptMayHaveExpired) return StepFailures.Expired(call.Step, call.Attempt, undoesDoubt);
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
    private Task<CallOutcome> UndoDoubtAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
        => StepTarget.Of(call.Step.Do!).RemedyOf(call, undo) switch
        {
            DoubtRemedy.Undo => SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping),
            DoubtRemedy.AskOtherHost => AskOtherHostAsync(call, undo, stopping),
            DoubtRemedy.Repeat => RepeatAndUndoChangeAsync(call, undo, stopping),
            DoubtRemedy.RepeatAndUndo => RepeatAndUndoAsync(call, undo, stopping),
            _ => throw new UnreachableException("The target has no remedy for a doubt."),
        };

    private async Task<CallOutcome> AskOtherHostAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var asked = await SendAsync(new StepRequest(call, HttpSteps.ToOtherHost(undo), NeedsReceipt: true), stopping);
        return asked is CallOutcome.Failed { Code: HttpSteps.NoReceipt } ? await RepeatAndUndoChangeAsync(call, undo, stopping) : asked;
    }

    private async Task<CallOutcome> RepeatAndUndoChangeAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var repeat = await RepeatStepAsync(call.Undone(), stopping);
        return repeat switch
        {
            CallOutcome.Done { Unchanged: false } => await SendAsync(new StepRequest(call, undo, NeedsReceipt: false), stopping),
            CallOutcome.Done or CallOutcome.Failed { Kind: FailureKind.Refused } => WithoutResult with { Unchanged = true },
            _ => repeat,
        };
    }

    private async Task<CallOutcome> RepeatAndUndoAsync(StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var repeat = await RepeatStepAsync(call.Undone(), stopping);
        return repeat switch
        {
            CallOutcome.Done => await SendAsync(new StepRequest(call, undo, NeedsReceipt: false), stopping),
            CallOutcome.Failed { Kind: FailureKind.Refused } => await SendAsync(new StepRequest(call, undo, NeedsReceipt: true), stopping),
            _ => repeat,
        };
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
