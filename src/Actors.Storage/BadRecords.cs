using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>
/// Remembers the rows that this process cannot read or write, and moves them out of the way of others. See "Bad records" in
/// Actors.Runtime/Records/README.md.
/// </summary>
/// <param name="read">Reads a row without decrypting it.</param>
/// <param name="send">Commits a write without checking or encrypting it.</param>
/// <param name="epochOf">Returns the epoch of a row's database.</param>
/// <param name="cipher">The store's cipher.</param>
/// <param name="logger">Gets one entry for each row that is remembered.</param>
internal sealed partial class BadRecords(
    Func<RecordKey, CancellationToken, Task<RecordSnapshot>> read,
    Func<RecordWrite, Task<WriteResult>> send,
    Func<RecordKey, long> epochOf,
    SecretCipher cipher,
    ILogger logger)
{
    /// <summary>A missing key can affect every row.</summary>
    internal const int KeptMax = 100;

    private static readonly TimeSpan Backoff = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<RecordKey, (int StateHash, string Cause)> _known = new();

    /// <summary>Remembers a row until it has another state.</summary>
    /// <param name="row">The row, as <see cref="ReadAsync"/> returns it.</param>
    /// <param name="cause">Everybody who sees the cluster can read it, so it must not quote the row.</param>
    /// <param name="exception">The underlying error for the log, or null.</param>
    internal void Note(StoredRecord row, string cause, Exception? exception)
    {
        var isNew = !_known.ContainsKey(row.Key);
        if (isNew && _known.Count >= KeptMax) return;

        _known[row.Key] = (HashOf(row), cause);
        if (isNew) LogSkipped(exception, row.Key, cause);
    }

    /// <summary>Reads a row. Its state is empty if it cannot be decrypted.</summary>
    internal async Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var snapshot = await read(key, cancellationToken).ConfigureAwait(false);
        return snapshot.Record is { } row ? snapshot with { Record = cipher.DecryptOrEmpty(row) } : snapshot;
    }

    /// <summary>Returns the rows that are as they were when they were noted, and forgets the others.</summary>
    internal async Task<List<(StoredRecord Row, string Cause)>> ListAsync(CancellationToken cancellationToken)
    {
        var known = _known.ToArray();
        var snapshots = await Task.WhenAll(known.Select(noted => ReadAsync(noted.Key, cancellationToken))).ConfigureAwait(false);

        List<(StoredRecord, string)> unchanged = [];
        foreach (var (noted, snapshot) in known.Zip(snapshots))
        {
            if (snapshot.Record is { } row && HashOf(row) == noted.Value.StateHash) unchanged.Add((row, noted.Value.Cause));
            else _known.TryRemove(noted);
        }

        return unchanged;
    }

    /// <summary>Notes a row, and makes it due later.</summary>
    internal Task PostponeAsync(RecordKey key, string cause, Exception? exception)
        => RewriteAsync(key, cause, exception, (write, _) => write with { KeepsFacets = true, Due = DueChange.In(Backoff) });

    /// <summary>Notes a row, and gives it a later place in its queue, if it still has one of the statuses that wait there.</summary>
    internal Task RequeueAsync(RecordKey key, string? lane, IReadOnlyCollection<string> statuses, string cause, Exception? exception)
        => RewriteAsync(
            key,
            cause,
            exception,
            (write, now) => statuses.Contains(write.Status) ? write with { Place = new QueuePlace(now + Backoff, lane) } : null);

    private static int HashOf(StoredRecord row) => row.State.GetHashCode(StringComparison.Ordinal);

    /// <summary>Writes the state back as it is stored, so that a repair or the right key still finds all of it.</summary>
    private async Task RewriteAsync(
        RecordKey key, string cause, Exception? exception, Func<RecordWrite, DateTimeOffset, RecordWrite?> change)
    {
        var snapshot = await read(key, CancellationToken.None).ConfigureAwait(false);
        if (snapshot.Record is not { } row) return;

        Note(cipher.DecryptOrEmpty(row), cause, exception);
        var unchanged = new RecordWrite
        {
            Key = key,
            Action = WriteAction.Update,
            ExpectedVersion = row.Version,
            Epoch = epochOf(key),
            State = row.State,
            Status = row.Status,
            Tags = row.Tags,
        };

        // After a conflict, the row is either in use, or is met again.
        if (change(unchanged, snapshot.Now) is { } write) await send(write).ConfigureAwait(false);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The record '{Key}' is skipped. {Cause} 'actors doctor' says what to do.")]
    private partial void LogSkipped(Exception? exception, RecordKey key, string cause);
}
