using Actors.Entities;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Recipes;

/// <summary>The recipe for usage in docs/recipes.md.</summary>
[SecondTier]
public sealed class MeteringTests
{
    [Fact]
    public async Task Each_use_is_billed_once_in_its_month_or_refused()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Meter>().AddEntity<Bill>());
        var today = DateTime.UtcNow;
        var end = new DateTimeOffset(today.Year, today.Month, 1, 0, 0, 0, TimeSpan.Zero).AddMonths(2);
        await AdvanceToAsync(end.AddDays(-3));
        Use[] uses = [.. Enumerable.Range(0, 150).Select(number => new Use($"u-{number}", "ada", end.AddDays(-3), Units: 1))];

        host.LoseReply(Meter.IdOf(uses[0]));
        Assert.Empty(await ReportAsync(host.Client, uses[..100]));
        await host.RestartAsync(crash: true);
        Assert.Empty(await ReportAsync(host.Client, [.. uses.Reverse()]));

        Use[] invalid = [uses[0] with { Units = 2 }, uses[0] with { Id = "minus", Units = -5 }];
        Assert.Equal(invalid, await ReportAsync(host.Client, [.. invalid, uses[1]]));
        Assert.Empty(await ReportAsync(host.Client, [uses[0] with { Id = "uses/1", Customer = "tenants/Müller" }]));

        // The receipts are gone by now.
        await AdvanceToAsync(end.AddHours(1));
        Use late = new("late", "ada", end.AddHours(-1), 1000), next = new("next", "ada", end, 7);
        Assert.Equal([uses[0]], await ReportAsync(host.Client, [uses[0], late, next]));
        Assert.Null(await DueAsync(late));
        await AdvanceToAsync(end.AddHours(7));

        Assert.Equal(2 * 1150, await DueAsync(late));
        Assert.Null(await DueAsync(next));
        Assert.Equal(7, (await host.Client.Entities.Get<Meter>(Meter.IdOf(next)).DescribeAsync())?.State.Units);

        async Task<long?> DueAsync(Use use) => (await host.Client.Entities.Get<Bill>(Meter.IdOf(use)).DescribeAsync())?.State.Due;

        async Task AdvanceToAsync(DateTimeOffset time)
        {
            await host.AdvanceAsync(time - host.Services.GetRequiredService<TimeProvider>().GetUtcNow());
            await host.SettleAsync();
        }
    }

    // Returns the uses that were refused.
    private static async Task<List<Use>> ReportAsync(ActorsClient actors, Use[] uses)
    {
        List<Use> refused = [];
        foreach (var batch in uses.Chunk(1000))
        {
            var commands = batch.Select(use => BatchCommand.For(Meter.IdOf(use), use, new ExecuteOptions { RequestId = use.Id }));
            foreach (var (use, outcome) in batch.Zip(await actors.Entities.ExecuteManyAsync(commands)))
            {
                if (outcome.Error is { IsTransient: true } error) throw error;
                if (outcome.Error is not null) refused.Add(use);
            }
        }

        return refused;
    }
}
