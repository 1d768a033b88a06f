using Actors.Attempts;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Where a saga was in the backup from which the store was restored. It does not know what it has done after that.</summary>
/// <param name="Epoch">The store's epoch. The lost time ends there.</param>
/// <param name="Cursor">The step that the saga had reached.</param>
/// <param name="Since">No request that the backup lacks was sent before this time.</param>
/// <param name="Refusals">The number of that step's refusals whose delays were over by then.</param>
internal sealed record SagaRecovery(long Epoch, int Cursor, DateTimeOffset Since, int Refusals)
{
    /// <summary>The epoch can come from the clock of another server.</summary>
    private static readonly TimeSpan ClockErrorMax = TimeSpan.FromMinutes(1);

    /// <summary>Whether an operator has let the saga go on.</summary>
    public bool IsReviewed { get; init; }

    /// <summary>The request that an operator has confirmed as not executed, or null.</summary>
    public string? NotExecuted { get; init; }

    /// <summary>Adds the recovery to a saga whose last progress is older than the store's epoch.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan; null if this build does not have it.</param>
    internal static RecordImage<SagaState> Notice(RecordImage<SagaState> image, SagaPlan? plan)
    {
        if (image.State is not { } saga || saga.IsFinal()) return image;
        if (!image.IsVoid(saga.Version) || saga.Recovery?.Epoch == image.Epoch) return image;

        // Entities were restored together with the saga.
        if (plan is not null && !plan.Steps.Any(step => CallsOutside(step) || IsOutside(step.Undo))) return image;

        // The lost time of an earlier restore still counts.
        var recovery = Of(saga, image.Epoch);
        if (saga.Recovery is { } earlier && earlier.Since < recovery.Since) recovery = recovery with { Since = earlier.Since };
        return image with { State = saga with { Recovery = recovery } };
    }

    /// <summary>A child can call services, and a restore can lose it with all that it knew.</summary>
    internal static bool IsOutside(string? kind) => kind is SagaCommand.HttpKind or SagaCommand.MethodKind || SagaCommand.IsChild(kind);

    internal static bool CallsOutside(SagaPlanStep step) => IsOutside(step.Do) && step.Class != SagaStepClass.Query;

    internal DateTimeOffset EndOfLostTime() => Epochs.TimeOf(Epoch);

    /// <summary>When a request of a step can have been sent at the earliest; null if that is after the lost time.</summary>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="step">The step.</param>
    /// <param name="refusals">The number of the step's refusals before this request.</param>
    internal DateTimeOffset? FirstChanceOf(SagaPlan plan, int step, int refusals = 0)
    {
        var between = plan.Steps.Take(step).Skip(Cursor);
        var delays = between.Where(one => one is { Do: SagaCommand.DelayKind, When: null }).Select(one => one.Timeout);
        var waited = step == Cursor ? Refusals : 0;
        var pauses = Enumerable.Range(1, refusals)
            .Skip(waited)
            .Select(refusal => RetryPolicy.DelayAfter(plan.Steps[step].Retry, refusal, atLeast: TimeSpan.Zero, jitter: 1));

        var earliest = delays.Concat(pauses).Aggregate(Since, (time, delay) => time + delay);
        var lostUntil = Since > EndOfLostTime() ? Since : EndOfLostTime();
        return earliest <= lostUntil + ClockErrorMax ? earliest : null;
    }

    private static SagaRecovery Of(SagaState saga, long epoch)
    {
        var refusals = saga.RefusalsOf(saga.Step).Count;
        var waited = saga.IsAfterRefusal() && !saga.Phase().HasDriver() ? refusals - 1 : refusals;
        return new SagaRecovery(epoch, saga.Cursor, saga.CallSince, waited);
    }
}
