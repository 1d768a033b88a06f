using System.Collections.Immutable;
using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>
/// Keeps the map of this process, and lets requests wait while their slot changes its owner. The map is only a hint: each database checks
/// what it is asked against its own layout.
/// </summary>
internal sealed partial class SlotRouter
{
    private static readonly TimeSpan WaitMax = PlanRequest.PauseHighest + TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan RefreshMax = TimeSpan.FromSeconds(2);

    private readonly IReadOnlyList<IStoreDriver> _databases;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly SlotRange[] _slots;
    private readonly Task[] _refreshes;
    private ImmutableArray<string> _founders = [];
    private volatile SlotMap _map;
    private volatile TaskCompletionSource _changed = NewSignal();
    private Task _poll = Task.CompletedTask;

    internal SlotRouter(IReadOnlyList<IStoreDriver> databases, ILogger logger)
    {
        (_databases, _logger) = (databases, logger);
        _slots = [.. SlotRange.Split(databases.Count)];
        _refreshes = [.. databases.Select(_ => Task.CompletedTask)];
        _map = new SlotMap([.. _slots.Select(slots => new Seat("", slots, Layout: null))], _founders);
        foreach (var database in databases) database.Member.Server?.Host.Watch(Update);
    }

    internal SlotMap Map => _map;

    /// <summary>Completes at the next change of <see cref="Map"/>.</summary>
    internal Task Changed => _changed.Task;

    /// <summary>Takes over the slots that a database was created with.</summary>
    internal void SetSlots(int database, SlotRange slots)
    {
        lock (_gate) _slots[database] = slots;
    }

    internal void SetFounders(IEnumerable<string> founders)
    {
        lock (_gate) _founders = [.. founders];
        Update();
    }

    internal void Update()
    {
        lock (_gate)
        {
            var seats = _databases.Zip(_slots, (database, slots) => new Seat(database.Id, slots, database.Member.Server?.Host.Layout));
            _map = new SlotMap([.. seats], _founders);
            var changed = _changed;
            _changed = NewSignal();
            changed.SetResult();
        }
    }

    /// <summary>Asks all members for their layouts, and returns the map. One that is down or slow keeps its last layout.</summary>
    internal async Task<SlotMap> RefreshAsync(CancellationToken cancellationToken)
    {
        var asked = Task.WhenAll(_map.Members.Select(RefreshAsync));
        await asked.WaitAsync(RefreshMax, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return _map;
    }

    /// <summary>Asks the members that are not being asked, and does not wait.</summary>
    internal void RefreshSoon()
    {
        lock (_gate)
        {
            foreach (var database in _map.Members.Where(database => _refreshes[database].IsCompleted))
            {
                _refreshes[database] = Task.Run(() => RefreshAsync(database));
            }
        }
    }

    /// <summary>Returns the database that accepts the writes of a key, as soon as there is one.</summary>
    /// <exception cref="StoreOverloadedException">There is none in time.</exception>
    internal async Task<int> FindWriterAsync(RecordKey key)
    {
        for (var started = Stopwatch.GetTimestamp(); ; await WaitAsync(started, CancellationToken.None).ConfigureAwait(false))
        {
            if (_map.WriterOf(key) is not SlotMap.None and var database) return database;
        }
    }

    /// <summary>Asks the database that holds a key.</summary>
    internal async Task<T> AskOwnerAsync<T>(RecordKey key, Func<int, Task<T>> ask, CancellationToken cancellationToken)
    {
        for (var started = Stopwatch.GetTimestamp(); ; await WaitAsync(started, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                if (_map.ReaderOf(key) is not SlotMap.None and var database) return await ask(database).ConfigureAwait(false);
            }
            catch (LayoutChangedException)
            {
                // The key has moved. The map knows that now.
            }
        }
    }

    /// <summary>Asks each database for its share of one map, in which each unit has one owner.</summary>
    internal async Task<T[]> AskSharesAsync<T>(Func<SlotMap, int, UnitSet, Task<T>> ask, CancellationToken cancellationToken)
    {
        for (var started = Stopwatch.GetTimestamp(); ; await WaitAsync(started, cancellationToken).ConfigureAwait(false))
        {
            var map = _map;
            if (!map.IsWhole) continue;
            try
            {
                return await Task.WhenAll(map.Shares.Select(share => ask(map, share.Database, share.Held))).ConfigureAwait(false);
            }
            catch (LayoutChangedException)
            {
                // A move has ended. The time of the query is no waiting.
                started = Stopwatch.GetTimestamp();
            }
        }
    }

    /// <exception cref="StoreOverloadedException">A member that is in use is not available to this process.</exception>
    internal static void RequireMembers(SlotMap map)
    {
        if (map.Missing.IsEmpty || map.Missing.Except(map.Unused).FirstOrDefault() is not { } missing) return;
        throw new StoreOverloadedException($"The database {missing} has not answered since this silo started, or is not in its settings.");
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    // All waiting requests share one poll.
    private Task WaitAsync(long started, CancellationToken cancellationToken)
    {
        RequireMembers(_map);
        if (Stopwatch.GetElapsedTime(started) > WaitMax)
        {
            throw new StoreOverloadedException("A slot is being moved, or does not have exactly one database. See 'actors store show'.");
        }

        lock (_gate)
        {
            if (_poll.IsCompleted)
            {
                _poll = Task.WhenAny(Changed, Task.Delay(PollPeriod, TimeProvider.System, CancellationToken.None));
                RefreshSoon();
            }

            return _poll.WaitAsync(cancellationToken);
        }
    }

    private async Task RefreshAsync(int database)
    {
        try
        {
            if (_databases[database].Member is not { Server: not null } member) return;
            await member.RefreshAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // Requests for its keys, and the status, report that.
            LogNotRefreshed(exception.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not read the layout of a database. {Fault}")]
    private partial void LogNotRefreshed(string fault);
}
