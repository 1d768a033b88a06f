using Actors.Commands;
using Actors.Sagas.Targets;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>Executes one attempt of a step or of its undo, through the <see cref="StepTarget"/> of its kind.</summary>
internal sealed class SagaCalls(StepSender sender, LegacyStepReceipts legacyReceipts = default, SagaLimits? limits = null)
{
    /// <summary>How long targets keep the receipts of sagas.</summary>
    internal static readonly TimeSpan ReceiptRetention = TimeSpan.FromDays(90);

    /// <summary>
    /// How long a call in doubt is retried. The margin before its receipt expires covers late calls and differing clocks.
    /// </summary>
    internal static readonly TimeSpan DoubtMax = ReceiptRetention - TimeSpan.FromDays(1);

    private readonly EntitySteps _entities = new(sender);
    private readonly MethodSteps _methods = new(sender);

    internal HttpSteps Services { get; } = new(sender, limits);

    /// <summary>Returns the reply or the failure. Throws only if <paramref name="stopping"/> is cancelled.</summary>
    internal async Task<(CommandReply.Done? Reply, SagaFailure Failure)> AttemptAsync(StepCall call, CancellationToken stopping)
    {
        var (state, attempt, step) = (call.State, call.Attempt, call.Step);
        if (step.Class == SagaStepClass.Wait) return EndWait(state, step);

        var undoesDoubt = attempt.Undo && SagaPath.WasInDoubt(state, step);
        var hasEffect = step.Class is not (SagaStepClass.Condition or SagaStepClass.Query);
        var needsExpiredReceipt = hasEffect && (attempt.InDoubt || undoesDoubt) && call.Now - state.CallSince > DoubtMax;
        if (needsExpiredReceipt) return (null, StepFailures.Expired(step, attempt, undoesDoubt));
        if (StepCommands.Make(call, out var command) is { } failure) return (null, failure);
        if (step.Class == SagaStepClass.Condition) return (Done(command.Body), default);
        if (undoesDoubt) return await UndoDoubtAsync(call, command, stopping);

        var asksTarget = attempt.Undo && legacyReceipts.DecidesUndo(state, step, call.Now) && EntitySteps.SharesTarget(call, command);
        return await CallAsync(call, command, asksTarget, stopping);
    }

    private static CommandReply.Done Done(string json) => new(json, Version: 0, Replayed: false);

    /// <summary>The time is over. While the saga was paused, or waited for another build, the signal may have arrived.</summary>
    private static (CommandReply.Done? Reply, SagaFailure Failure) EndWait(SagaState state, SagaPlanStep step)
    {
        if (SagaWaits.Find(state.Signals, step.Name) is { } signal) return (Done(signal.Value.Text), default);
        return step.Do == SagaCommand.DelayKind ? (Done("null"), default) : (null, StepFailures.NoSignal(step));
    }

    private StepTarget TargetOf(string kind) => kind switch
    {
        SagaCommand.HttpKind => Services,
        SagaCommand.MethodKind => _methods,
        _ => _entities,
    };

    /// <summary>Undoes a step in doubt. If the undo's target cannot know what the step has changed, a repeat of it finds that out.</summary>
    private async Task<(CommandReply.Done? Reply, SagaFailure Failure)> UndoDoubtAsync(
        StepCall call, SagaCommand undo, CancellationToken stopping)
    {
        var remedy = TargetOf(call.Step.Do!).RemedyOf(call, undo);
        if (remedy == DoubtRemedy.Undo) return await CallAsync(call, undo, asksTarget: true, stopping);
        if (remedy == DoubtRemedy.AskOtherHost)
        {
            var asked = await CallAsync(call, HttpSteps.ToOtherHost(undo), asksTarget: true, stopping);
            if (asked.Failure.Code != HttpSteps.NoReceipt) return asked;
        }

        var repeat = call.Undone();
        if (StepCommands.Make(repeat, out var command) is { } wrong) return (null, wrong);

        var (reply, failure) = await CallAsync(repeat, command, asksTarget: false, stopping);
        var isDecided = reply is not null || (!failure.MayHaveRun && !failure.Retryable);
        if (!isDecided) return (null, failure);

        var needsUndo = remedy == DoubtRemedy.RepeatAndUndo || reply is { Unchanged: false };
        return needsUndo
            ? await CallAsync(call, undo, asksTarget: reply is null, stopping)
            : (Done("null") with { Unchanged = true }, default);
    }

    private async Task<(CommandReply.Done? Reply, SagaFailure Failure)> CallAsync(
        StepCall call, SagaCommand command, bool asksTarget, CancellationToken stopping)
    {
        try
        {
            // If the step had nothing to change, its receipt tells the target that there is nothing to undo.
            var needsReceipt = asksTarget || (call.Attempt.Undo && call.State.WasUnchanged(call.Step.Name, call.Attempt.Item));
            var reply = await TargetOf(command.Kind).SendAsync(call, command, needsReceipt, stopping);
            return reply is CommandReply.Refused refused
                ? (null, StepFailures.Of(refused.Refusal, call))
                : ((CommandReply.Done)reply, default);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            return (null, StepFailures.Of(exception, call.Step));
        }
    }
}
