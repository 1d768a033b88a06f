using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Drains a backlog behind each limit while silos are killed and frozen. The README says how to select its size.</summary>
public sealed class BacklogTests
{
    private const int DefaultJobs = 400;
    private const int WideLimitsFrom = 5_000;

    private static int Jobs => Setting("JOBS") is { } jobs ? int.Parse(jobs, CultureInfo.InvariantCulture) : DefaultJobs;

    private static IReadOnlyList<string> Classes => Setting("LIMITS")?.Split(',') ?? BacklogLimits.Classes;

    private static BacklogLimits Limits => Jobs < WideLimitsFrom ? BacklogLimits.Tight : BacklogLimits.Wide;

    [Fact]
    [AlwaysRun]
    [Seconds(45)]
    public async Task A_backlog_drains_on_PostgreSQL_while_silos_are_killed()
    {
        await using var cluster = new BacklogCluster(Limits);
        await cluster.StartOnPostgresAsync();

        // A small backlog would end before a second fault.
        if (Jobs < WideLimitsFrom) await RunAsync(cluster, killed: cluster.Silos[..1], frozen: null);
        else await RunAsync(cluster, killed: cluster.Silos, frozen: cluster.Silos[0]);
    }

    [Fact]
    [Seconds(60)]
    public async Task A_backlog_drains_although_a_silo_freezes_until_it_is_declared_dead()
    {
        await using var cluster = new BacklogCluster(Limits);
        await cluster.StartOnPostgresAsync();

        await RunAsync(cluster, killed: [], frozen: cluster.Silos[0]);
    }

    [Fact]
    [Seconds(35)]
    public async Task A_backlog_drains_on_SQLite_although_its_process_is_killed()
    {
        await using var cluster = new BacklogCluster(Limits);
        await cluster.StartOnSqliteAsync();

        await RunAsync(cluster, killed: cluster.Silos, frozen: null);
    }

    private static string? Setting(string name) => Environment.GetEnvironmentVariable($"ACTORS_BACKLOG_{name}");

    private static async Task RunAsync(BacklogCluster cluster, List<NodeProcess> killed, NodeProcess? frozen)
    {
        Assert.Subset(BacklogLimits.Classes.ToHashSet(), Classes.ToHashSet());
        var backlog = new Backlog(cluster, Classes);

        await new BacklogProbes(cluster).RunBesideAsync(DrainAsync(cluster, backlog, killed, frozen));

        await BacklogJudge.JudgeAsync(cluster, backlog);
    }

    private static async Task DrainAsync(BacklogCluster cluster, Backlog backlog, List<NodeProcess> killed, NodeProcess? frozen)
    {
        await Task.WhenAll(backlog.EnqueueAsync(Jobs), DisturbInTurnAsync());
        await backlog.UntilDrainedAsync();

        async Task DisturbInTurnAsync()
        {
            List<NodeProcess> victims = frozen is null ? killed : [.. killed, frozen];
            var share = Jobs * Classes.Count / (victims.Count + 2);
            foreach (var (index, silo) in victims.Index())
            {
                await backlog.UntilWrittenAsync(share * (index + 1));
                if (index < killed.Count) await cluster.KillAsync(silo);
                else await cluster.FreezeAsync(silo);
                await silo.StartAsync(Cancel);
            }
        }
    }
}
