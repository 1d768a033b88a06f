using System.Data.Common;
using Actors.Cluster;
using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Decides whether this process may deliver from a table, and binds a table that has no store. The README has the rules.</summary>
internal sealed partial class StoreBinding(OutboxDatabase database, ILogger logger)
{
    /// <summary>For this long, deliveries rely on a check.</summary>
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(10);

    private static readonly Access All = new(_ => true);
    private static readonly Access Paused = new(_ => false);

    private readonly BindingRows _rows = new(database);
    private readonly Lock _gate = new();
    private Task<Access>? _check;
    private long _checkedAt;
    private volatile Access? _latest;

    /// <summary>The id of the store for which this process has last had the table.</summary>
    private string? _heldFor;

    private bool _hasWarned;

    /// <summary>Says that the table belongs to another store, and what to do. Null unless the latest check has found that.</summary>
    internal string? Refusal => _latest?.Refusal;

    /// <summary>Whether the latest check has found no other store.</summary>
    internal bool IsAllowed => _latest is { Refusal: null };

    /// <summary>Returns which targets this process may deliver to.</summary>
    /// <exception cref="ActorsSetupException">The table belongs to another store.</exception>
    internal async Task<Predicate<string>> RequireAsync(OwnStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        if (database.Reach != DatabaseReach.OwnConnections) return All.Serves;

        var access = await CheckUnlessFreshAsync(store, time).WaitAsync(cancellationToken).ConfigureAwait(false);
        return access.Refusal is { } refusal ? throw new ActorsSetupException(refusal) : access.Serves;
    }

    private Task<Access> CheckUnlessFreshAsync(OwnStore store, TimeProvider time)
    {
        lock (_gate)
        {
            if (_check is { IsCompleted: false }) return _check;

            var period = ReferenceEquals(_latest, Paused) ? OutboxRelay.SweepPeriod : CheckPeriod;
            var isFresh = store.IsTest || time.GetElapsedTime(_checkedAt) < period;
            if (_check is { IsCompletedSuccessfully: true } && isFresh) return _check;

            // Others wait for it too, so it must not see this caller's ambient values, such as the tenant.
            using var unshared = ExecutionContext.SuppressFlow();
            _checkedAt = time.GetTimestamp();
            return _check = Task.Run(CheckAsync);
        }

        async Task<Access> CheckAsync()
        {
            var checking = store.IsTest ? CheckForTestAsync(store) : BindAsync(store);
            return _latest = await checking.ConfigureAwait(false);
        }
    }

    private async Task<Access> CheckForTestAsync(OwnStore test)
    {
        var rows = await _rows.ReadAsync().ConfigureAwait(false);
        if (rows.Count == 0) return All;

        var store = await test.IdentifyAsync().ConfigureAwait(false);
        return rows.TrueForAll(row => row.Store.Id == store.Id) ? All : new Access(test.IsTargetOfTest);
    }

    private async Task<Access> BindAsync(OwnStore own)
    {
        var store = await own.IdentifyAsync().ConfigureAwait(false);
        var rows = await _rows.ReadAsync().ConfigureAwait(false);
        var replaced = rows.FindAll(row => GivesWay(row.Store, store));
        var isFree = rows.Except(replaced).All(row => row.Store.Id == store.Id);
        var needsRow = rows.Count == 0 || replaced.Count > 0;
        if (store.Id is not null && isFree && needsRow) rows = await ReplaceAsync(replaced, store).ConfigureAwait(false);

        if (rows.Find(row => row.Store.Id != store.Id) is { } other) return await RefuseAsync(other.Store, store).ConfigureAwait(false);
        _heldFor = store.Id;
        return store.IsPaused ? Paused : All;
    }

    /// <summary>A developer deletes the folder of a store, or deploys to a database that a laptop has used first.</summary>
    private bool GivesWay(StoreIdentity bound, StoreIdentity store)
    {
        if (!bound.IsProvisional) return false;
        if (!store.IsProvisional) return true;

        // Two computers can have the same path, and must not take turns.
        var hasLostTable = _heldFor == store.Id;
        return bound.Id != store.Id && bound.Place == store.Place && !hasLostTable;
    }

    /// <summary>Returns the rows that the table then has. Of two stores that insert at once, at least one sees the other's row.</summary>
    private async Task<List<BindingRow>> ReplaceAsync(List<BindingRow> replaced, StoreIdentity store)
    {
        var own = new BindingRow(Guid.CreateVersion7(), store);
        await TryInsertAsync(own).ConfigureAwait(false);
        foreach (var row in replaced) await _rows.DeleteAsync(row.Id).ConfigureAwait(false);

        var rows = await _rows.ReadAsync().ConfigureAwait(false);
        if (rows.Exists(row => row.Store.Id != store.Id)) await _rows.DeleteAsync(own.Id).ConfigureAwait(false);
        return rows;
    }

    /// <summary>A constraint of the application can refuse the row. That must not stop the messages of a table that no store has.</summary>
    private async Task TryInsertAsync(BindingRow row)
    {
        try
        {
            await _rows.InsertAsync(row).ConfigureAwait(false);
        }
        catch (DbException exception) when (!exception.IsTransient)
        {
            if (!_hasWarned) LogNotBound(logger, exception, database.Name);
            _hasWarned = true;
        }
    }

    private async Task<Access> RefuseAsync(StoreIdentity bound, StoreIdentity store)
    {
        var release = await _rows.WriteReleaseAsync().ConfigureAwait(false);
        var own = store.Id is null ? "a store in memory" : $"the store {store.Id} ({store.Place})";
        var refusal = $"{database.Name} has an outbox that belongs to the store {bound.Id} ({bound.Place}), but this process uses {own}. "
            + "So it delivers none of those messages. Correct the address of the store or of the database. Or give the outbox to this "
            + "store, which then gets its waiting messages, so delete those of a copy first. For that, stop the other store's processes "
            + $"that use this database, and run this SQL in it: {release}";
        return new Access(_ => false, refusal);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Database} has refused the row that binds its outbox to this store. Until it accepts that row, a process with another "
            + "store can take its messages.")]
    private static partial void LogNotBound(ILogger logger, Exception exception, string database);

    /// <summary>What a check allows.</summary>
    /// <param name="Serves">Whether this process delivers to a target.</param>
    /// <param name="Refusal">Why it delivers nothing, or null.</param>
    private sealed record Access(Predicate<string> Serves, string? Refusal = null);
}
