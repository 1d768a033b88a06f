using Actors.Attempts;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>The start times in the index. Earlier builds store a saga without one, and only a silo can read it from the state.</summary>
internal static class StoredStarts
{
    // Their rows are locked together, and writers wait for them.
    private const int RowsPerWrite = 250;

    internal static StoredRecord WithStart(StoredRecord row)
    {
        var startedAt = WorkRows.IsJob(row) ? JobState.Type.Read(row).StartedAt : SagaState.Type.Read(row).StartedAt;
        return row with { Start = WorkRows.SortKeyOf(startedAt) };
    }

    /// <summary>Indexes the sagas of some kinds that have no start yet.</summary>
    /// <returns>
    /// The sagas that may still be missing from the index, with their starts. Null if they are too many, or if the store has no index.
    /// </returns>
    internal static async Task<IReadOnlyList<StoredRecord>?> CatchUpAsync(
        StoreListings store, RecordQuery kinds, int readsMax, CancellationToken cancellationToken)
    {
        if (store.Starts is not { } index) return null;
        var page = kinds with { Limit = RowsPerWrite, BytesMax = RecordPage.BytesMax };
        var all = new StartQuery(
            page, [.. SagaSearch.NamesOf(SagaSearch.All), .. JobFacets.NamesOf(JobFacets.All)], RecordOrder.OldestFirst)
        {
            First = StartQuery.Unknown,
            Last = StartQuery.Unknown,
        };

        // The last read must begin at the first record: those that a write has skipped are before the cursor.
        var query = all;
        for (var reads = 0; reads < readsMax; reads++)
        {
            var found = await store.AskAsync(_ => index.ListAsync(query, cancellationToken));
            StoredRecord[] sagas = [.. found.Records.Select(row => store.ReadOrSkip(row, WithStart)).OfType<StoredRecord>()];
            if (sagas.Length > 0) await store.AskAsync(_ => index.SetAsync(sagas, cancellationToken));
            if (!found.HasMore && query.After is null) return sagas;
            query = found.HasMore ? all.Continue(found.Records[^1].Position) : all;
        }

        return null;
    }
}
