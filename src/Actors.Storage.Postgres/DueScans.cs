using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Finds due records. A silo's sweepers ask at the same moment, so they share a statement. Each would otherwise take a connection of its
/// own. If that statement fails or is slow, each scan is sent alone, so that one bad connection does not hold up all due records.
/// </summary>
internal sealed partial class DueScans(GuardedSource source, ILogger logger)
{
    private static readonly TimeSpan Gathering = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Batch? _gathering;

    // Keys are spread evenly over the slots, so the last scan speaks for all.
    private volatile bool _hasBacklog;

    internal async Task<IReadOnlyList<DueRecord>> ScanAloneAsync(DueScan scan, CancellationToken cancellationToken)
    {
        var found = await ReadAsync([scan], cancellationToken).ConfigureAwait(false);
        return await CompleteAsync(scan, found[0], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// The statement is sent after this call, so it sees every earlier commit. Scans of a backlog are sent alone: they are costly, and the
    /// server would run them one after another.
    /// </summary>
    internal async Task<IReadOnlyList<DueRecord>> ScanTogetherAsync(DueScan scan, CancellationToken cancellationToken)
    {
        var due = _hasBacklog ? null : await TryShareAsync(scan, cancellationToken).ConfigureAwait(false);
        due ??= await ScanAloneAsync(scan, cancellationToken).ConfigureAwait(false);
        _hasBacklog = due.Count == scan.Limit;
        return due;
    }

    // Slot by slot, so that only due rows are read. Copies of other databases' rows would stay due, and fill the result.
    private static NpgsqlBatchCommand Compose(List<DueScan> scans, DatabaseLayout? layout)
    {
        var isHeld = layout is null ? "" : $" and substr($6, {OwnedRows.UnitOf("r")} + 1, 1) = '1'";
        var command = Sql.Command(
            $"""
            select q.ord, d.kind, d.key, d.due_at, d.status, d.tags
            from unnest($1, $2, $3, $4, $5) with ordinality as q (first_slot, last_slot, ahead, rows_max, slot_rows_max, ord)
            cross join lateral (
                select d.* from generate_series(q.first_slot, q.last_slot) as s (slot) cross join lateral (
                    select r.kind, r.key, r.due_at, r.status, r.tags from actors.record r
                    where r.slot = s.slot::smallint and r.due_at is not null
                        and r.due_at <= now() + q.ahead * interval '1 microsecond'{isHeld}
                        and (r.due_at <= now() or starts_with(r.kind, '{StoredKind.Early.Name}'))
                    order by r.due_at limit q.slot_rows_max) d
                order by d.due_at limit q.rows_max) d
            order by d.due_at
            """,
            Column(scan => scan.Slots.First),
            Column(scan => scan.Slots.Last),
            Column(scan => scan.Ahead.Ticks / TimeSpan.TicksPerMicrosecond),
            Column(scan => scan.Limit),
            Column(scan => scan.SlotLimit));
        if (layout is not null) command.Parameters.Add(Sql.Text(layout.Held.ToBits()));
        return command;

        NpgsqlParameter Column(Func<DueScan, long> value) => Sql.Longs([.. scans.Select(value)]);
    }

    private async Task<IReadOnlyList<DueRecord>?> TryShareAsync(DueScan scan, CancellationToken cancellationToken)
    {
        var (found, place) = Join(scan);
        if (await found.WaitAsync(cancellationToken).ConfigureAwait(false) is not { } shared) return null;
        return await CompleteAsync(scan, shared[place], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the slots that were cut short again, so that the result has the earliest records of all slots.</summary>
    private async Task<IReadOnlyList<DueRecord>> CompleteAsync(DueScan scan, List<DueRecord> found, CancellationToken cancellationToken)
    {
        var slots = scan.FindSlotsCutShort(found);
        if (slots.Count == 0) return found;

        List<DueScan> scans = [.. slots.Select(slot => scan with { Slots = new SlotRange(slot, slot) })];
        var again = await ReadAsync(scans, cancellationToken).ConfigureAwait(false);
        var others = found.Where(record => !slots.Contains(record.Key.Slot));
        return [.. others.Concat(again.SelectMany(records => records)).OrderBy(record => record.DueAt).Take(scan.Limit)];
    }

    private (Task<List<DueRecord>[]?> Found, int Place) Join(DueScan scan)
    {
        lock (_lock)
        {
            _gathering ??= Open();
            _gathering.Scans.Add(scan);
            return (_gathering.Found, _gathering.Scans.Count - 1);
        }
    }

    private Batch Open()
    {
        List<DueScan> scans = [];
        using var flow = ExecutionContext.SuppressFlow();
        return new Batch(scans, Task.Run(() => SendAsync(scans)));
    }

    /// <summary>Returns null if the statement has failed or is slow.</summary>
    private async Task<List<DueRecord>[]?> SendAsync(List<DueScan> scans)
    {
        await Task.Delay(Gathering, TimeProvider.System).ConfigureAwait(false);
        lock (_lock) _gathering = null;
        var reading = TryReadAsync(scans);
        await ((Task)reading).WaitAsync(Patience, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompleted ? await reading.ConfigureAwait(false) : null;
    }

    private async Task<List<DueRecord>[]?> TryReadAsync(List<DueScan> scans)
    {
        try
        {
            return await ReadAsync(scans, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // The scans that are sent alone report a fault that lasts.
            LogFailed(logger, exception.Message);
            return null;
        }
    }

    private Task<List<DueRecord>[]> ReadAsync(List<DueScan> scans, CancellationToken cancellationToken)
    {
        return source.QueryAsync(layout => [Compose(scans, layout)], ReadRowsAsync, cancellationToken);

        async Task<List<DueRecord>[]> ReadRowsAsync(NpgsqlDataReader rows, DatabaseLayout? layout)
        {
            List<DueRecord>[] found = [.. scans.Select(_ => new List<DueRecord>())];
            while (await rows.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                var key = RecordKey.Create(rows.GetString(1), rows.GetString(2));
                found[rows.GetInt64(0) - 1].Add(new DueRecord(key, rows.GetFieldValue<DateTimeOffset>(3))
                {
                    Status = rows.GetString(4),
                    Tags = [.. rows.GetFieldValue<string[]>(5)],
                });
            }

            return found;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The shared scan for due records has failed, so each scan is sent alone: {Fault}")]
    private static partial void LogFailed(ILogger logger, string fault);

    private sealed record Batch(List<DueScan> Scans, Task<List<DueRecord>[]?> Found);
}

/// <summary>The arguments of <see cref="IStoreDriver.ScanAheadAsync"/>.</summary>
internal sealed record DueScan(SlotRange Slots, TimeSpan Ahead, int Limit)
{
    /// <summary>
    /// How many rows are read of each slot. It is well above a slot's even share, so that chance seldom cuts a slot short. A single slot
    /// gets the whole limit.
    /// </summary>
    internal int SlotLimit
    {
        get
        {
            var slots = Math.Max(1, Slots.Last - Slots.First + 1);
            var share = (Limit / slots) + 1L;
            return (int)Math.Min(Limit, (2 * share) + 4);
        }
    }

    /// <summary>Returns the slots whose unread rows may belong in a result, which is in the order of due times.</summary>
    internal HashSet<short> FindSlotsCutShort(IReadOnlyList<DueRecord> found)
    {
        if (SlotLimit == Limit) return [];

        // A full result has no room for a row that is due no earlier than its last.
        var roomBefore = found.Count == Limit ? found[^1].DueAt : DateTimeOffset.MaxValue;
        var slots = found.GroupBy(record => record.Key.Slot)
            .Where(slot => slot.Count() == SlotLimit)
            .Where(slot => slot.Last().DueAt < roomBefore);
        return [.. slots.Select(slot => slot.Key)];
    }
}
