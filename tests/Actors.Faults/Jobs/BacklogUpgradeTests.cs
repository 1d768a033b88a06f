using System.Diagnostics;
using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Actors.Tests.Support;

namespace Actors.Faults.Jobs;

/// <summary>Silos of the previous release get jobs behind each limit and in every phase. This build takes over after one stop.</summary>
public sealed class BacklogUpgradeTests
{
    private const int FirstJobs = 1000;
    private const int BacklogMin = 100;

    [Fact]
    [Seconds(90)]
    public async Task A_backlog_of_the_previous_release_drains_after_the_upgrade()
    {
        var release = PreviousRelease.Last;
        await release.BuildAsync();
        await using var cluster = new BacklogCluster(BacklogLimits.Tight with { Slots = 5 });
        await cluster.StartOnPostgresAsync(release.SiloFolder);
        var backlog = new Backlog(cluster, BacklogLimits.Classes);
        var phased = new PhasedJobs(cluster);
        await phased.EnqueueAsync();
        cluster.Brake();
        await backlog.EnqueueAsync(FirstJobs);
        await UntilOldSilosAreAsync(cluster, release);

        // The silo that is killed leaves jobs that have written, and still have their driver and their lock.
        await Task.WhenAll(cluster.Silos[1..].Select(StopAsync));
        await cluster.KillAsync(cluster.Silos[0]);
        cluster.Brake();
        foreach (var silo in cluster.Silos) silo.OtherBuild = null;
        await Task.WhenAll(cluster.Silos.Select(silo => silo.StartAsync(Cancel)));

        await UntilOldSilosAreAsync(cluster, release);
        await UseWaitingJobsAsync(cluster, backlog);
        await phased.AssertUnchangedAsync();
        cluster.ReleaseBrake();
        await backlog.UntilDrainedAsync();

        await phased.FinishAsync();
        await BacklogJudge.JudgeAsync(cluster, backlog);
    }

    private static async Task StopAsync(NodeProcess silo)
    {
        var code = await silo.StopAsync(Cancel);
        Assert.True(code == 0, $"The silo ended with {code}:\n{silo.Output}");
    }

    /// <summary>The silos' own reports show which build runs.</summary>
    private static Task UntilOldSilosAreAsync(BacklogCluster cluster, PreviousRelease release)
    {
        var expected = cluster.Silos.Count(silo => silo.OtherBuild is not null);
        return Eventually.ReadAsync(
            () => cluster.CallAsync(HttpMethod.Get, "/v1/cluster"), HasExpectedBuilds, $"{expected} silos run the previous release");

        bool HasExpectedBuilds(JsonElement overview)
        {
            var active = overview.GetProperty("silos").EnumerateArray().Where(silo => silo.Text("status") == "active").ToList();
            return active.Count == cluster.Silos.Count && active.Count(RunsPreviousRelease) == expected;
        }

        bool RunsPreviousRelease(JsonElement silo)
            => silo.TryGetProperty("version", out var version) && version.GetString() == release.ReportedVersion;
    }

    /// <summary>Through each silo, describes and observes a waiting job of each class, which must still run, and cancels another.</summary>
    private static async Task UseWaitingJobsAsync(BacklogCluster cluster, Backlog backlog)
    {
        foreach (var name in backlog.Classes)
        {
            var waiting = ListWaiting(cluster, backlog, name);
            Assert.True(waiting.Length > BacklogMin, $"Only {waiting.Length} jobs of '{name}' are left, which is no backlog.");

            Random.Shared.Shuffle(waiting);
            foreach (var (index, silo) in cluster.Silos.Index())
            {
                await ReadAsync(silo.Http, waiting[index]);
                await CancelAsync(silo.Http, waiting[^(index + 1)], backlog);
            }
        }
    }

    private static BacklogJob[] ListWaiting(BacklogCluster cluster, Backlog backlog, string name)
    {
        var begun = cluster.ReadJournals().Attempts.Select(attempt => attempt.Job);
        return [.. backlog.Acknowledged.Where(job => job.Name == name).Except(begun).Except(backlog.Cancelled.Keys)];
    }

    private static string PathOf(BacklogJob job) => $"/v1/jobs/{job.Name}/{job.Id}";

    /// <summary>The upgrade tests compatibility, so a call that times out on a slow machine is repeated.</summary>
    private static Task<(HttpStatusCode Status, JsonElement Body)> SendUntilServedAsync(HttpClient http, HttpMethod method, string path)
        => Eventually.ReadAsync(() => http.SendAsync(method, path), answer => (int)answer.Status is not (503 or 504), $"{path} is served");

    private static async Task<JsonElement> DescribeAsync(HttpClient http, BacklogJob job)
    {
        var (status, described) = await SendUntilServedAsync(http, HttpMethod.Get, PathOf(job));
        Assert.True(status == HttpStatusCode.OK, $"The description of {job} answered {status}: {described}");
        return described;
    }

    private static async Task ReadAsync(HttpClient http, BacklogJob job)
    {
        var described = await DescribeAsync(http, job);

        using var response = await http.RequestStreamAsync(HttpMethod.Get, $"{PathOf(job)}/observe");
        response.EnsureSuccessStatusCode();
        var events = SseParser.Create(await response.Content.ReadAsStreamAsync(Cancel)).EnumerateAsync(Cancel);
        var first = await events.FirstAsync(item => item.EventType == "job", Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);

        // The job's turn may have come meanwhile.
        string[] statuses = ["scheduled", "running", "succeeded"];
        Assert.Contains(described.Text("status"), statuses);
        Assert.Contains(JsonElement.Parse(first.Data).Text("status"), statuses);
    }

    private static async Task CancelAsync(HttpClient http, BacklogJob job, Backlog backlog)
    {
        var (status, answer) = await SendUntilServedAsync(http, HttpMethod.Post, $"{PathOf(job)}/actions/cancel");
        Assert.True(status is HttpStatusCode.Accepted or HttpStatusCode.Conflict, $"The cancellation answered {status}: {answer}");

        var ended = await Eventually.ReadAsync(
            () => DescribeAsync(http, job),
            found => found.Text("status") is "cancelled" or "succeeded",
            $"{job} has ended");
        if (ended.Text("status") == "succeeded") return;

        backlog.Cancelled.Add(job, Stopwatch.GetTimestamp());
    }
}
