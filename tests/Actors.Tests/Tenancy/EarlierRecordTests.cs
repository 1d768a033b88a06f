using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Storage;
using Actors.Tests.Jobs;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Tenancy.Market;

namespace Actors.Tests.Tenancy;

/// <summary>Records as 0.7.0 stored them. Its entities and receipts are those that a caller without a tenant gets today.</summary>
public sealed class EarlierRecordTests : MarketTest
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(new[] { "tenant:acme" }, false)]
    [InlineData(new[] { "tenant:acme", "tenant:bolt" }, true)]
    [InlineData(new[] { "customer:7" }, true)]
    public async Task An_entity_belongs_to_the_only_tenant_of_its_tags(string[] tags, bool isOpen)
    {
        await Client.Entities.Get<Purse>("1").ExecuteAsync(new Label(tags), cancellationToken: Cancel);
        await DropAsync("acme", "1", "of-acme");

        var isRefused = await As("bolt", () => MarketCalls.IsRefusedAsync(() => Calls.ReadAsync(ReadDoor.Client, "1")));
        var listed = await As("bolt", () => Client.Entities.CountAsync(new ListEntities { Type = "market-purse" }));

        Assert.Equal((!isOpen, isOpen ? 1 : 0), (isRefused, listed));
        Assert.Equal(["of-acme"], await TokensAsync("acme", "1"));
    }

    [Fact]
    public async Task An_entity_keeps_the_owner_of_its_tag_when_that_tenant_replaces_the_tags()
    {
        await Client.Entities.Get<Purse>("1").ExecuteAsync(new Label(["tenant:acme"]), cancellationToken: Cancel);

        await As("acme", () => Client.Entities.Get<Purse>("1").ExecuteAsync(new Label(["status:paid"])));

        await RefusesAsync("bolt", () => Calls.ReadAsync(ReadDoor.Client, "1"));
    }

    [Fact]
    public async Task A_bare_receipt_answers_its_repeat_and_blocks_no_other_request()
    {
        var (purse, once) = (Client.Entities.Get<Purse>("1"), new ExecuteOptions { RequestId = "invoice-17" });
        await purse.ExecuteAsync(new Drop("of-acme"), once, Cancel);
        BatchCommand[] batch = [BatchCommand.For("1", new Label([])), BatchCommand.For("1", new Drop("of-acme"), once)];

        await As("acme", () => purse.ExecuteAsync(new Drop("of-acme"), once));
        await As("acme", () => Client.Entities.ExecuteManyAsync(batch));
        await As("bolt", () => purse.ExecuteAsync(new Drop("of-bolt"), once));

        Assert.Equal(["of-acme", "of-bolt"], await TokensAsync(null, "1"));
    }

    [Fact]
    public async Task A_job_under_a_bare_key_stays_its_tenants_and_is_not_in_the_way_of_another()
    {
        await StoreUnderBareKeyAsync("acme", "remind-7");
        var job = Client.Jobs.Get<Chore>("remind-7");

        var missing = await Assert.ThrowsAsync<ActorsException>(() => As("bolt", () => job.CancelAsync()));
        foreach (var tenant in new[] { "acme", "bolt" })
        {
            await As(tenant, () => Calls.AssignAsync(KeyDoor.Client, "remind-7", tenant, Hour));
        }

        await Host.AdvanceAsync(Hour * 2);
        await Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(ActorsErrorCode.NotFound, missing.Code);
        Assert.Equal(["acme", "bolt"], Market.Chores.Where(run => run.Id == "remind-7").Select(run => run.Token).Order());
    }

    [Fact]
    public async Task A_tenant_still_cancels_a_key_that_was_enqueued_without_a_tenant()
    {
        await Calls.AssignAsync(KeyDoor.Client, "remind-7", "earlier", Hour);

        var job = await As("acme", () => Client.Jobs.Get<Chore>("remind-7").CancelAsync());

        Assert.Equal(JobStatus.Cancelled, job.Status);
    }

    [Fact]
    public async Task Work_whose_context_has_a_tenant_id_belongs_to_that_tenant_and_so_does_what_it_creates()
    {
        using (Metadata.Parse("""{"context":{"tenantId":"acme"}}""")!.Context!.EnterScope())
        {
            await Client.Sagas.StartAsync("1", new TopUpInput("purse", "of-acme"), cancellationToken: Cancel);
        }

        await Host.SettleAsync(cancellationToken: Cancel);

        await RefusesAsync("bolt", () => Client.Sagas.Get<TopUp>("1").DescribeAsync());
        await RefusesAsync("bolt", () => Calls.ReadAsync(ReadDoor.Client, "purse"));
        Assert.Single((await As("acme", () => Client.Sagas.ListAsync(new ListSagas { Tag = "tenantId:acme" }))).Items);
    }

    [Fact]
    public async Task A_tenants_purge_by_a_tag_reaches_its_work_that_lacks_the_tenants_tag()
    {
        string[] tags = ["tag:customer:7", "tag:tenantId:acme"];
        var store = Host.Services.GetRequiredService<RecordStore>();
        foreach (var tenant in new[] { "acme", "bolt" })
        {
            await As(tenant, () => Client.Sagas.StartAsync(tenant, new AppealInput("same"), ["customer:7"]));
            await Client.Sagas.Get<Appeal>(tenant).TerminateAsync(cancellationToken: Cancel);
        }

        var row = (await store.ReadAsync(RecordKey.Create("saga/market-appeal", "acme"), Cancel)).Record!;
        var copy = new RecordWrite { Key = RecordKey.Create(row.Key.Kind, "earlier"), Action = WriteAction.Insert, ExpectedVersion = 0 };
        await store.CommitAsync(copy with { State = row.State, Status = row.Status, Tags = [.. tags] });

        var result = await As("acme", () => Client.Sagas.PurgeAsync(new ListSagas { Tag = "customer:7" }));

        Assert.Equal(2, result.Purged);
        Assert.False((await Client.Sagas.Get<Appeal>("bolt").DescribeAsync(Cancel)).IsPurged);
    }

    /// <summary>Copies the row of a tenant's job with another key.</summary>
    private async Task StoreUnderBareKeyAsync(string tenant, string key)
    {
        await As(tenant, () => Calls.AssignAsync(KeyDoor.Client, "template", "earlier", Hour));
        await Host.CopyJobAsync("market-chore", $"template~tenant:{tenant}", [key]);
    }
}
