using System.Text.Json.Nodes;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Pages;

/// <summary>A node over one or several databases, which notes how much they return.</summary>
internal sealed class ListedNode : IAsyncDisposable
{
    internal static readonly DateTimeOffset Origin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly List<StoreCopy> _copies = [];
    private readonly List<Meter> _databases = [];

    internal ActorsTestHost Host { get; private set; } = null!;

    internal StoreCopy Copy => _copies[0];

    /// <summary>The most characters of states that a database has returned at once.</summary>
    internal long LargestRead => _databases.Max(database => database.LargestRead);

    /// <summary>The records in all counts by status so far.</summary>
    internal long Counted => _databases.Sum(database => database.Counted);

    /// <param name="providers">Such as "sqlite" or "memory,postgres".</param>
    /// <param name="postgres">The server.</param>
    internal static async Task<ListedNode> StartAsync(string providers, SharedPostgres postgres)
    {
        var node = new ListedNode();
        foreach (var provider in providers.Split(','))
        {
            if (provider != "memory") node._copies.Add(await StoreCopy.EmptyAsync(provider, postgres));
            node._databases.Add(
                new Meter(provider == "memory" ? new MemoryDatabase(TimeProvider.System) : node._copies[^1].CreateDatabase()));
        }

        await node.StartAsync();
        return node;
    }

    /// <summary>A saga that no silo continues.</summary>
    internal static SagaState Saga(string definition, SagaStatus status, DateTimeOffset startedAt, params string[] tags) => new()
    {
        Definition = definition,
        DefinitionVersion = 1,
        Start = 1,
        Input = new JsonText("{}"),
        InputHash = "",
        Status = status,
        Direction = SagaDirection.Forward,
        Cursor = 0,
        CallSince = startedAt,
        StartedAt = startedAt,
        UpdatedAt = startedAt,
        Tags = [.. tags],
    };

    /// <summary>Stores sagas as a silo of 0.2.0 does: without their start in the index.</summary>
    internal async Task StoreAsync(IEnumerable<(string Id, SagaState State)> sagas)
    {
        var store = Host.Services.GetRequiredService<RecordStore>();
        foreach (var some in sagas.Chunk(500))
        {
            var results = await Task.WhenAll(some.Select(saga => store.CommitAsync(new RecordWrite
            {
                Key = RecordKey.Create(SagaKeys.Kind(saga.State.Definition), saga.Id),
                Action = WriteAction.Insert,
                ExpectedVersion = 0,
                State = StateJson.Write(saga.State),
                Status = SagaFacets.Of(saga.State).Status,
                Tags = SagaFacets.Of(saga.State).Tags,
            })));
            Assert.All(results, result => Assert.Equal(WriteResult.Committed, result));
        }
    }

    internal async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Host.Http.GetStringAsync(path, Cancel))!;

    /// <summary>Returns the ids on the first page.</summary>
    internal async Task<List<string>> PageAsync(string path) => [.. Ids(await GetAsync(path))];

    /// <summary>Returns the ids on all pages.</summary>
    internal async Task<List<string>> ListAsync(string path)
    {
        var ids = new List<string>();
        var next = path;
        for (var pages = 0; pages < 1000; pages++)
        {
            var page = await GetAsync(next);
            ids.AddRange(Ids(page));
            if (page["nextCursor"] is not { } cursor) return ids;
            next = $"{path}&cursor={cursor}";
        }

        throw new InvalidOperationException($"{path} does not end.");
    }

    /// <summary>Closes all connections, does something to the only database, and starts again.</summary>
    internal async Task WhileStoppedAsync(Func<Task> change)
    {
        await StopAsync();
        await change();
        _databases.Add(new Meter(Copy.CreateDatabase()));
        await StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var copy in _copies) copy.Dispose();
    }

    private static IEnumerable<string> Ids(JsonNode page) => page["items"]!.AsArray().Select(item => (string)item!["id"]!);

    private async Task StartAsync() => Host = await ActorsTestHost.StartAsync(actors =>
    {
        foreach (var database in _databases) actors.UseDatabase(database);
        actors.AddSaga<Waits>();
    });

    private async Task StopAsync()
    {
        if (_databases.Count == 0) return;
        await Host.DisposeAsync();
        foreach (var database in _databases) await database.DisposeAsync();
        _databases.Clear();
    }

    [Saga("waits")]
    internal sealed class Waits : SagaDefinition<Nothing>
    {
        protected override void Build(SagaBuilder<Nothing> saga) => saga.WaitFor<Nothing>("signal", TimeSpan.FromDays(30));
    }

    internal sealed record Nothing;

    private sealed class Meter(IRecordDatabase inner) : DatabaseDecorator(inner)
    {
        private readonly Lock _gate = new();

        internal long LargestRead { get; private set; }

        internal long Counted { get; private set; }

        public override async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        {
            var records = await Inner.ListAsync(query, cancellationToken);
            lock (_gate) LargestRead = Math.Max(LargestRead, records.Sum(record => record.State.Length));
            return records;
        }

        public override async Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        {
            var counts = await Inner.CountByStatusAsync(query, cancellationToken);
            lock (_gate) Counted += counts.Sum(count => count.Count);
            return counts;
        }
    }
}
