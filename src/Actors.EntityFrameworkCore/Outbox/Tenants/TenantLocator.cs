using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.EntityFrameworkCore;

/// <summary>Enters a tenant, and finds its outbox table.</summary>
internal sealed class TenantLocator(TenantCalls calls, TenantMap map, ConnectionBudget budget, TimeProvider time)
{
    /// <summary>If the table is new, this creates a second context to check whether the tenant's contexts share one connection.</summary>
    internal Task<TenantLocation> LocateAsync(string tenant, CancellationToken cancellationToken)
    {
        return calls.UseAsync(tenant, InspectAsync, cancellationToken);

        async Task<TenantLocation> InspectAsync(DbContext one, CallDeadline deadline)
        {
            var key = ShardKey.FromSettings(one) ?? await AskDatabaseAsync(one, deadline).ConfigureAwait(false);
            if (map.Find(key) is { } known) return new TenantLocation(key, known.Database.Facts);

            var inspecting = calls.Source.UseAsync(tenant, other => Task.FromResult(DatabaseFacts.Of(one, other)), deadline.Token);
            return new TenantLocation(key, await inspecting.ConfigureAwait(false));
        }
    }

    /// <summary>Takes a new connection, because the tenant may have moved. Only a shard warns of the application's pool.</summary>
    private Task<ShardKey> AskDatabaseAsync(DbContext context, CallDeadline deadline)
        => new TenantConnections(budget, time, NullLogger.Instance, () => "").UseAsync(context, ShardKey.OfAsync, deadline);
}

/// <summary>Where the outbox of a tenant is.</summary>
internal sealed record TenantLocation(ShardKey Key, DatabaseFacts Facts);
