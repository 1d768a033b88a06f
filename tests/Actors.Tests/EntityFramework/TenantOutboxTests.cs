using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Outboxes;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.EntityFramework;

/// <summary>Tenants that have databases of their own.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class TenantOutboxTests(SqliteBooks silo) : IAsyncDisposable
{
    private readonly TenantApp _app = new(silo);
    private readonly string _journal = $"tenants-{Guid.NewGuid():N}";

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_message_of_a_tenant_that_is_created_at_run_time_leaves_right_after_its_commit(bool buildsOptionsByHand)
    {
        await _app.AddAsync("old");
        var instance = await _app.StartInstanceAsync(buildsOptionsByHand);
        await SendAsync(instance, "old", "a");
        await _app.WaitForEntriesAsync(_journal, "a");

        await _app.AddAsync("new");
        await TenantApp.SaveAsync(instance, "new", books =>
        {
            books.SendCommand(_journal, new Append("b"));
            books.SaveChanges();
        });

        await _app.WaitForEntriesAsync(_journal, "a", "b");
    }

    [Fact]
    public async Task Tenants_in_memory_are_served()
    {
        _app.Catalog["test"] = options => options.UseInMemoryDatabase(_journal);

        await SendAsync(await _app.StartInstanceAsync(), "test", "a");

        await _app.WaitForEntriesAsync(_journal, "a");
    }

    [Fact]
    public async Task A_tenant_that_is_not_listed_saves_nothing()
    {
        await _app.AddAsync("hidden");
        _app.IsListed = _ => false;
        var instance = await _app.StartInstanceAsync();

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => SendAsync(instance, "hidden", "a"));

        Assert.Contains("no listed tenant has that table", refusal.Message, StringComparison.Ordinal);
        await TenantApp.SaveAsync(instance, "hidden", books => Assert.Empty(books.Set<OutboxMessage>()));
    }

    [Fact]
    public async Task Another_instance_finds_the_message_of_a_new_tenant_whose_sender_has_died()
    {
        await _app.AddAsync("old");
        await WaitForCountsAsync(await _app.StartInstanceAsync(), shards: 1);
        await _app.AddAsync("new");

        await SendAsync(_app.NewInstance(), "new", "a");
        await SendAsync(_app.NewInstance(), "old", "b");

        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Order().SequenceEqual(["a", "b"]));
    }

    [Fact]
    public async Task The_messages_from_before_the_tenants_are_still_delivered()
    {
        _app.Default = await TenantApp.MigrateAsync(await silo.CreateDatabaseAsync());
        using (var earlier = silo.NewInstance(_app.Default)) await SendAsync(earlier, tenant: null, "a");

        await _app.StartInstanceAsync();

        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
    }

    [Fact]
    public async Task A_database_outside_of_the_tenants_needs_no_table()
    {
        _app.Default = await silo.CreateDatabaseAsync();

        var instance = await _app.StartInstanceAsync();
        await Eventually.HoldsAsync(() => TenantApp.ShardsOf(instance).All is [{ IsUnreachable: true }]);

        Assert.Equal(HealthStatus.Healthy, await TenantApp.HealthOfAsync(instance));
        Assert.Empty(GuestTests.WarningsOf(instance));
    }

    [Fact]
    public async Task Tenants_that_share_a_database_share_its_sweeps_and_outlive_each_other()
    {
        await _app.AddAsync("0");
        for (var tenant = 1; tenant < 100; tenant++) _app.Catalog[$"{tenant}"] = _app.Catalog["0"];
        var instance = await _app.StartInstanceAsync();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);

        _app.OnEnter = tenant => tenant == "0" ? throw new KeyNotFoundException("The tenant was deleted.") : Task.CompletedTask;
        await SendAsync(instance, "99", "a");

        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
        Assert.Single(TenantApp.ShardsOf(instance).All);
    }

    [Fact]
    public async Task A_tenant_that_hangs_delays_no_other()
    {
        await Task.WhenAll(_app.AddAsync("slow"), _app.AddAsync("quick"));
        var instance = await _app.StartInstanceAsync();
        await SendAsync(instance, "slow", "first");
        await _app.WaitForEntriesAsync(_journal, "first");
        var recovery = new TaskCompletionSource();
        _app.OnEnter = tenant => tenant.StartsWith("slow", StringComparison.Ordinal) ? recovery.Task : Task.CompletedTask;

        await TenantApp.SaveAsync(instance, "slow", books =>
        {
            for (var target = 0; target < 40; target++) books.SendCommand($"{_journal}-{target}", new Append("a"));
        });
        await Task.WhenAll(_app.AddAsync("slow and new"), _app.AddAsync("quick and new"));
        using var context = ActorsContext.SetTenant("quick");
        await SendAsync(instance, "quick", "a");
        await _app.WaitForEntriesAsync(_journal, "first", "a");
        await SendAsync(instance, "quick and new", "b");

        await _app.WaitForEntriesAsync(_journal, "first", "a", "b");
        recovery.SetResult();
        await _app.WaitForEntriesAsync($"{_journal}-39", "a");
    }

    [Fact]
    public async Task A_database_that_cannot_be_read_is_shown_until_it_can()
    {
        await _app.AddAsync("sound");
        _app.Catalog["unmigrated"] = await silo.CreateDatabaseAsync();
        var instance = await _app.StartInstanceAsync();

        await Eventually.HoldsAsync(() => GuestTests.WarningsOf(instance).Any(line => line.Contains("the tenant 'unmigrated'")));
        Assert.Equal((1, HealthStatus.Degraded), (TenantApp.StatusOf(instance).Unreachable, await TenantApp.HealthOfAsync(instance)));

        await TenantApp.MigrateAsync(_app.Catalog["unmigrated"]);
        await _app.AdvanceUntilAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_tenant_that_cannot_be_entered_is_shown()
    {
        await _app.AddAsync("locked");
        _app.OnEnter = _ => throw new UnauthorizedAccessException();

        var instance = await _app.StartInstanceAsync();

        await Eventually.HoldsAsync(() => TenantApp.StatusOf(instance).Unreachable == 1);
        Assert.Contains("for the tenant 'locked'", Assert.Single(GuestTests.WarningsOf(instance)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_tenant_that_moves_is_followed_and_those_that_stay_are_served()
    {
        await _app.AddAsync("a moving one");
        _app.Catalog["staying"] = _app.Catalog["a moving one"];
        var instance = await _app.StartInstanceAsync();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);

        await _app.AddAsync("a moving one");
        await SendAsync(instance, "staying", "a");
        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
        await SendAsync(instance, "a moving one", "b");

        await _app.WaitForEntriesAsync(_journal, "a", "b");
    }

    [Fact]
    public async Task A_save_that_is_the_first_to_notice_the_move_of_another_tenant_succeeds()
    {
        await _app.AddAsync("a moving one");
        _app.Catalog["staying"] = _app.Catalog["a moving one"];
        var instance = _app.NewInstance();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);
        await _app.AddAsync("a moving one");

        await SendAsync(instance, "staying", "a");

        await instance.StartAsync(Cancel);
        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
    }

    [Fact]
    public async Task An_operator_finds_and_drops_the_failed_message_of_a_tenant()
    {
        await Task.WhenAll(_app.AddAsync("idle"), _app.AddAsync("failing"));
        var instance = await _app.StartInstanceAsync();
        var outbox = instance.Services.GetRequiredService<Outbox<Books>>();

        await TenantApp.SaveAsync(instance, "failing", books => books.SignalSaga<Deliver>(_journal, Deliver.Accepted, new Approval("ada")));
        var failed = await Eventually.ReadAsync(() => outbox.ListFailedAsync(cancellationToken: Cancel), messages => messages.Count > 0);
        await _app.AdvanceUntilAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Degraded);

        Assert.True(await outbox.DropAsync(failed.Single().Id, Cancel));
        await _app.AdvanceUntilAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_failed_message_names_its_tenant_and_its_context()
    {
        await Task.WhenAll(_app.AddAsync("idle"), _app.AddAsync("failing"));
        var instance = await _app.StartInstanceAsync();
        using var user = ActorsContext.Set("user", "ada");

        var failed = await FailAsync(instance, "failing");

        Assert.Equal(("failing", "ada"), (failed.Tenant, failed.Context["user"]));
        await Eventually.ReadAsync(
            () => Task.FromResult(GuestTests.WarningsOf(instance)),
            lines => lines.Any(line => line.Contains("""(tenant 'failing', context {"tenant":"failing","user":"ada"})""")));
    }

    [Fact]
    public async Task A_database_that_hangs_is_named_and_hides_no_failed_message_of_another()
    {
        await Task.WhenAll(_app.AddAsync("slow"), _app.AddAsync("quick"));
        var instance = await _app.StartInstanceAsync();
        await FailAsync(instance, "slow");
        var quick = await FailAsync(instance, "quick");
        var recovery = new TaskCompletionSource();
        _app.OnEnter = tenant => tenant == "slow" ? recovery.Task : Task.CompletedTask;
        var outbox = instance.Services.GetRequiredService<Outbox<Books>>();
        var process = new OutboxProcess<Books>(outbox, TenantApp.ShardsOf(instance), NullLogger.Instance);

        var listed = await Eventually.ReadAsync(() => process.ListAsync(Cancel), failures => failures?.Oldest.Length > 0);

        Assert.Equal(quick.Id, Assert.Single(listed!.Oldest).Id);
        Assert.Equal(["the database of the tenant 'slow'"], listed.Unreadable);
        Assert.True(await outbox.DropAsync(quick.Id, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel));
        recovery.SetResult();
    }

    [Fact]
    public async Task A_message_in_a_database_that_is_down_is_not_taken_for_gone()
    {
        await _app.AddAsync("down");
        var instance = await _app.StartInstanceAsync();
        var message = await FailAsync(instance, "down");

        _app.OnEnter = _ => throw new IOException("Connection refused.");

        var outbox = instance.Services.GetRequiredService<Outbox<Books>>();
        var refusal = await Assert.ThrowsAsync<IOException>(() => outbox.DropAsync(message.Id, Cancel));
        Assert.Contains("the database of the tenant 'down'", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cluster_learns_of_a_database_that_cannot_be_read()
    {
        _app.Catalog[_journal] = await silo.CreateDatabaseAsync();
        var instance = await _app.StartInstanceAsync();
        var outboxes = instance.Services.GetRequiredService<ActorsClient>().Outboxes;

        var listed = await Eventually.ReadAsync(() => outboxes.ListAsync(Cancel), all => all.Any(IsOfThisTenant));

        Assert.True(listed.Single(IsOfThisTenant).IsAnswering);

        bool IsOfThisTenant(OutboxDescription outbox) => outbox.Failures.Unreadable.Contains($"the database of the tenant '{_journal}'");
    }

    [Fact]
    public async Task A_database_stays_in_use_while_its_messages_are_worked_on()
    {
        await _app.AddAsync("importing");
        var instance = _app.NewInstance();
        await SendAsync(instance, "importing", "a");
        var shard = TenantApp.ShardsOf(instance).All.Single();
        var database = (TenantDatabase)shard.Database;

        _app.Clock.Advance(TimeSpan.FromSeconds(40));
        await shard.Table.ListTargetsAsync(Cancel);
        _app.Clock.Advance(TimeSpan.FromSeconds(40));

        Assert.True(database.IsActive);
        _app.Clock.Advance(TimeSpan.FromSeconds(40));
        await shard.Table.ListTargetsAsync(Cancel);
        Assert.False(database.IsActive);
    }

    [Fact]
    public async Task A_tenant_that_leaves_the_list_with_messages_is_reported()
    {
        await _app.AddAsync("leaving");
        await SendAsync(_app.NewInstance(), "leaving", "a");
        var instance = await _app.StartInstanceAsync();
        await WaitForCountsAsync(instance, shards: 1);

        _app.IsListed = _ => false;
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);

        Assert.Contains(GuestTests.WarningsOf(instance), line => line.Contains("leaves the database of the tenant 'leaving'"));
        Assert.Empty(TenantApp.ShardsOf(instance).All);
    }

    [Fact]
    public async Task An_idle_tenant_is_read_at_most_three_times_in_a_minute()
    {
        await _app.AddAsync("idle");
        var instance = await _app.StartInstanceAsync();
        await WaitForCountsAsync(instance, shards: 1);
        var entries = 0;
        _app.OnEnter = _ => Task.FromResult(Interlocked.Increment(ref entries));
        var began = _app.Clock.GetUtcNow();

        await Eventually.StepAsync(() => entries >= 3, () =>
        {
            _app.Clock.Advance(OutboxRelay.SweepPeriod);
            return Task.CompletedTask;
        });

        Assert.InRange(_app.Clock.GetUtcNow() - began, TimeSpan.FromMinutes(1), TimeSpan.MaxValue);
    }

    [Fact]
    public async Task A_message_that_is_saved_while_the_host_stops_still_leaves()
    {
        await _app.AddAsync("late");
        var instance = await _app.StartInstanceAsync();
        var relay = instance.Services.GetServices<IHostedService>().OfType<OutboxRelay>().Single();

        await relay.StoppingAsync(Cancel);
        await SendAsync(instance, "late", "a");

        await _app.WaitForEntriesAsync(_journal, "a");
    }

    [Fact]
    public async Task A_test_host_waits_for_the_messages_of_all_tenants()
    {
        await _app.AddAsync("tested");
        await SendAsync(_app.NewInstance(), "tested", "a");

        await _app.NewInstance().Services.GetRequiredService<IPendingWork>().DrainAsync(Cancel);

        Assert.Equal(["a"], await silo.EntriesAsync(_journal));
    }

    internal static Task WaitForCountsAsync(IHost instance, int shards)
        => Eventually.HoldsAsync(() => TenantApp.ShardsOf(instance).All.Count(shard => shard.Census is not null) == shards);

    private Task SendAsync(IHost instance, string? tenant, string text)
        => TenantApp.SaveAsync(instance, tenant, books => books.SendCommand(_journal, new Append(text)));

    /// <summary>Signals a saga that does not exist, and returns the failed message.</summary>
    private async Task<OutboxMessage> FailAsync(IHost instance, string tenant)
    {
        var outbox = instance.Services.GetRequiredService<Outbox<Books>>();
        await TenantApp.SaveAsync(instance, tenant, books => books.SignalSaga<Deliver>(_journal, Deliver.Accepted, new Approval("ada")));
        var failed = await Eventually.ReadAsync(
            () => outbox.ListFailedAsync(cancellationToken: Cancel), messages => messages.Any(message => message.Tenant == tenant));
        return failed.Single(message => message.Tenant == tenant);
    }
}
