using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

public sealed class TenantKeyTests : MarketTest
{
    private const string Key = "invoice-17";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private JobHandle Job => Client.Jobs.Get<Chore>(Key);

    [Fact]
    public async Task Each_tenant_replaces_only_its_own_job_through_every_door()
    {
        var doors = Enum.GetValues<KeyDoor>();
        foreach (var door in doors)
        {
            foreach (var token in new[] { "acme-old", "bolt-old", "acme-new", "bolt-new" })
            {
                await As(token[..4], () => Calls.AssignAsync(door, $"{door}", token, Hour));
            }
        }

        await Host.SettleAsync(cancellationToken: Cancel);
        await RunDueAsync();

        var expected = from door in doors from tenant in new[] { "acme", "bolt" } select new ChoreRun(tenant, $"{door}", $"{tenant}-new");
        Assert.Equal(expected.OrderBy(run => $"{run}"), Market.Chores.OrderBy(run => $"{run}"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancellation_hits_only_the_tenants_own_job(bool bySave)
    {
        await AssignAsync("acme");
        await AssignAsync("bolt");

        await As("bolt", () => bySave ? Calls.SaveAsync(db => db.CancelJob<Chore>(Key)) : Job.CancelAsync());
        await As("core", () => Calls.SaveAsync(db => db.CancelJob<Chore>(Key)));
        await Host.SettleAsync(cancellationToken: Cancel);
        await RunDueAsync();

        Assert.Equal([new ChoreRun("acme", Key, "acme")], Market.Chores);
        Assert.False(await Calls.HasMessagesAsync());
    }

    [Fact]
    public async Task One_save_has_the_job_of_one_tenant_and_the_cancellation_of_another()
    {
        await Calls.SaveAsync(db =>
        {
            using (ActorsContext.SetTenant("acme")) db.Enqueue(new Chore("acme"), new() { Key = Key });
            using (ActorsContext.SetTenant("bolt")) db.CancelJob<Chore>(Key);
        });

        await RunDueAsync();

        Assert.Equal([new ChoreRun("acme", Key, "acme")], Market.Chores);
    }

    [Fact]
    public async Task A_tenant_knows_its_job_by_the_key_and_an_operator_by_key_and_tenant()
    {
        var handle = await As("acme", () => Client.Jobs.EnqueueAsync(new Chore("acme"), new() { Key = Key, Delay = Hour }));
        await AssignAsync("bolt");

        var own = Assert.Single((await As("acme", () => Client.Jobs.ListAsync(new() { Prefix = "invoice-" }))).Items);
        var all = (await Client.Jobs.ListAsync(new() { Prefix = Key }, Cancel)).Items;

        Assert.Equal((Key, Key, Key), (handle.Id, own.Id, own.Key));
        Assert.Equal(["invoice-17~tenant:acme", "invoice-17~tenant:bolt"], all.Select(job => job.Id));
        Assert.Equal("acme", (await handle.DescribeAsync(Cancel)).Context.Tenant);
        await RefusesAsync("bolt", () => Client.Jobs.Get<Chore>(all[0].Id).CancelAsync());
    }

    [Fact]
    public async Task A_caller_without_a_tenant_reaches_the_only_job_of_a_key_and_is_refused_if_there_are_several()
    {
        await AssignAsync("acme");
        Assert.Equal(JobStatus.Cancelled, (await Job.CancelAsync(cancellationToken: Cancel)).Status);

        await AssignAsync("bolt");
        await RefusesAsync(null, () => Job.CancelAsync());
    }

    [Theory]
    [InlineData("acme")]
    [InlineData(null)]
    public async Task A_wait_finds_a_job_that_arrives_later(string? waiter)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var waiting = As(waiter, () => Job.WaitAsync(deadline.Token));

        await As("acme", () => Calls.AssignAsync(KeyDoor.Outbox, Key, "acme", TimeSpan.Zero));
        await Eventually.StepAsync(() => waiting.IsCompleted, () => Host.AdvanceAsync(TimeSpan.FromSeconds(waiter is null ? 1 : 0)));

        Assert.Equal(JobStatus.Succeeded, (await waiting).Status);
    }

    [Fact]
    public async Task The_longest_keys_of_the_longest_tenant_stay_apart()
    {
        using var tenant = ActorsContext.SetTenant(new string('€', 93));
        string[] keys = [new('k', 512), $"{new string('k', 511)}2", new('k', 212)];

        foreach (var key in keys) await Calls.AssignAsync(KeyDoor.Client, key, key, Hour);

        foreach (var key in keys) Assert.Contains($"\"{key}\"", (await Client.Jobs.Get<Chore>(key).DescribeAsync(Cancel)).Input);
    }

    [Fact]
    public async Task A_key_cannot_name_a_tenant()
    {
        var refused = await Assert.ThrowsAsync<ActorsException>(() => Calls.AssignAsync(KeyDoor.Client, "k~tenant:acme", "bolt", Hour));

        Assert.Equal(ActorsErrorCode.InvalidKey, refused.Code);
    }

    [Fact]
    public async Task A_tenant_purges_its_job_by_the_key()
    {
        foreach (var tenant in new[] { "acme", "bolt" }) await AssignAsync(tenant);
        await RunDueAsync();

        await As("acme", () => Calls.SendAsync(HttpMethod.Post, $"sagas/market-chore/{Key}/purge"));

        Assert.True((await As("acme", () => Job.DescribeAsync())).IsPurged);
        Assert.False((await As("bolt", () => Job.DescribeAsync())).IsPurged);
        Assert.Equal("bolt", (await Job.DescribeAsync(Cancel)).Context.Tenant);
    }

    [Fact]
    public async Task A_destination_gets_the_key_of_a_tenants_job_as_its_id()
    {
        var command = new { type = "counter", name = "add", body = new { amount = 1 } };
        var events = new { kind = "saga/market-chore", types = (string[])["saga-completed"] };
        await Calls.SendAsync(HttpMethod.Put, "subscriptions/tally", new { events, to = new { command } });

        await As("acme", () => Calls.AssignAsync(KeyDoor.Client, Key, "acme", TimeSpan.Zero));

        await Eventually.StepAsync(
            async () => await Client.Entities.DescribeAsync("counter", Key) is not null, () => Host.AdvanceAsync(TimeSpan.FromSeconds(1)));
    }

    private Task AssignAsync(string tenant) => As(tenant, () => Calls.AssignAsync(KeyDoor.Client, Key, tenant, Hour));

    private async Task RunDueAsync()
    {
        await Host.AdvanceAsync(Hour * 2);
        await Host.SettleAsync();
    }
}
