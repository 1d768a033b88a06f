using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using static Actors.Tests.Tenancy.Market;
using static Actors.Tests.Tenancy.MarketTest;

namespace Actors.Tests.Tenancy;

[SecondTier]
public sealed class TenantClusterTests : IAsyncLifetime
{
    private readonly Market _market = new();
    private InProcessTestCluster _cluster = null!;

    private ActorsClient Client => _cluster.Client.GetActorsClient();

    public async ValueTask InitializeAsync()
    {
        _cluster = new InProcessTestClusterBuilder(2).AddActors(_market.AddTo).Build();
        await _cluster.DeployAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _market.CleanUp();
    }

    [Fact]
    public async Task A_client_gets_refusals_and_its_own_keys_from_two_silos()
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var saga = await As("acme", () => Client.Sagas.StartAsync("1", new AppealInput("same")));
        foreach (var tenant in new[] { "acme", "bolt" })
        {
            await As(tenant, () => Client.Jobs.EnqueueAsync(new Chore(tenant), new() { Key = "1" }));
            var job = await As(tenant, () => Client.Jobs.Get<Chore>("1").WaitAsync(deadline.Token));
            Assert.Equal((JobStatus.Succeeded, tenant), (job.Status, job.Context.Tenant));
        }

        await RefusesAsync("bolt", () => saga.DescribeAsync());
        await RefusesAsync("bolt", () => saga.HistoryAsync());
    }

    [Theory]
    [InlineData("acme")]
    [InlineData("")]
    [InlineData(null)]
    public async Task The_cancellation_of_a_missing_job_is_dropped_while_no_silo_has_its_class(string? tenant)
    {
        var contexts = _cluster.Silos[0].ServiceProvider.GetRequiredService<IDbContextFactory<MarketDb>>();
        await using var db = await contexts.CreateDbContextAsync(Cancel);
        using (Enter(tenant)) db.CancelJob<Unstaffed>("remind-7");

        await db.SaveChangesAsync(Cancel);

        await Eventually.HoldsAsync(async () => !await db.Set<EntityFrameworkCore.OutboxMessage>().AnyAsync());
    }

    internal sealed record Unstaffed;
}
