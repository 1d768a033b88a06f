using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Records;

/// <summary>
/// An activation has a commit on its way to the store when its silo freezes. Callers repeat their requests at the next activation, and are told
/// no. Then the old one's commit arrives: what they were told stays true.
/// </summary>
[SecondTier]
public sealed class FrozenActivationTests : IAsyncLifetime
{
    private readonly MemoryDatabase _database = new(TimeProvider.System);
    private readonly StuckDatabase _stuck;
    private ActorsTestHost _old = null!;
    private ActorsTestHost _next = null!;

    public FrozenActivationTests() => _stuck = new StuckDatabase(_database);

    private ILockGrain OldLock => _old.Grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, "a");

    public async ValueTask InitializeAsync()
    {
        _old = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(_stuck));
        _next = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(_database));
    }

    public async ValueTask DisposeAsync()
    {
        _stuck.LetGo();
        await _old.DisposeAsync();
        await _next.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task A_lock_is_not_granted_to_a_request_that_was_refused_and_given_up()
    {
        await _old.Client.Locks.AcquireLeaseAsync("a", new AcquireLock { RequestId = "first", Owner = "ann" }, TimeSpan.Zero, Cancel);
        var second = new AcquireLock { RequestId = "second", Owner = "bob" };
        _ = OldLock.AcquireAsync(second with { Wait = TimeSpan.FromSeconds(30) }, Cancel);
        await Eventually.HoldsAsync(async () => (await _old.Client.Locks.DescribeAsync("a", cancellationToken: Cancel)).Waiting > 0);

        // Ann releases it, and so it is Bob's: one write.
        var released = await _stuck.FreezeAsync(() => OldLock.ReleaseAsync(new ReleaseLock("first"), Cancel));
        var refused = await Assert.ThrowsAsync<ActorsException>(() => _next.Client.Locks.AcquireLeaseAsync("a", second, TimeSpan.Zero, Cancel));
        Assert.Equal(ActorsErrorCode.LockHeld, refused.Code);

        // As the client does by itself after a poll that went unanswered.
        await _next.Client.Locks.CancelRequestAsync("a", "second");
        await ThawAsync(released);
        Assert.Equal("first", Assert.Single((await _next.Client.Locks.DescribeAsync("a", cancellationToken: Cancel)).Holders).LeaseId);
    }

    [Fact]
    public async Task A_lock_is_not_granted_to_a_request_that_was_given_up()
    {
        var granted = await _stuck.FreezeAsync(() => OldLock.AcquireAsync(new AcquireLock { RequestId = "first", Owner = "ann" }, Cancel));
        await _next.Client.Locks.CancelRequestAsync("a", "first");
        await ThawAsync(granted);
        Assert.Empty((await _next.Client.Locks.DescribeAsync("a", cancellationToken: Cancel)).Holders);
    }

    [Fact]
    public async Task A_candidate_that_has_left_is_not_elected()
    {
        foreach (var candidate in new[] { "ann", "bob" }) await _old.Client.Leaders.HeartbeatAsync("a", new Campaign { Candidate = candidate }, Cancel);
        var role = _old.Grains.GetRecordGrain<ILeaderGrain>("role", "a");
        var resigned = await _stuck.FreezeAsync(() => role.ResignAsync(new Resign { Candidate = "ann" }, Cancel));
        Assert.False(await _next.Client.Leaders.ResignAsync("a", "bob", cancellationToken: Cancel));
        await ThawAsync(resigned);
        Assert.Equal("ann", (await _next.Client.Leaders.DescribeAsync("a", Cancel)).Leader);
    }

    [Fact]
    public async Task A_candidate_that_has_left_a_role_without_a_record_is_not_elected()
    {
        var role = _old.Grains.GetRecordGrain<ILeaderGrain>("role", "a");
        var elected = await _stuck.FreezeAsync(() => role.CampaignAsync(new Campaign { Candidate = "ann" }, Cancel));
        Assert.False(await _next.Client.Leaders.ResignAsync("a", "ann", cancellationToken: Cancel));
        await ThawAsync(elected);
        Assert.Null((await _next.Client.Leaders.DescribeAsync("a", Cancel)).Leader);
    }

    [Fact]
    public async Task A_member_that_has_left_a_group_without_a_record_does_not_join()
    {
        var group = _old.Grains.GetRecordGrain<IPartitionGrain>("partition-group", "a");
        var joined = await _stuck.FreezeAsync(() => group.HeartbeatAsync(new MemberHeartbeat { Member = "ann", Partitions = 4 }, Cancel));
        Assert.False(await _next.Client.Leaders.Partitions.LeaveAsync("a", "ann", cancellationToken: Cancel));
        await ThawAsync(joined);
        Assert.Empty((await _next.Client.Leaders.Partitions.DescribeAsync("a", Cancel)).Members);
    }

    private async Task ThawAsync(Task call)
    {
        _stuck.LetGo();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The way of one silo to the store.</summary>
    private sealed class StuckDatabase(IRecordDatabase inner) : DatabaseDecorator(inner)
    {
        private readonly TaskCompletionSource _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _arrives = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool _frozen;

        /// <summary>Makes a call whose commit is sent and does not arrive.</summary>
        internal async Task<Task> FreezeAsync(Func<Task> call)
        {
            _frozen = true;
            var called = call();
            await _sent.Task.WaitAsync(Cancel);
            return called;
        }

        internal void LetGo() => _arrives.TrySetResult();

        public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        {
            if (_frozen && writes.Any(write => write.Key.Key == "a"))
            {
                _sent.TrySetResult();
                await _arrives.Task;
            }

            return await Inner.CommitAsync(writes);
        }

        protected override ValueTask DisposeInnerAsync() => ValueTask.CompletedTask;
    }
}
