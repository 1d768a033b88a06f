using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Secrets;

/// <summary>Stores the missing marks of rows by compare-and-set, without their grains. The store then encrypts those rows.</summary>
internal sealed partial class SecretRewriter(StoreListings listings, StoreRecords store, StoredTypes types, ILogger<SecretRewriter> logger)
{
    private const int RowsPerStep = 100;

    private readonly RowMarks _marks = new(types);

    /// <summary>Reads all rows of a kind. Returns whether any of them has lacked a mark.</summary>
    internal async Task<bool> RewriteAsync(string kind, CancellationToken cancellationToken)
    {
        var hasFound = false;
        var query = new RecordQuery { Kind = kind, Limit = RowsPerStep, BytesMax = RecordPage.BytesMax, EmptiesUndecryptable = true };
        while (true)
        {
            var started = TimeProvider.System.GetTimestamp();
            var page = await listings.AskAsync(one => one.PageAsync(query, cancellationToken));
            if (page.Records.Count == 0) return hasFound;

            // A row without a state is encrypted already.
            var now = await listings.AskAsync(one => one.ReadClockAsync(cancellationToken));
            var found = await Task.WhenAll(page.Records.Where(row => row.State.Length > 0).Select(row => RewriteAsync(row, now)));
            hasFound |= found.Contains(true);
            if (!page.HasMore) return hasFound;

            // It leaves at least half of the time to callers.
            query = query with { After = page.Records[^1].Key };
            await Task.Delay(TimeProvider.System.GetElapsedTime(started), TimeProvider.System, cancellationToken);
        }
    }

    /// <summary>Returns whether the row has lacked a mark. If it is busy or has changed, the next pass tries again.</summary>
    private async Task<bool> RewriteAsync(StoredRecord row, DateTimeOffset now)
    {
        if (Mark(row, now) is not { } marked) return false;
        if (marked.IsBusy) return true;
        try
        {
            await store.CommitAsync(new RecordWrite
            {
                Key = row.Key,
                Action = WriteAction.Update,
                ExpectedVersion = row.Version,
                Epoch = store.EpochOf(row.Key),
                State = marked.State,
                Status = row.Status,
                Tags = row.Tags,
                KeepsFacets = true,
            });
            return true;
        }
        catch (Exception exception) when (exception is ArgumentException or WriteFailedException)
        {
            // One row that the store refuses must not stop the others. Only one that is too large is refused again.
            LogNotRewritten(row.Key, exception.GetType().Name);
            return exception is WriteFailedException;
        }
    }

    private MarkedRow? Mark(StoredRecord row, DateTimeOffset now)
    {
        try
        {
            return _marks.Mark(row, now);
        }
        catch (Exception exception)
        {
            // A damaged row can fail in any way, and must not stop the others.
            LogNotRewritten(row.Key, exception.GetType().Name);
            return null;
        }
    }

    // Without the exception, whose message can quote the secret.
    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "'{Record}' cannot be read or written ({Fault}), so it may keep a secret in clear text. Correct it, or purge it.")]
    private partial void LogNotRewritten(RecordKey record, string fault);
}
