using System.Net;
using System.Net.Http.Json;
using Actors.Locks;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>What is left of a lock whose row could not be written for a while.</summary>
public sealed class LockFaultTests : IAsyncLifetime
{
    private readonly FaultyDatabase _database = new(new MemoryDatabase(TimeProvider.System), TimeProvider.System);
    private ActorsTestHost _host = null!;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(
        actors => actors.UseDatabase(_database),
        silo =>
        {
            silo.Configuration["Actors:Client:CallTimeout"] = "00:00:04";
            silo.Configuration["Actors:Storage:BusyRetryMax"] = "00:00:01";
        });

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_release_that_met_a_held_row_is_repeated()
    {
        var handle = await _host.Client.Locks.AcquireAsync("a", cancellationToken: Cancel);
        var next = _host.Client.Locks.AcquireAsync("a", wait: TimeSpan.FromSeconds(60), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () => (await _host.Client.Locks.DescribeAsync("a", cancellationToken: Cancel)).Waiting > 0);

        // Someone's transaction holds the row. An operator's request has waited for it for so long that the release is refused in its first attempt.
        Fail(CommitFault.Busy);
        var revoking = _host.Client.Locks.RevokeAsync("a", handle.FencingToken, "please", TimeSpan.FromHours(1), Cancel);
        await Task.Delay(700, Cancel);
        await handle.DisposeAsync();
        Fail(CommitFault.None);
        await ((Task)revoking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await using var taken = await next.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    [SecondTier]
    public async Task A_grant_that_a_caller_without_a_key_was_not_told_of_is_given_up()
    {
        // Opens the client's session, whose commit would otherwise wait behind the delayed one.
        await using var other = await _host.Client.Locks.AcquireAsync("b", cancellationToken: Cancel);
        _database.Delay = TimeSpan.FromSeconds(5);
        Fail(CommitFault.Delay);
        using var answer = await _host.Http.PostAsJsonAsync("/v1/locks/a/leases", new { owner = "ann", ttlSeconds = 3600 }, Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, answer.StatusCode);
        Fail(CommitFault.None);
        await using var taken = await _host.Client.Locks.AcquireAsync("a", wait: TimeSpan.FromSeconds(20), cancellationToken: Cancel);
    }

    [Fact]
    public async Task A_try_of_a_held_lock_is_answered_by_a_new_activation_while_a_transaction_holds_the_row()
    {
        await _host.Client.Locks.AcquireLeaseAsync("a", new AcquireLock { RequestId = "first", Owner = "ann", Ttl = TimeSpan.FromMinutes(10) }, TimeSpan.Zero, Cancel);
        await using var next = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(_database));
        Fail(CommitFault.Busy);
        Assert.Null(await next.Client.Locks.TryAcquireAsync("a", cancellationToken: Cancel));
    }

    private void Fail(CommitFault fault) => _database.OnCommit = writes => writes.Any(write => write.Key.Key == "a") ? fault : CommitFault.None;
}
