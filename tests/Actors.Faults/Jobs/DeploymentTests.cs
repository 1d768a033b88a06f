using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Restarts three silos in turn, under a steady load of jobs that take two seconds and ignore their token.</summary>
public sealed class DeploymentTests
{
    private const int Batch = 5;

    private static readonly TimeSpan BatchPeriod = TimeSpan.FromMilliseconds(250);

    private static int Deployments
        => int.Parse(Environment.GetEnvironmentVariable("ACTORS_DEPLOYMENTS") ?? "1", CultureInfo.InvariantCulture);

    [Fact]
    [AlwaysRun]
    [Seconds(35)]
    public async Task No_job_begins_twice_in_rolling_restarts()
    {
        await using var cluster = new BacklogCluster(BacklogLimits.Tight);
        await cluster.StartOnPostgresAsync();

        var deploying = DeployAsync(cluster);
        var enqueued = await EnqueueAsync(cluster, until: deploying);
        await deploying;
        await Eventually.ReadAsync(
            () => cluster.CountAsync("mail", "succeeded"), count => count == enqueued, "all have succeeded", BacklogCluster.Patience);

        var journals = cluster.ReadJournals();
        TestContext.Current.TestOutputHelper!.WriteLine($"{enqueued} jobs began {journals.Attempts.Count} times.");
        Assert.DoesNotContain(journals.Attempts.CountBy(attempt => attempt.Job.Id), job => job.Value > 1);
        Assert.Equal((enqueued, 0), (journals.Attempts.Count, journals.CutOff));
    }

    private static async Task DeployAsync(BacklogCluster cluster)
    {
        for (var deployment = 0; deployment < Deployments; deployment++)
        {
            foreach (var silo in cluster.Silos)
            {
                var process = silo.ProcessId;
                await Eventually.HoldsAsync(() => cluster.ReadJournals().Attempts.Exists(Runs), "the silo runs a job");
                Assert.Equal(0, await silo.StopAsync(Cancel));
                await silo.StartAsync(Cancel);

                bool Runs(Attempt attempt) => attempt.Process.Id == process && attempt.End == long.MaxValue;
            }
        }
    }

    /// <summary>Returns the number of jobs.</summary>
    private static async Task<int> EnqueueAsync(BacklogCluster cluster, Task until)
    {
        using var timer = new PeriodicTimer(BatchPeriod);
        var count = 0;
        for (; !until.IsCompleted; count += Batch)
        {
            string[] ids = [.. Enumerable.Range(count, Batch).Select(number => $"mail-{number}")];
            await cluster.CallAsync(HttpMethod.Post, "/backlog/jobs", new { Name = "mail", Tenant = "acme", Ids = ids });
            await timer.WaitForNextTickAsync(Cancel);
        }

        return count;
    }
}
