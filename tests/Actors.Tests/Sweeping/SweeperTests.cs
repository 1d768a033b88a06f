using System.Diagnostics;
using Actors.Entities;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Sweeping;

public sealed class SweeperTests
{
    [Fact]
    public async Task A_purge_that_takes_long_holds_up_nothing_that_is_due()
    {
        await using var database = new SlowPurge();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        await database.Purging.Task.WaitAsync(Cancel);

        // The sweeper that purges has these slots.
        var keys = Enumerable.Range(0, 1000).Select(i => $"k{i}").Where(key => Slots.Of(key) < 64).ToArray();
        await Task.WhenAll(keys.Select(key => host.Client.Entities.ExecuteAsync(
            "document", key, "put", """{"value":{},"ttlSeconds":1}""", cancellationToken: Cancel)));
        await UntilSweptAsync(database, "");
    }

    [Fact]
    [SecondTier]
    public async Task What_is_due_by_the_databases_clock_only_holds_up_nothing_that_is_due()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var database = new MemoryDatabase(clock);
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(database),
            silo => silo.Configuration["Actors:Sweeping:RowsMax"] = "10");
        for (var i = 0; i < 20; i++) await PutAsync(host, $"early-{i}", 300);
        clock.Advance(TimeSpan.FromMinutes(10));
        await PutAsync(host, "late", 1);
        await UntilSweptAsync(database, "late", clock);
    }

    [Fact]
    [SagaScenario(36)]
    public async Task A_database_that_is_down_holds_up_nothing_that_is_due_in_another()
    {
        await using var down = new Unscannable();
        await using var healthy = new MemoryDatabase(TimeProvider.System);
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(down).UseDatabase(healthy));
        var key = Enumerable.Range(0, 100).Select(i => $"k{i}").First(key => Slots.Of(key) >= Slots.Count / 2);
        await PutAsync(host, key, 1);
        Assert.Equal(1, await healthy.CountAsync(new RecordQuery { Kind = "entity/document" }, Cancel));
        await UntilSweptAsync(healthy, key);
    }

    [Fact]
    public async Task A_sweeper_reads_one_record_while_many_wait_to_be_woken_and_all_afterwards()
    {
        await using var database = new HeldWakes();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(database),
            silo =>
            {
                silo.Configuration["Actors:Sweeping:Period"] = "00:00:00.1";
                silo.Configuration["Actors:Sweeping:Sweepers"] = "1";
                silo.Configuration["Actors:Sweeping:RowsMax"] = "10";
                silo.Configuration["Actors:Sweeping:Concurrency"] = "1";
            });
        try
        {
            await Eventually.HoldsAsync(() => database.LastLimit == 1);
        }
        finally
        {
            database.Released.SetResult();
        }

        await Eventually.HoldsAsync(() => database.LastLimit == 10);
    }

    private static Task<Executed> PutAsync(ActorsTestHost host, string id, int ttlSeconds) => host.Client.Entities.ExecuteAsync(
        "document", id, "put", $$"""{"value":{},"ttlSeconds":{{ttlSeconds}}}""", cancellationToken: Cancel);

    private static async Task UntilSweptAsync(IRecordDatabase database, string prefix, FakeTimeProvider? clock = null)
    {
        var waited = Stopwatch.StartNew();
        while (await database.CountAsync(new RecordQuery { Kind = "entity/document", KeyPrefix = prefix }, Cancel) > 0)
        {
            Assert.True(waited.Elapsed < Eventually.DefaultTimeout, "Expired documents are still there.");
            await Task.Delay(50, Cancel);
            clock?.Advance(TimeSpan.FromMilliseconds(50));
        }
    }

    private sealed class Unscannable() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
            => Task.FromException<IReadOnlyList<DueRecord>>(new IOException("The database cannot be reached."));
    }

    /// <summary>Reports due documents, whose grains cannot read their rows until they are released.</summary>
    private sealed class HeldWakes() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        private const string Kind = "entity/document";

        private volatile int _lastLimit;

        internal TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal int LastLimit => _lastLimit;

        public override Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        {
            _lastLimit = limit;
            var keys = Enumerable.Range(0, Released.Task.IsCompleted ? 0 : limit).Select(number => RecordKey.Create(Kind, $"k{number}"));
            return Task.FromResult<IReadOnlyList<DueRecord>>([.. keys.Select(key => new DueRecord(key, DateTimeOffset.UtcNow))]);
        }

        public override async Task<IReadOnlyList<RecordSnapshot>> ReadAsync(
            IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            if (keys.Any(key => key.Kind == Kind)) await Released.Task.WaitAsync(cancellationToken);
            return await Inner.ReadAsync(keys, cancellationToken);
        }
    }

    private sealed class SlowPurge() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal TaskCompletionSource Purging { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        {
            Purging.TrySetResult();
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }
}
