using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>The previous release takes over a backlog of this build, by the steps of the manual.</summary>
public sealed class BacklogRollbackTests
{
    /// <summary>0.6.0 wakes all at once. With many more on a busy machine, a lock answers late, and it fails jobs that never ran.</summary>
    private const int Jobs = 100;

    [Fact]
    [Seconds(70)]
    public async Task The_previous_release_drains_a_backlog_on_PostgreSQL_after_the_statement_of_the_manual()
    {
        await using var cluster = new BacklogCluster(BacklogLimits.Tight with { Rate = 10 });
        await cluster.StartOnPostgresAsync();

        await GoBackAsync(cluster, ReadStatement("update actors.record "));
    }

    [Fact]
    [Seconds(40)]
    public async Task The_previous_release_drains_a_backlog_on_SQLite_after_the_statement_of_the_manual()
    {
        await using var cluster = new BacklogCluster(BacklogLimits.Tight with { Rate = 10 });
        await cluster.StartOnSqliteAsync();

        await GoBackAsync(cluster, ReadStatement("update record "));
    }

    private static string ReadStatement(string start)
    {
        var manual = File.ReadLines(Path.Combine(Repository.Root, "docs", "upgrading.md"));
        return manual.Single(line => line.StartsWith(start, StringComparison.Ordinal));
    }

    private static async Task GoBackAsync(BacklogCluster cluster, string statement)
    {
        var release = PreviousRelease.Last;
        await release.BuildAsync();
        var backlog = new Backlog(cluster, BacklogLimits.Classes);
        cluster.Brake();
        await backlog.EnqueueAsync(Jobs);
        var codes = await Task.WhenAll(cluster.Silos.Select(silo => silo.StopAsync(Cancel)));
        Assert.All(codes, code => Assert.Equal(0, code));
        Assert.True(await cluster.EstimateRowsAsync() < backlog.Acknowledged.Count, "No job was left for the previous release.");
        cluster.ReleaseBrake();

        await cluster.ExecuteInStoreAsync(statement);
        foreach (var silo in cluster.Silos) silo.OtherBuild = release.SiloFolder;
        await Task.WhenAll(cluster.Silos.Select(silo => silo.StartAsync(Cancel)));
        await backlog.UntilDrainedAsync();

        await BacklogJudge.JudgeAsync(cluster, backlog);
    }
}
