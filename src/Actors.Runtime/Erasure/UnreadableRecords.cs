using Actors.Attempts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Prepares an entity, a saga or a job for its purge if it cannot be read, because its cell then cannot clear it.</summary>
internal static class UnreadableRecords
{
    /// <summary>When a sweeper finds out how long the empty record is kept.</summary>
    private static readonly DueChange ExpiryCheck = DueChange.In(TimeSpan.FromDays(1));

    /// <summary>Whether the row of an entity, a saga or a job can be read.</summary>
    internal static bool CanRead(StoreService store, StoredRecord row)
    {
        if (IsEntity(row.Key)) return store.ReadOrSkip(EntityState.Type, row) is not null;
        if (WorkRows.IsJob(row)) return store.ReadOrSkip(JobState.Type, row) is not null;
        return store.ReadOrSkip(SagaState.Type, row) is not null;
    }

    /// <summary>Returns why the current caller cannot purge a saga or a job that cannot be read, or null.</summary>
    internal static Refusal? ValidatePurge(StoredRecord row)
    {
        if (Tenants.Current is not null) return Tenants.RefuseUseOf("The purge of a record that cannot be read");
        if (MayEmpty(row)) return null;

        var remedy = WorkRows.IsJob(row) ? " If the key is lost, cancel the job first." : "";
        return new Refusal(
            ActorsErrorCode.StateUnreadable,
            $"It is encrypted with a key that this silo does not have. Nothing was purged. Add it to Actors:Storage:SecretKeys.{remedy}");
    }

    /// <summary>
    /// Counts the sagas and jobs that a list on this silo has skipped, and that may match its filter. A purge must not report that it has
    /// left nothing.
    /// </summary>
    internal static async Task<int> CountSkippedAsync(StoreListings store, ListSagas filter, CancellationToken cancellationToken)
    {
        var noted = await store.AskAsync(one => one.BadRecords.ListAsync(cancellationToken));
        var skipped = noted.Count(bad => MayMatch(bad.Row, filter) && !CanRead(store, bad.Row));

        // The silo has had no room to note further rows.
        return noted.Count >= BadRecords.KeptMax ? Math.Max(skipped, 1) : skipped;
    }

    /// <summary>Replaces such a record with an empty one that has ended. An entity's fences are lost with its state.</summary>
    internal static async Task EmptyAsync(
        StoreRecords store, RecordKey key, ClearRecord request, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!IsEntity(key) && !key.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal)) return;

        var snapshot = await store.ReadAnyAsync(key, cancellationToken);
        if (snapshot.Record is not { } row || CanRead(store, row) || !MayEmpty(row)) return;

        // If this purge has cleared the record before, it now has a later state. The write expects a version from before this read.
        if ((await store.ReadReceiptAsync(key, request.RequestId, cancellationToken)).Receipt is not null) return;

        if (IsEntity(key)) await ReplaceAsync(EntityState.Type, new EntityState { State = EntityValue.Parse("{}") });
        else if (WorkRows.IsJob(row)) await ReplaceAsync(JobState.Type, JobStandIn.Ended(row));
        else await ReplaceAsync(SagaState.Type, EndedSaga(row));

        Task ReplaceAsync<TState>(RecordType<TState> type, TState empty)
            where TState : class
            => store.OpenAs(snapshot, type, empty, time).ExecuteAsync((_, _) => Decide.Write(empty, true, due: ExpiryCheck));
    }

    private static bool MayMatch(StoredRecord row, ListSagas filter)
    {
        if (!row.Key.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal)) return false;
        if (filter.Definition is { } name && row.Key.Kind != SagaKeys.Kind(name)) return false;
        if (filter.Tag is { } tag && !row.Tags.Contains(WorkRows.TagOfUser(tag))) return false;
        return row.Key.Key.StartsWith(filter.Prefix, StringComparison.Ordinal);
    }

    private static bool IsEntity(RecordKey key) => key.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Another silo may have a key that this one lacks. It would run a job that has not ended, and find the receipts of a saga's steps.
    /// </summary>
    private static bool MayEmpty(StoredRecord row)
    {
        if (row.State.Length > 0 || IsEntity(row.Key)) return true;
        return WorkRows.IsJob(row) && JobStandIn.Of(row).IsFinal;
    }

    private static SagaState EndedSaga(StoredRecord row) => new()
    {
        Definition = row.Key.Kind[SagaKeys.KindPrefix.Length..],
        DefinitionVersion = 1,
        PlanHash = "unknown",
        Start = AttemptKeys.NonceOf(AttemptKeys.NewNonce()),
        Input = new JsonText("{}"),
        InputHash = "",
        Status = SagaStatus.Terminated,
        Direction = SagaDirection.Forward,
        Cursor = 0,
        CallSince = row.UpdatedAt,
        StartedAt = row.UpdatedAt,
        UpdatedAt = row.UpdatedAt,
        Version = row.Version,
    };
}
