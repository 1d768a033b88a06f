using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>
/// A saga can be deleted before the receipts of its steps expire. Its traces let a purge by tag find them: each is a receipt that has only
/// the hash of a tag and the mark of the steps.
/// </summary>
internal static class SagaTraces
{
    /// <summary>For an attempt that was under way at the saga's end, and for the clocks of two databases.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromDays(1);

    /// <summary>Adds the traces to a decision that deletes a saga after its retention.</summary>
    internal static SagaDecision AddTo(SagaDecision expiry, RecordImage<SagaState> image, SagaPlan? plan, string id)
    {
        if (expiry is not { Writes: true, Next: null } || image.State is not { } saga) return expiry;
        if (ClearingMachine.IsPurged(saga) || plan?.Retention is not { } retention) return expiry;

        // Another version can have had other steps.
        var callsEntities = plan.Hash != saga.PlanHash || plan.Steps.Any(step => IsEntity(step.Do) || IsEntity(step.Undo));
        var left = DurableCommand.StepRetention + Margin - retention;
        if (!callsEntities || left <= TimeSpan.Zero) return expiry;

        var replies = from tag in saga.Tags
                      from steps in ClearingMachine.StepMarksOf(saga, id)
                      select ReceiptMarks.Trace(ReceiptMarks.OfTag(tag), steps);

        // A version never repeats, so none of these ids exists.
        var traces = replies.Select(
            (reply, index) => new NewReceipt($"trace\n{image.Version}/{index}", RequestIdentity.AnyBody, reply, left));
        return expiry with { Bars = [.. traces] };
    }

    private static bool IsEntity(string? kind) => kind?.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal) is true;
}
