using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Knows which tenant has which shard. A shard exists while a listed tenant has its table.</summary>
internal sealed partial class TenantDirectory(DbContextSource source, TimeProvider time, ILogger logger)
{
    internal static readonly TimeSpan IdlePeriodMin = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan IdlePeriodPerShard = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Tenant> _tenants = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<ShardKey, OutboxShard> _shards = [];
    private readonly PatientGate _locating = new(places: 16);
    private long _listings;

    /// <summary>Is raised after a shard was added or removed.</summary>
    internal event Action? Changed;

    internal IReadOnlyList<OutboxShard> Shards => [.. _shards.Values];

    /// <summary>The longest pause between two counts of an idle shard. It grows, so that all of them together cost the same.</summary>
    internal TimeSpan IdlePeriod => TimeSpan.FromTicks(Math.Max(IdlePeriodMin.Ticks, IdlePeriodPerShard.Ticks * _shards.Count));

    /// <summary>The tenants that have no shard, because they could not be entered.</summary>
    internal IReadOnlyList<string> Lost
    {
        get
        {
            var lost = _tenants.Values.Where(tenant => tenant is { Key: null, Error: not null, Id: not DbContextSource.NoTenant });
            lock (_gate) return [.. lost.Select(tenant => tenant.Id)];
        }
    }

    internal OutboxShard? Find(ShardKey key) => _shards.GetValueOrDefault(key);

    /// <summary>Lists the tenants, and finds the tables of the new ones. Several calls can run at once.</summary>
    /// <param name="ageMax">The tables of the others are found again if they were found at least this long ago.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    internal async Task RefreshAsync(TimeSpan ageMax, CancellationToken cancellationToken)
    {
        var listing = Interlocked.Increment(ref _listings);
        var listed = await source.ListTenantsAsync(cancellationToken).ConfigureAwait(false);
        List<Task> locating;
        lock (_gate)
        {
            foreach (var id in listed.Where(id => !string.IsNullOrEmpty(id)).Prepend(DbContextSource.NoTenant)) NoteListed(id, listing);

            // A listing that began earlier can end later, and must not remove the tenants of a newer one.
            foreach (var gone in _tenants.Values.Where(tenant => tenant.Listing < listing).ToList())
            {
                _tenants.Remove(gone.Id);
                Leave(gone);
            }

            locating = [.. _tenants.Values.Where(tenant => tenant.Key is null || AgeOf(tenant) >= ageMax).Select(Locate)];
        }

        await Task.WhenAll(locating).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes a tenant from the shard that is no longer its own, and finds its new one.</summary>
    internal void Relocate(string id)
    {
        lock (_gate)
        {
            if (!_tenants.TryGetValue(id, out var tenant)) return;

            Leave(tenant);
            _ = Locate(tenant);
        }
    }

    private TimeSpan AgeOf(Tenant tenant) => time.GetElapsedTime(tenant.LocatedAt);

    private void NoteListed(string id, long listing)
    {
        if (!_tenants.TryGetValue(id, out var tenant)) _tenants[id] = tenant = new Tenant(id);
        tenant.Listing = Math.Max(tenant.Listing, listing);
    }

    private Task Locate(Tenant tenant)
    {
        if (!tenant.Locating.IsCompleted) return tenant.Locating;

        // The caller can be in another tenant.
        using var unshared = ExecutionContext.SuppressFlow();
        return tenant.Locating = Task.Run(() => LocateAsync(tenant));
    }

    private async Task LocateAsync(Tenant tenant)
    {
        try
        {
            var (key, facts) = await _locating.RunAsync(() => InspectAsync(tenant.Id), CancellationToken.None).ConfigureAwait(false);
            lock (_gate) Join(tenant, key, facts);
        }
        catch (Exception exception)
        {
            var level = tenant.Id == DbContextSource.NoTenant ? LogLevel.Debug : LogLevel.Error;
            if (tenant.Error != exception.Message) LogNotEntered(logger, level, exception, source.Type.Name, tenant.Id);
            tenant.Error = exception.Message;
        }
    }

    /// <summary>Only a new table needs the second context, which tells whether all share one connection.</summary>
    private Task<(ShardKey Key, DatabaseFacts Facts)> InspectAsync(string id) => source.UseAsync(
        id,
        async one =>
        {
            var key = await ShardKey.OfAsync(one, CancellationToken.None).ConfigureAwait(false);
            if (Find(key) is { } known) return (key, known.Database.Facts);

            var inspecting = source.UseAsync(id, other => Task.FromResult(DatabaseFacts.Of(one, other)), CancellationToken.None);
            return (key, await inspecting.ConfigureAwait(false));
        },
        CancellationToken.None);

    private void Join(Tenant tenant, ShardKey key, DatabaseFacts facts)
    {
        tenant.LocatedAt = time.GetTimestamp();
        tenant.Error = null;
        if (tenant.Key == key || _tenants.GetValueOrDefault(tenant.Id) != tenant) return;

        Leave(tenant);
        tenant.Key = key;
        var shard = Find(key) ?? new OutboxShard(new TenantDatabase(key, facts, source, this, time), logger);
        var database = (TenantDatabase)shard.Database;
        database.Tenants = database.Tenants.Add(tenant.Id);
        if (_shards.TryAdd(key, shard)) Changed?.Invoke();
    }

    private void Leave(Tenant tenant)
    {
        if (tenant.Key is not { } key) return;

        tenant.Key = null;
        var shard = _shards[key];
        var database = (TenantDatabase)shard.Database;
        database.Tenants = database.Tenants.Remove(tenant.Id);
        if (!database.Tenants.IsEmpty) return;

        _shards.TryRemove(key, out _);
        if (shard.Census?.Pending > 0 || database.IsActive) LogLeft(logger, source.Type.Name, tenant.Id);
        Changed?.Invoke();
    }

    [LoggerMessage(
        Message = "The outbox cannot create a {Context} for the tenant '{Tenant}', so it may not deliver that tenant's messages. "
            + "It tries again once a minute.")]
    private static partial void LogNotEntered(ILogger logger, LogLevel level, Exception exception, string context, string tenant);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox of {Context} leaves the database of the tenant '{Tenant}', which is no longer listed or has moved. That "
            + "database may still have messages. They are delivered when a listed tenant has it again.")]
    private static partial void LogLeft(ILogger logger, string context, string tenant);

    private sealed class Tenant(string id)
    {
        internal string Id => id;

        /// <summary>The number of the latest listing that had it.</summary>
        internal long Listing { get; set; }

        /// <summary>Null until its table is known.</summary>
        internal ShardKey? Key { get; set; }

        internal long LocatedAt { get; set; }

        internal Task Locating { get; set; } = Task.CompletedTask;

        /// <summary>Why the latest attempt to find its table has failed, or null.</summary>
        internal string? Error { get; set; }
    }
}
