using Actors.Feed;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.Feed;

public sealed class EventNamesTests
{
    private static readonly RecordKey Key = RecordKey.Create("event-names", "all");

    [Fact]
    public async Task A_running_silo_stores_its_renames_again_if_a_recovery_has_lost_them()
    {
        var time = TimeProvider.System;
        await using var store = new RecordStore([new MemoryDatabase(time)], new RecordStoreOptions(), time);
        await store.MigrateAsync(Cancel);
        using var names = new EventNames(new(store), new OneRename(), time);
        using var startup = new EventNamesStartup(names, NullLogger<EventNamesStartup>.Instance);
        var lifecycle = new SiloLifecycleSubject(NullLogger<SiloLifecycleSubject>.Instance);
        startup.Participate(lifecycle);
        await lifecycle.OnStart(Cancel);

        var stored = (await store.ReadAsync(Key, Cancel)).Record!;
        var loss = new RecordWrite { Key = Key, Action = WriteAction.Delete, ExpectedVersion = stored.Version };
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(loss));
        await store.RecoverAsync(hold: null, above: null, Cancel);

        await Eventually.HoldsAsync(async () => (await store.ReadAsync(Key, Cancel)).Record?.State == stored.State);
    }

    private sealed class OneRename : IRenamedEvents
    {
        public IEnumerable<EventRename> FindRenames() => [new("entity/purse", "filled", "paid")];
    }
}
