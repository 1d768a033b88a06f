using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

public sealed class TenantStoreTestsInMemory : TenantStoreTests;

public sealed class TenantStoreTestsOnSqlite : TenantStoreTests
{
    private readonly TempFolder _folder = new();

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }

    internal override void Configure(ActorsBuilder actors) => base.Configure(actors.UseSqlite(_folder.Combine("actors.db")));
}

[SecondTier]
public sealed class TenantStoreTestsOnPostgres(SharedPostgres postgres) : TenantStoreTests
{
    private string[] _databases = [];

    public override async ValueTask InitializeAsync()
    {
        _databases = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        await base.InitializeAsync();
    }

    internal override void Configure(ActorsBuilder actors) => base.Configure(actors.UsePostgres(_databases[0]).UsePostgres(_databases[1]));
}

public abstract class TenantStoreTests : MarketTest
{
    private const string Customer = "customer:7";

    private static readonly string?[] Creators = ["acme", "bolt", null];

    [Fact]
    public async Task Lists_and_queries_of_entities_leave_out_those_of_other_tenants()
    {
        await CreateEntitiesAsync();
        var purses = new ListEntities { Type = "market-purse", Limit = 1 };
        var query = Client.Entities.Query<Purse>().Where(purse => purse.Count >= 0);
        await Eventually.HoldsAsync(async () => (await Client.Entities.ListTypesAsync()).All(type => type.Indexes.All(one => one.IsReady)));
        string[] visible = ["of-", "of-bolt"];
        Assert.Equal(3, await Client.Entities.CountAsync(purses, Cancel));

        using var bolt = ActorsContext.SetTenant("bolt");
        foreach (var request in new[] { purses, purses with { Tag = Customer } })
        {
            Assert.Equal(visible, await Client.Entities.ListAllAsync(request, Cancel).Select(purse => purse.Id).ToListAsync(Cancel));
            Assert.Equal(2, await Client.Entities.CountAsync(request, Cancel));
        }

        Assert.Equal(visible, await query.ListAllAsync(Cancel).Select(purse => purse.Id).ToListAsync(Cancel));
        Assert.Equal(2, (await query.CountAsync(Cancel)).Count);
        Assert.Equal(0, await Client.Entities.CountAsync(purses with { Tag = "tenant:acme" }, Cancel));
        Assert.Equal(1, await Client.Entities.CountAsync(new ListEntities { Type = "market-noticeboard" }, Cancel));
    }

    [Fact]
    public async Task Lists_of_sagas_jobs_and_schedules_have_only_the_tenants_own()
    {
        await CreateWorkAsync();

        using var bolt = ActorsContext.SetTenant("bolt");
        foreach (var tag in new[] { null, Customer })
        {
            var sagas = new ListSagas { Definition = "market-appeal", Tag = tag };
            var newest = sagas with { Order = SagaOrder.StartedLast, IsSummary = true };
            var jobs = new ListJobs { Status = JobStatus.Scheduled, Tag = tag };
            Assert.Equal("of-bolt", Assert.Single((await Client.Sagas.ListAsync(sagas, Cancel)).Items).Id);
            Assert.Equal("of-bolt", Assert.Single((await Client.Sagas.ListAsync(newest, Cancel)).Items).Id);
            Assert.Equal("of-bolt", Assert.Single((await Client.Jobs.ListAsync(jobs, Cancel)).Items).Id);
            Assert.Equal("of-bolt", Assert.Single((await Client.Schedules.ListAsync(new ListSchedules { Tag = tag }, Cancel)).Items).Name);
            Assert.Equal((1, 1), (await Client.Sagas.CountAsync(sagas, Cancel), await Client.Jobs.CountAsync(jobs, Cancel)));
        }
    }

    [Fact]
    public async Task A_visitor_lists_nothing_of_a_tenant()
    {
        await CreateEntitiesAsync();
        await CreateWorkAsync(["acme", "", null]);
        await Eventually.HoldsAsync(async () => (await Client.Entities.ListTypesAsync()).All(type => type.Indexes.All(one => one.IsReady)));

        using var visitor = ActorsContext.SetTenant(null);

        Assert.Equal(["of-"], await PursesAsync());
        Assert.Equal(1, (await Client.Entities.Query<Purse>().Where(purse => purse.Count >= 0).CountAsync(Cancel)).Count);
        Assert.Equal("of-visitor", Assert.Single((await Client.Sagas.ListAsync(new ListSagas(), Cancel)).Items).Id);
        Assert.Equal("of-visitor", Assert.Single((await Client.Jobs.ListAsync(new ListJobs { Tag = Customer }, Cancel)).Items).Id);
        Assert.Equal("of-visitor", Assert.Single((await Client.Schedules.ListAsync(new ListSchedules(), Cancel)).Items).Name);
    }

    [Fact]
    public async Task A_tenant_counts_its_own_jobs_in_each_status()
    {
        await CreateWorkAsync();
        foreach (var tenant in Creators) await As(tenant, () => Client.Jobs.EnqueueAsync(new Chore("at-once")));
        await Host.SettleAsync(cancellationToken: Cancel);

        using var bolt = ActorsContext.SetTenant("bolt");
        var counts = await Client.Jobs.CountByStatusAsync(new ListJobs(), Cancel);

        Assert.Equal((1, 1, 2), (counts[JobStatus.Scheduled], counts[JobStatus.Succeeded], counts.Values.Sum()));
        Assert.Equal(1, await Client.Jobs.CountAsync(new ListJobs { Status = JobStatus.Succeeded }, Cancel));
    }

    [Fact]
    public async Task The_removal_of_a_tenant_reaches_its_entities_and_leaves_shared_ones()
    {
        await CreateEntitiesAsync();
        await CreateWorkAsync();

        await RefusesAsync("bolt", () => Client.StopAndPurgeAsync("tenant:acme"));
        var result = await Client.StopAndPurgeAsync("tenant:acme", cancellationToken: Cancel);

        Assert.Equal((4, 0), (result.Purged, result.Unfinished));
        Assert.Equal(["of-", "of-bolt"], await PursesAsync());
        Assert.NotNull(await Client.Entities.Get<Noticeboard>("all").DescribeAsync(Cancel));
    }

    [Fact]
    public async Task A_tenants_purge_of_a_tag_leaves_what_another_tenant_has_under_it()
    {
        await CreateEntitiesAsync();
        await CreateWorkAsync();

        var result = await As("bolt", () => Client.StopAndPurgeAsync(Customer));

        Assert.Equal((8, 0), (result.Purged, result.Unfinished));
        Assert.Equal(["entity/market-noticeboard"], result.NotReached);
        Assert.Equal(["of-acme"], await PursesAsync());
        Assert.Equal(SagaStatus.Running, (await Client.Sagas.Get<Appeal>("of-acme").DescribeAsync(Cancel)).Status);
        Assert.Equal(JobStatus.Scheduled, (await Client.Jobs.Get<Chore>("of-acme").DescribeAsync(Cancel)).Status);
        Assert.NotNull(await Client.Schedules.DescribeAsync("of-acme", Cancel));
    }

    [Fact]
    public async Task Two_tenants_purge_their_own_sagas_with_one_filter_and_request_id()
    {
        await CreateWorkAsync();
        foreach (var tenant in Creators) await Client.Sagas.Get<Appeal>($"of-{tenant}").TerminateAsync(cancellationToken: Cancel);
        var filter = new ListSagas { Definition = "market-appeal" };

        foreach (var tenant in new[] { "acme", "bolt" })
        {
            Assert.False((await Client.Sagas.Get<Appeal>($"of-{tenant}").DescribeAsync(Cancel)).IsPurged);
            Assert.Equal(1, (await As(tenant, () => Client.Sagas.PurgeAsync(filter, new() { RequestId = "1" }))).Purged);
            Assert.True((await Client.Sagas.Get<Appeal>($"of-{tenant}").DescribeAsync(Cancel)).IsPurged);
        }
    }

    [Fact]
    public async Task Tenants_that_send_one_request_id_at_once_are_each_served_once()
    {
        var board = Client.Entities.Get<Noticeboard>("all");
        string[] tenants = ["acme", "bolt", "core"];

        await Task.WhenAll(
            from number in Enumerable.Range(0, 20)
            from tenant in tenants.Concat(tenants)
            select As(tenant, () => board.ExecuteAsync(new Pin("same"), new() { RequestId = $"invoice-{number}" })));

        Assert.Equal(60, (await board.DescribeAsync(Cancel))!.State.Count);
    }

    [Fact]
    public async Task A_removed_tenant_leaves_its_id_and_its_request_id_to_the_next()
    {
        var (purse, once) = (Client.Entities.Get<Purse>("1"), new ExecuteOptions { RequestId = "invoice-17" });
        await As("acme", () => purse.ExecuteAsync(new Drop("same"), once));
        await Client.StopAndPurgeAsync("tenant:acme", cancellationToken: Cancel);

        await As("bolt", () => purse.ExecuteAsync(new Drop("same"), once));

        Assert.Equal(["same"], await TokensAsync("bolt", "1"));
    }

    private ValueTask<List<string>> PursesAsync()
        => Client.Entities.ListAllAsync(new ListEntities { Type = "market-purse" }).Select(purse => purse.Id).ToListAsync();

    private async Task CreateEntitiesAsync()
    {
        foreach (var tenant in Creators)
        {
            await As(tenant, () => Client.Entities.Get<Purse>($"of-{tenant}").ExecuteAsync(new Label([Customer])));
        }

        await As("acme", () => Client.Entities.Get<Noticeboard>("all").ExecuteAsync(new Pin("acme", ["tenant:acme", Customer])));
    }

    private async Task CreateWorkAsync(string?[]? creators = null)
    {
        foreach (var tenant in creators ?? Creators)
        {
            using var context = Enter(tenant);
            var (id, chore) = (tenant == "" ? "of-visitor" : $"of-{tenant}", new Chore("same"));
            await Client.Sagas.StartAsync(id, new AppealInput("same"), [Customer]);
            await Client.Jobs.EnqueueAsync(chore, new() { Id = id, Delay = TimeSpan.FromHours(1), Tags = [Customer] });
            await Client.Schedules.PutAsync(id, new(ScheduleTarget.Enqueue(chore)) { Interval = TimeSpan.FromDays(1), Tags = [Customer] });
        }
    }
}
