using Actors.Entities;
using Actors.Feed;
using Actors.Testing;
using Actors.Tests.Support;
using Bank;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Testing;

public sealed class ActorsTestHostTests
{
    [Fact]
    public async Task A_graceful_restart_releases_locks_and_a_crash_does_not()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var held = await host.Client.Locks.AcquireAsync("a", cancellationToken: Cancel);
        await host.RestartAsync();
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.NotNull(await host.Client.Locks.TryAcquireAsync("a", cancellationToken: Cancel));
        await host.RestartAsync(crash: true);
        Assert.Null(await host.Client.Locks.TryAcquireAsync("a", cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_silo_that_fails_late_in_its_start_is_stopped()
    {
        var failing = new FailingStart();

        var starting = ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(failing));

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() => starting.WaitAsync(Eventually.DefaultTimeout, Cancel));
        Assert.Equal(("No.", true), (failure.Message, failing.IsStopped));
    }

    [Fact]
    public async Task A_handle_of_an_entity_stays_valid_after_a_crash()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Account>());
        var alice = host.Client.Entities.Get<Account>("alice");
        await alice.ExecuteAsync(new Open("alice"), cancellationToken: Cancel);
        await host.RestartAsync(crash: true);
        Assert.Equal(1, (await alice.ExecuteAsync(new Deposit(1), cancellationToken: Cancel)).Balance);
    }

    [Fact]
    [SecondTier]
    public async Task A_file_is_opened_again_after_a_crash()
    {
        using var folder = new TempFolder();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseSqlite(folder.Combine("actors.db")).AddEntity<Account>());
        await OpenAsync(host, "alice", 10);
        await host.RestartAsync(crash: true);
        await host.RestartAsync();
        Assert.Equal(11, (await host.Client.Entities.Get<Account>("alice").ExecuteAsync(new Deposit(1), cancellationToken: Cancel)).Balance);
    }

    [Fact]
    public async Task A_day_later_an_entity_has_expired_and_its_event_is_there()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Configuration["Actors:Entities:Types:document:Ttl"] = "1.00:00:00");
        await host.Client.Entities.ExecuteAsync("document", "a", "put", """{"value":{}}""", cancellationToken: Cancel);
        await host.AdvanceAsync(TimeSpan.FromHours(23));
        Assert.NotNull(await host.Client.Entities.DescribeAsync("document", "a", Cancel));
        await host.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Null(await host.Client.Entities.DescribeAsync("document", "a", Cancel));
        var events = await host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "entity", Prefix = "a" }, Cancel);
        Assert.Equal("expired", events.Events[^1].Type);
    }

    [Fact]
    public async Task A_saga_goes_on_after_its_delay()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Account>().AddSaga<Reward>());
        var reward = await host.Client.Sagas.StartAsync<Reward>("r-1", new RewardInput("alice"), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () => (await reward.HistoryAsync(Cancel)).Length >= 2);
        await OpenAsync(host, "alice", 10);
        await host.AdvanceAsync(TimeSpan.FromHours(1));
        await reward.ResultAsync(Cancel);
    }

    [Fact]
    public async Task Timers_and_reminders_of_a_users_grain_follow_the_clock()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var letters = host.Grains.GetGrain<INewsletterGrain>("ann");
        await letters.SubscribeAsync();
        foreach (var (hours, sent) in new[] { (1, 1), (24, 2), (24, 3) })
        {
            await host.AdvanceAsync(TimeSpan.FromHours(hours));
            Assert.Equal(sent, await Eventually.ReadAsync(letters.SentAsync, count => count >= sent));
        }
    }

    [Fact]
    public async Task A_caller_with_a_clock_of_its_own_is_told_to_move_that_one()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo => silo.Services.AddSingleton<TimeProvider>(new AdjustableClock()));
        await Assert.ThrowsAsync<InvalidOperationException>(() => host.AdvanceAsync(TimeSpan.FromHours(1)));
    }

    [Fact]
    public async Task A_caller_that_does_not_retry_sees_that_the_outcome_is_unknown()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Account>());
        await OpenAsync(host, "alice", 10);
        var once = new ExecuteOptions { AtMostOnce = true };
        var alice = host.Client.Entities.Get<Account>("alice");

        host.LoseReply("alice");
        var unknown = await Assert.ThrowsAnyAsync<ActorsException>(() => alice.ExecuteAsync(new Deposit(1), once, Cancel));
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, unknown.Code);
        host.LoseChange("alice");
        unknown = await Assert.ThrowsAnyAsync<ActorsException>(() => alice.ExecuteAsync(new Deposit(2), once, Cancel));
        Assert.Equal(ActorsErrorCode.OutcomeUnknown, unknown.Code);

        // The first one happened, the second one did not.
        Assert.Equal(15, (await alice.ExecuteAsync(new Deposit(4), once, Cancel)).Balance);
    }

    [Fact]
    [SecondTier]
    public async Task Many_hosts_start_at_the_same_time()
    {
        var hosts = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => ActorsTestHost.StartAsync()));
        Assert.All(await Task.WhenAll(hosts.Select(host => host.Client.Locks.TryAcquireAsync("a", cancellationToken: Cancel))), Assert.NotNull);
        foreach (var host in hosts) await host.DisposeAsync();
    }

    private static async Task OpenAsync(ActorsTestHost host, string id, decimal balance)
    {
        var account = host.Client.Entities.Get<Account>(id);
        await account.ExecuteAsync(new Open(id), cancellationToken: Cancel);
        await account.ExecuteAsync(new Deposit(balance), cancellationToken: Cancel);
    }

    private sealed class AdjustableClock : TimeProvider;

    private sealed class FailingStart : ILifecycleParticipant<ISiloLifecycle>
    {
        internal bool IsStopped { get; private set; }

        public void Participate(ISiloLifecycle lifecycle) => lifecycle.Subscribe(
            nameof(FailingStart),
            ServiceLifecycleStage.ApplicationServices,
            _ => throw new InvalidDataException("No."),
            _ => Task.FromResult(IsStopped = true));
    }
}
