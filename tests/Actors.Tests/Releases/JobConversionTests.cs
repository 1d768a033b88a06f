using System.Text.Json;
using Actors.Jobs;
using Actors.Tests.Records;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Releases;

public sealed class JobConversionTests(BadRecordHost node) : IClassFixture<BadRecordHost>
{
    [Fact]
    public async Task Bad_rows_are_reported_and_the_jobs_after_them_run()
    {
        node.Script.Work["good"] = (_, _, _) => Task.CompletedTask;
        await PutAsync("saga/fragile", "damaged", BadRecordHost.Damaged);
        await PutAsync("saga/fragile", "hollow", "{}");
        await PutAsync("saga/fragile", "overtagged", Row(tags: 49));
        await PutAsync("saga/solo", "good", Row(tags: 0), "waiting");

        await node.Host.RestartAsync();

        await Eventually.HoldsAsync(() => node.Script.CallsOf("good").Length == 1);
        foreach (var id in new[] { "damaged", "hollow", "overtagged" })
        {
            await node.UntilReportedAsync(id);
            var job = await node.Client.Jobs.Get<Fragile>(id).CancelAsync(cancellationToken: Cancel);
            Assert.Equal(JobStatus.Cancelled, job.Status);
        }
    }

    /// <summary>A job of 0.7.0 that waits.</summary>
    private static string Row(int tags) => $$"""
        {"format":6,"input":{},"inputHash":"h","planHash":"p","start":1,"status":"running","job":{"isQueued":true},"history":[],
        "startedAt":"2026-01-01T00:00:00Z","updatedAt":"2026-01-01T00:00:00Z",
        "tags":{{JsonSerializer.Serialize(Enumerable.Range(0, tags).Select(number => $"t{number}"))}}}
        """;

    private Task PutAsync(string kind, string id, string state, string status = "running")
        => node.PutAsync(kind, id, state, status, tags: ["job", "job:scheduled"]);
}
