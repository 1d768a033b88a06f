using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Has the services that all histories share, such as the definitions. No saga runs in its silo.</summary>
internal sealed class HistoryHost(ActorsTestHost host, RecordStore unusedStore) : IAsyncDisposable
{
    internal IServiceProvider Services => host.Services;

    /// <summary>Answers the questions that a history's store passes on, such as whether the store is paused.</summary>
    internal RecordStore UnusedStore => unusedStore;

    internal RecordType<SagaState> RecordType => Services.GetRequiredService<SagaRegistry>().RecordType;

    internal static async Task<HistoryHost> StartAsync()
    {
        var store = new RecordStore([new MemoryDatabase(TimeProvider.System)], new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(CancellationToken.None);
        var host = await ActorsTestHost.StartAsync(HistorySagas.AddTo, Configure);
        return new HistoryHost(host, store);
    }

    public async ValueTask DisposeAsync()
    {
        await host.DisposeAsync();
        await unusedStore.DisposeAsync();
    }

    private static void Configure(ISiloBuilder silo)
    {
        // With an age of its own, a saga that has ended sets no timer of Orleans.
        silo.Configure<GrainCollectionOptions>(collection => collection.CollectionAge = TimeSpan.FromHours(1));
        silo.Configure<SagaOptions>(sagas => sagas.TakeOversMax = 3);
    }
}
