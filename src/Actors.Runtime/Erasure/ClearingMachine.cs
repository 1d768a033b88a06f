using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Subscriptions;

namespace Actors.Erasure;

/// <summary>Decides what stays of a purged record. It builds new states, so that a member that is added later is not copied.</summary>
internal static class ClearingMachine
{
    /// <summary>The tag of purged sagas and jobs.</summary>
    internal const string PurgedTag = "$purged";

    // No input has this hash, so that every build refuses a repeated start.
    internal const string PurgedInput = "purged";

    internal static Refusal RefusePurged(string noun) => new(
        ActorsErrorCode.Purged,
        $"A {noun} with this id has run, and was purged. It does not start again. Use a new id for a new {noun}.");

    internal static bool IsPurged(SagaState? saga) => saga?.InputHash == PurgedInput;

    /// <summary>
    /// Deletes an entity without reading its state. Its row stays with its fences and the time, because a stale holder or an earlier send
    /// may still write.
    /// </summary>
    internal static Decision<EntityState, Clearing> Clear(RecordImage<EntityState> image, Moment now)
    {
        var clearing = new Clearing { Version = image.VersionAfter(), Existed = image.State?.IsLive(now.Utc) is true };
        var events = SendMachine.EventsOfPurge(image.State);

        // Also without a row, an empty one is written: that orders the purge after all earlier commits.
        var empty = new EntityState { CreatedAt = now.Utc, UpdatedAt = now.Utc, Fences = image.State?.Fences, PurgedAt = now.Utc };
        var (next, due) = empty.DueOn(now.Utc + SendMachine.PurgeMemory, now.Utc);
        return Decide.Write(next, clearing, events, due);
    }

    /// <summary>The marks that the receipts of a saga's steps have.</summary>
    internal static IEnumerable<string> StepMarksOf(SagaState saga, string id) => Enumerable.Range(0, saga.Renewals + 1)
        .Select(renewal => ReceiptMarks.OfSaga(SagaKeys.Do(saga.Definition, id, saga.Start - renewal, "any"))!);

    /// <summary>Empties a saga that has ended. Its row stays until its retention ends, so that it does not start again.</summary>
    internal static Decision<SagaState, Clearing> Clear(RecordImage<SagaState> image, Moment now, bool skipsPurged, string id, string? by)
    {
        if (image.State is not { } saga || (skipsPurged && IsPurged(saga))) return Decide.Keep<SagaState, Clearing>(new Clearing());
        if (!saga.IsFinal() || SagaDuties.Any(saga)) return Decide.Keep<SagaState, Clearing>(new Clearing { IsUnfinished = true });

        var empty = new SagaState
        {
            Definition = saga.Definition,
            DefinitionVersion = saga.DefinitionVersion,
            PlanHash = saga.PlanHash,
            Start = saga.Start,
            Renewals = saga.Renewals,
            Input = new JsonText("{}"),
            InputHash = PurgedInput,
            Status = saga.Status,
            Direction = saga.Direction,
            Cursor = saga.Cursor,
            HasChildren = saga.HasChildren,
            CallSince = saga.UpdatedAt,
            StartedAt = saga.StartedAt,
            UpdatedAt = saga.UpdatedAt,
            Version = image.VersionAfter(),

            // A subscription recognizes a repeat of the event that has started the saga by its tag.
            Tags = [PurgedTag, .. saga.Tags.Where(GrainDelivery.IsEventTag).Take(1)],
        };
        var clearing = new Clearing
        {
            Version = image.VersionAfter(),
            Existed = true,
            Steps = [.. StepMarksOf(saga, id)],
            ChildTag = saga.HasChildren ? SagaFamily.ChildTagOf(saga.Definition, id) : null,
        };
        return Decide.Write(empty.AddHistory(now, "purge", "accepted", by: by), clearing);
    }
}
