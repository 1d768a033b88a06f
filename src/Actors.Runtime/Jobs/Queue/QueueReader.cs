using System.Collections.Immutable;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Sends the scans of the cursors, with one statement for each database. A slow database delays only its own jobs, because its answer
/// serves a later request. Use it only on the scheduler of the queue's grain.
/// </summary>
internal sealed partial class QueueReader(StoreListings store, TimeProvider time, ILogger logger)
{
    /// <summary>How long a request waits for one of several databases.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a database is left alone after a failure.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<int> _slow = [];
    private readonly LogThrottle _warnings = new(time);

    /// <summary>Reads what the classes of a request need. Returns the databases whose jobs that request may get.</summary>
    internal async Task<List<int>> ReadAsync(List<(ClassQueue Queue, JobDemand Demand)> classes, ImmutableArray<int> failing)
    {
        List<int> owners = [.. store.Queue.Owners];
        var databases = owners.FindAll(database => !failing.Contains(database));
        var readings = databases.ConvertAll(database => (Database: database, Reading: ReadOneAsync(database, classes)));

        // With one database, no job can run before its answer.
        var patience = owners.Count == 1 ? Timeout.InfiniteTimeSpan : Patience;
        var awaited = readings.Where(one => owners.Count == 1 || !_slow.Contains(one.Database)).Select(one => one.Reading);
        await Task.WhenAll(awaited).WaitAsync(patience, time).ConfigureAwait(Waits.Quiet);
        return databases;
    }

    private async Task ReadOneAsync(int database, List<(ClassQueue Queue, JobDemand Demand)> classes)
    {
        List<(QueueCursor Cursor, List<QueueScan> Scans)> parts = [];
        foreach (var (queue, demand) in classes)
        {
            var cursor = queue.CursorOf(database);
            if (!cursor.IsReading && cursor.Begin(demand, queue.Lanes) is [_, ..] scans) parts.Add((cursor, scans));
        }

        if (parts.Count == 0) return;
        var started = time.GetTimestamp();
        var answer = await TryScanAsync(database, [.. parts.SelectMany(part => part.Scans)]);
        var took = time.GetElapsedTime(started);
        if (took > Patience) _slow.Add(database);
        else _slow.Remove(database);

        var first = 0;
        foreach (var (cursor, scans) in parts)
        {
            if (answer is null) cursor.End([], now: default, TimeSpan.Zero);
            else cursor.End([.. scans.Zip(answer.Found.Skip(first))], answer.Now, took);
            first += scans.Count;
        }
    }

    /// <summary>Returns null, after a rest, if the scan has failed.</summary>
    private async Task<QueueAnswer?> TryScanAsync(int database, List<QueueScan> scans)
    {
        try
        {
            return await store.Queue.ScanAsync(database, scans, CancellationToken.None);
        }
        catch (Exception exception)
        {
            if (exception is not LayoutChangedException && _warnings.TryPass()) LogLeftOut(database + 1, exception.Message);
            await Task.Delay(Rest, time);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The jobs in database {Database} wait, because it has not answered: {Fault}")]
    private partial void LogLeftOut(int database, string fault);
}
