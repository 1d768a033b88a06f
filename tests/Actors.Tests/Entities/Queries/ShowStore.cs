using Actors.Entities;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Queries;

/// <summary>The databases of a test, on which nodes of several builds can run, also at the same time.</summary>
internal sealed class ShowStore : IAsyncDisposable
{
    internal const string Kind = "entity/show";

    private readonly List<StoreCopy> _copies = [];
    private readonly List<IRecordDatabase> _databases = [];
    private readonly List<ActorsTestHost> _hosts = [];

    internal StoreCopy Copy => _copies[0];

    internal IRecordDatabase Database => _databases[0];

    /// <param name="providers">Such as "sqlite" or "memory,postgres".</param>
    /// <param name="postgres">The server.</param>
    internal static async Task<ShowStore> CreateAsync(string providers, SharedPostgres postgres)
    {
        var store = new ShowStore();
        foreach (var provider in providers.Split(','))
        {
            if (provider != "memory") store._copies.Add(await StoreCopy.EmptyAsync(provider, postgres));
            store._databases.Add(provider == "memory" ? new MemoryDatabase(TimeProvider.System) : store._copies[^1].CreateDatabase());
        }

        return store;
    }

    internal static Task<Executed> PutAsync(ActorsTestHost host, string id, ShowState? state, int ttlSeconds = 0, string[]? tags = null)
        => host.Client.Entities.ExecuteAsync(
            "show", id, "put-show", ActorsJson.WriteRequest(new PutShow(state, ttlSeconds, tags)), cancellationToken: Cancel);

    /// <summary>Returns the ids on all pages.</summary>
    internal static async Task<List<string>> FindAsync(
        ActorsTestHost host, string? where, string? orderBy = null, int limit = 1000, string prefix = "")
    {
        var request = new QueryEntities { Type = "show", Where = where, OrderBy = orderBy, Limit = limit, Prefix = prefix };
        var ids = new List<string>();
        for (var pages = 0; pages < 1000; pages++)
        {
            var page = await host.Client.Entities.QueryAsync(request, Cancel);
            Assert.InRange(page.Items.Length, 0, limit);
            ids.AddRange(page.Items.Select(entity => entity.Id));
            if (page.NextCursor is null) return ids;
            request = request with { Cursor = page.NextCursor };
        }

        throw new InvalidOperationException("The pages do not end.");
    }

    /// <summary>Returns the first answer that is not the refusal of an incomplete index.</summary>
    internal static async Task<List<string>> FindWhenBuiltAsync(ActorsTestHost host, string? where, string? orderBy = null)
        => (await Eventually.ReadAsync(() => TryFindAsync(host, where, orderBy), ids => ids is not null))!;

    /// <summary>Returns null while the index is incomplete.</summary>
    internal static async Task<List<string>?> TryFindAsync(ActorsTestHost host, string? where, string? orderBy = null)
    {
        try
        {
            return await FindAsync(host, where, orderBy);
        }
        catch (ActorsException exception) when (exception is { Code: ActorsErrorCode.IndexBuilding, IsTransient: true })
        {
            return null;
        }
    }

    /// <summary>Starts a node that is a cluster of its own. So an entity can have an activation on each node.</summary>
    internal async Task<ActorsTestHost> StartAsync<TEntity>(Action<ISiloBuilder>? silo = null)
        where TEntity : class, new()
    {
        var host = await ActorsTestHost.StartAsync(
            actors =>
            {
                foreach (var database in _databases) actors.UseDatabase(database);
                actors.AddEntity<TEntity>();
            },
            silo);
        _hosts.Add(host);
        return host;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts) await host.DisposeAsync();
        foreach (var database in _databases) await database.DisposeAsync();
        foreach (var copy in _copies) copy.Dispose();
    }
}
