using Actors.Clustering;
using Actors.Storage;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace Actors.Hosting;

/// <summary>Keeps the store's high-water mark beside the membership table. It must start after Redis was checked.</summary>
internal sealed class RedisWitness(RecordStore store, IOptions<ClusteringOptions> options) : StartupStep, IStoreWitness, IDisposable
{
    private ConnectionMultiplexer? _redis;

    // It begins as the key of Orleans' table does, so that an ACL for that prefix covers it.
    private RedisKey Key => $"{options.Value.ServiceId}/members/{options.Value.ClusterId}/store";

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        if (options.Value is not { Provider: ClusteringProvider.Redis, Redis: { } address } || store.FirstMember.Server is null) return;
        var settings = RedisAddress.Read(address);
        settings.AbortOnConnectFail = false;
        _redis = await ConnectionMultiplexer.ConnectAsync(settings).WaitAsync(cancellationToken).ConfigureAwait(false);
        await store.Marks.StartAsync(this, cancellationToken).ConfigureAwait(false);
    }

    public override Task StoppedAsync(CancellationToken cancellationToken) => _redis is null ? Task.CompletedTask : store.Marks.StopAsync();

    public async Task<IReadOnlyDictionary<string, string>> ReadAsync(CancellationToken cancellationToken)
        => (await _redis!.GetDatabase().HashGetAllAsync(Key).WaitAsync(cancellationToken).ConfigureAwait(false)).ToStringDictionary();

    public Task WriteAsync(string database, string mark, CancellationToken cancellationToken)
        => _redis!.GetDatabase().HashSetAsync(Key, database, mark).WaitAsync(cancellationToken);

    public void Dispose() => _redis?.Dispose();
}
