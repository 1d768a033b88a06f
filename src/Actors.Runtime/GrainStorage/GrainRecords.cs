using System.Globalization;
using Actors.Storage;
using Orleans.Storage;

namespace Actors.GrainStorage;

/// <summary>Writes single records for grains that Orleans manages. Each write is a compare-and-set, and returns null if it conflicts.</summary>
internal sealed class GrainRecords(StoreRecords store, TimeProvider time)
{
    // Higher than the number of records that can be deleted in one slot between a read and a commit.
    private const long HeadroomMax = 1 << 20;

    private static readonly TimeSpan BusyRetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the version that an ETag stands for. No record has version 0, so a foreign ETag always conflicts.</summary>
    internal static long VersionOf(string etag) => long.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var version) ? version : 0;

    internal async Task<StoredRecord?> ReadAsync(RecordKey key)
        => (await store.ReadAsync(key, CancellationToken.None).ConfigureAwait(false)).Record;

    /// <summary>
    /// Writes a record if there is none, and returns its version. The floor of the slot rises whenever another record of the slot is
    /// deleted, which is not a conflict. So each attempt uses a higher version above the floor: it only has to be one that was never used.
    /// </summary>
    internal async Task<long?> InsertAsync(RecordKey key, string state)
    {
        for (var headroom = 0L; ; headroom = Math.Min((headroom * 2) + 1, HeadroomMax))
        {
            var snapshot = await store.ReadAsync(key, CancellationToken.None).ConfigureAwait(false);
            if (snapshot.Record is not null) return null;
            var expected = Math.Max(snapshot.Floor, store.EpochOf(key)) + headroom;
            var write = new RecordWrite { Key = key, Action = WriteAction.Insert, ExpectedVersion = expected, State = state };
            if (await WriteAsync(write).ConfigureAwait(false) is { } version) return version;
        }
    }

    /// <summary>Writes a record that has this version, and returns the new one.</summary>
    internal Task<long?> UpdateAsync(RecordKey key, long version, string state) => WriteAsync(
        new RecordWrite { Key = key, Action = WriteAction.Update, ExpectedVersion = version, State = state, KeepsFacets = true });

    /// <summary>Deletes a record that has this version.</summary>
    internal async Task<bool> DeleteAsync(RecordKey key, long version)
    {
        var write = new RecordWrite { Key = key, Action = WriteAction.Delete, ExpectedVersion = version };
        return await WriteAsync(write).ConfigureAwait(false) is not null;
    }

    /// <summary>
    /// Writes at the store's epoch, and returns the new version. A recovery alone is no conflict: versions never repeat, so a record that
    /// still has the expected one is unchanged.
    /// </summary>
    private async Task<long?> WriteAsync(RecordWrite write)
    {
        while (true)
        {
            write = write with { Epoch = store.EpochOf(write.Key) };
            if (await CommitAsync(write).ConfigureAwait(false)) return write.NewVersion;
            if (store.EpochOf(write.Key) == write.Epoch) return null;
        }
    }

    /// <summary>Commits a write. Returns false if the record, or the floor of its slot, has changed.</summary>
    private async Task<bool> CommitAsync(RecordWrite write)
    {
        var span = CommitSpan.Start(write.Key.Kind);
        WriteResult result;
        try
        {
            if (span.IsTraced) write = write with { Spans = [span] };
            result = await store.CommitAsync(write).ConfigureAwait(false);
            if (result == WriteResult.Busy) result = await RetryWhileBusyAsync(write).ConfigureAwait(false);
            span.End(result == WriteResult.Committed ? "committed" : "refused");
        }
        catch (Exception exception)
        {
            span.Fail(exception);
            throw;
        }

        return result switch
        {
            WriteResult.Committed => true,
            WriteResult.Conflict => false,
            _ => throw new InconsistentStateException($"'{write.Key}' could not be written ({result}). Nothing was changed. Try again."),
        };
    }

    // A user's transaction holds the row.
    private async Task<WriteResult> RetryWhileBusyAsync(RecordWrite write)
    {
        var started = time.GetTimestamp();
        var result = WriteResult.Busy;
        while (result == WriteResult.Busy && time.GetElapsedTime(started) < store.BusyRetryMax)
        {
            await Task.Delay(BusyRetryDelay, time).ConfigureAwait(false);
            result = await store.CommitAsync(write).ConfigureAwait(false);
        }

        return result;
    }
}
