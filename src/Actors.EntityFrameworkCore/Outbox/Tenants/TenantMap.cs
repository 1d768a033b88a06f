using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Knows which tenant has which shard. A shard exists while a listed tenant has its table. Only the directory's loop changes the map, and
/// reads its tenants.
/// </summary>
internal sealed partial class TenantMap(Func<TenantLocation, OutboxShard> createShard, string context, ILogger logger)
{
    private readonly Dictionary<string, ListedTenant> _tenants = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<ShardKey, OutboxShard> _shards = [];
    private volatile IReadOnlyList<string> _lost = [];
    private bool _hasListedEmptyId;

    /// <summary>Is raised after a shard was added or removed.</summary>
    internal event Action? Changed;

    internal IReadOnlyList<OutboxShard> Shards => [.. _shards.Values];

    /// <summary>The tenants that have no shard, because they could not be entered.</summary>
    internal IReadOnlyList<string> Lost => _lost;

    internal IEnumerable<ListedTenant> Tenants => _tenants.Values;

    internal OutboxShard? Find(ShardKey key) => _shards.GetValueOrDefault(key);

    internal ListedTenant? FindTenant(string id) => _tenants.GetValueOrDefault(id);

    /// <summary>Shows the lost tenants to other threads.</summary>
    internal void Publish() => _lost = [.. _tenants.Values.Where(tenant => tenant.IsLost).Select(tenant => tenant.Id)];

    /// <summary>Adds the new tenants, and removes those that are no longer listed.</summary>
    internal void SetListed(List<string> ids)
    {
        var hasEmptyId = ids.Exists(string.IsNullOrEmpty);
        if (hasEmptyId && !_hasListedEmptyId) LogEmptyId(logger, context);
        _hasListedEmptyId = hasEmptyId;

        HashSet<string> listed = [DbContextSource.NoTenant, .. ids.Where(id => !string.IsNullOrEmpty(id))];
        foreach (var gone in _tenants.Values.Where(tenant => !listed.Contains(tenant.Id)).ToList())
        {
            _tenants.Remove(gone.Id);
            Leave(gone);
        }

        foreach (var id in listed.Where(id => !_tenants.ContainsKey(id)))
        {
            _tenants[id] = new ListedTenant(id);
            var isValid = id == DbContextSource.NoTenant || Actors.Tenants.IsValid(id);
            if (!isValid) LogInvalidId(logger, context, id);
        }
    }

    internal void Join(ListedTenant tenant, TenantLocation location)
    {
        if (tenant.Key == location.Key) return;

        Leave(tenant);
        tenant.Key = location.Key;
        var shard = Find(location.Key) ?? createShard(location);
        var database = (TenantDatabase)shard.Database;
        database.Tenants = database.Tenants.Add(tenant.Id);
        if (_shards.TryAdd(location.Key, shard)) Changed?.Invoke();
    }

    internal void Leave(ListedTenant tenant)
    {
        if (tenant.Key is not { } key) return;

        tenant.Key = null;
        var shard = _shards[key];
        var database = (TenantDatabase)shard.Database;
        database.Tenants = database.Tenants.Remove(tenant.Id);
        if (!database.Tenants.IsEmpty) return;

        _shards.TryRemove(key, out _);
        if (shard.Census?.Pending > 0 || database.IsActive) LogLeft(logger, context, tenant.Id);
        Changed?.Invoke();
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox of {Context} leaves the database of the tenant '{Tenant}', which is no longer listed or has moved. That "
            + "database may still have messages. They are delivered when a listed tenant has it again.")]
    private static partial void LogLeft(ILogger logger, string context, string tenant);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The outbox of {Context} cannot give messages the listed tenant '{Tenant}', so it refuses to save those that have none. "
            + MessageMetadata.TenantRule)]
    private static partial void LogInvalidId(ILogger logger, string context, string tenant);

    [LoggerMessage(Level = LogLevel.Error, Message = "The outbox of {Context} ignores a listed tenant whose id is empty. Give it an id.")]
    private static partial void LogEmptyId(ILogger logger, string context);
}
