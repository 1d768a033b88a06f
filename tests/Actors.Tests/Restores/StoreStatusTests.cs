using Actors.Cluster;
using Actors.Storage;
using Actors.Tests.Cli;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Restores;

/// <summary>What operators see of databases, backups and recoveries.</summary>
[SecondTier]
public sealed class StoreStatusTests
{
    private static readonly TimeSpan BackupAge = TimeSpan.FromHours(30);

    [Fact]
    public async Task A_new_store_has_no_backup_and_that_is_no_problem()
    {
        await using var node = await RestoredNode.StartAsync();
        var store = (await node.SendAsync(HttpMethod.Get, "store")).Body;
        var database = Assert.Single(store["databases"]!.AsArray())!;
        Assert.Equal("true 0 0", $"{database["healthy"]} {store["epoch"]} {store["holdSeconds"]}");
        Assert.All([store["backupAt"], store["recoveredAt"], database["fault"]], Assert.Null);

        var gauges = GaugesOf(node);
        await Eventually.HoldsAsync(() => gauges.HoldLeft().SequenceEqual([0]));
        Assert.Empty(gauges.BackupAge());

        using var script = new Script();
        var output = await script.RunAsync(node.Host.Http.BaseAddress!, "actors doctor; echo exit $?");
        Assert.Matches("(?s)warning +No backup is recorded.*exit 0", output);
    }

    [Fact]
    public async Task The_route_the_gauges_and_the_commands_show_an_old_backup_and_a_hold()
    {
        await using var node = await RestoredNode.StartAsync();
        node.Execute($"insert into meta values ('{MetaKeys.BackupAt}', '{TimeProvider.System.GetUtcNow() - BackupAge:O}')");
        var epoch = await node.RecoverAsync(RestoredNode.Hold);
        var store = await node.SendAsync(HttpMethod.Get, "store");
        Assert.Equal(epoch, store.Number("epoch"));
        Assert.InRange(store.Number("holdSeconds"), 1, RestoredNode.Hold.TotalSeconds * 1.1);
        Assert.Equal(BackupAge.TotalHours, Math.Round(store.Number("backupAgeSeconds") / 3600.0));

        var gauges = GaugesOf(node);
        await Eventually.StepAsync(() => gauges.HoldLeft().Any(left => left > 0), () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(5)));
        Assert.Equal(BackupAge.TotalHours, Math.Round(Assert.Single(gauges.BackupAge()) / 3600));

        using var script = new Script();
        var output = await script.RunAsync(node.Host.Http.BaseAddress!, "actors store show; actors doctor; echo exit $?");
        Assert.Matches($"(?s)epoch +{epoch}.*problem +The store was restored.*problem +The last backup is old.*30 hours.*exit 1", output);

        await node.EndHoldAsync();
        Assert.Equal([0], gauges.HoldLeft());
    }

    [Fact]
    public async Task A_database_that_fails_is_named_by_its_id()
    {
        await using var node = await RestoredNode.StartAsync();
        node.Execute("alter table meta rename to gone");
        var answer = await node.SendAsync(HttpMethod.Get, "store");
        var database = answer.Body["databases"]![0]!;
        Assert.Equal((200, false), (answer.Status, database["healthy"]!.GetValue<bool>()));

        using var script = new Script();
        var output = await script.RunAsync(node.Host.Http.BaseAddress!, "actors doctor");
        Assert.Contains($"The database {database["id"]} is down. SQLite Error", output, StringComparison.Ordinal);
        Assert.DoesNotContain("backup", output, StringComparison.Ordinal);
    }

    private static StoreGauges GaugesOf(RestoredNode node)
        => node.Host.Services.GetServices<IHostedService>().OfType<StoreGauges>().Single();
}
