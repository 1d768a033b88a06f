using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Locks;

/// <summary>One node for the tests of claims. They take turns, because some move its clock.</summary>
[CollectionDefinition(nameof(ClaimNode))]
public sealed class ClaimNode : ICollectionFixture<ClaimNode>, IAsyncLifetime
{
    internal ActorsTestHost Host { get; private set; } = null!;

    internal LockClient Locks => Host.Client.Locks;

    internal StoreRecords Records => Host.Services.GetRequiredService<StoreRecords>();

    public async ValueTask InitializeAsync() => Host = SchemaHandler.Watch(await ActorsTestHost.StartAsync());

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    internal FakeClaimant Claimant(string name, int? permits = null, string key = "o-1") => new(() => Host, name, permits, key);

    internal ClaimRows RowsOf(string name) => new(name, Records, Host.Services.GetRequiredService<StoreListings>());

    internal Task<LockDescription> DescribeAsync(string name) => Locks.DescribeAsync(name, new DescribeLock(true, true), Cancel);

    internal Task<LockGrant> AcquireAsync(string name, string owner = "job", double waitSeconds = 0, string? session = null)
    {
        var request = new AcquireLock { RequestId = LockNode.Name(), Owner = owner, Ttl = TimeSpan.FromMinutes(10), Session = session };
        return Locks.AcquireLeaseAsync(name, request, TimeSpan.FromSeconds(waitSeconds), Cancel);
    }

    internal async Task<StoredRecord> ReadAsync(string name)
        => (await Records.ReadAsync(RecordKey.Create(GrainTypes.Lock, name), Cancel)).Record!;

    internal Task<StoredRecord> UntilAsync(string name, Func<LockState, bool> condition)
        => Eventually.ReadAsync(() => ReadAsync(name), row => condition(LockState.Type.Read(row)));

    /// <summary>Reads the lock as another activation would.</summary>
    internal async Task<RecordCell<LockState>> LoadAsync(string name)
    {
        var time = Host.Services.GetRequiredService<TimeProvider>();
        var cell = new RecordCell<LockState>(RecordKey.Create(GrainTypes.Lock, name), Records, LockState.Type, time, _ => { });
        await cell.LoadAsync(Cancel);
        return cell;
    }

    /// <summary>Repeats a call that meets an activation which has ended, as a saga does.</summary>
    internal static Task<ClaimReply?> RepeatAsync(FakeClaimant claimant) => Eventually.ReadAsync<ClaimReply?>(
        async () =>
        {
            var sending = claimant.SendAsync();
            await Task.WhenAny(sending);
            return sending.Exception?.InnerException is RecordFaultException ? null : await sending;
        },
        reply => reply is not null);
}
