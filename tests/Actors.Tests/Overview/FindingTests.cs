using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Tests.Jobs;
using Actors.Tests.Outbound;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobDesk;

namespace Actors.Tests.Overview;

/// <summary>What <c>GET /v1/findings</c> says about a running node.</summary>
public sealed class FindingTests(JobDesk desk) : IClassFixture<JobDesk>
{
    /// <summary>More than the rows that every reading examines.</summary>
    private const int Many = 120;

    private GuardedSagaNode Api => desk.Api;

    [Fact]
    public async Task A_backlog_has_its_true_count_and_its_pause_is_its_only_cause()
    {
        await desk.AddAsync(new Counted("hang"), JobStatus.Running);
        await Task.WhenAll(Enumerable.Range(0, Many).Select(_ => desk.Jobs.EnqueueAsync(new Counted(), cancellationToken: Cancel)));

        var delayed = Assert.Single(await UntilAsync("counted", found => found.Exists(one => (int)one["count"]! == Many)));
        Assert.Equal(("recovering", "The job counted is delayed", null), (Text(delayed, "severity"), Text(delayed), delayed["hasMore"]));

        await Api.OkAsync("POST job-classes/counted/actions/pause", "{'reason':'No paper.'}");

        var paused = Assert.Single(await UntilAsync("counted", found => found.Exists(one => (int)one["count"]! == Many)));
        Assert.Equal(("warning", "The jobs counted are paused"), (Text(paused, "severity"), Text(paused)));
    }

    [Fact]
    public async Task A_schedule_fails_until_one_of_its_jobs_succeeds()
    {
        await RunAsync("fail");
        var failing = Assert.Single(await UntilAsync("nightly", found => found.Count > 0));
        Assert.Equal(("problem", "The jobs of the schedule nightly fail"), (Text(failing, "severity"), Text(failing)));
        Assert.Equal("true failed", Summary(await Api.OkAsync("GET schedules/nightly")));
        Assert.Equal("true failed", Summary((await Api.OkAsync("GET schedules?prefix=nightly"))["items"]![0]!));

        await RunAsync("work");

        await UntilAsync("nightly", found => found.Count == 0);
        Assert.Equal(" succeeded,failed", Summary(await Api.OkAsync("GET schedules/nightly")));

        async Task RunAsync(string plan)
        {
            var job = $"{{'name':'chore','input':{{'plan':'{plan}'}}}}";
            await Api.OkAsync("PUT schedules/nightly", $"{{'cron':'0 0 29 2 *','to':{{'job':{job}}}}}");
            await Api.OkAsync("POST schedules/nightly/actions/run");
        }

        static string Summary(JsonNode schedule)
            => $"{schedule["failing"]} {string.Join(',', schedule["runs"]!.AsArray().Select(run => run!["outcome"]))}";
    }

    [Fact]
    public async Task The_filter_lists_the_failed_jobs_and_their_error_needs_the_right_to_read_them()
    {
        await desk.AddAsync(new Chore("fail"), JobStatus.Failed);
        var viewer = await Api.TokenAsync("viewer", "cluster:see:*");

        var failed = Assert.Single(await UntilAsync("chore", found => found.Count > 0));
        var seen = Assert.Single(await UntilAsync("chore", found => found.Count > 0, viewer));

        Assert.Contains("No way.", Text(failed, "detail"), StringComparison.Ordinal);
        Assert.Equal("job-failed", Text(seen, "detail"));
        var query = string.Join('&', failed["subject"]!["filter"]!.AsObject().Select(part => $"{part.Key}={part.Value}"));
        var listed = (await Api.OkAsync($"GET jobs?{query}"))["items"]!.AsArray();
        Assert.Contains(Text(failed["subject"]!, "id"), listed.Select(job => Text(job!, "id")));
    }

    [Fact]
    public async Task A_paused_saga_is_a_warning_and_does_not_recover()
    {
        Api.Service.Answer = (_, http) => Receiver.StatusAsync(http, 503);
        await Api.StartAsync("mail", "{'name':'send','class':'pivot','do':{'url':'SERVICE/send'}}");
        await UntilAsync("mail", found => found.Exists(one => Text(one) == "mail retries send"));

        await Api.OkAsync("POST sagas/mail/1/actions/pause");

        var paused = Assert.Single(await UntilAsync("mail", found => found.Exists(one => Text(one, "code") == "sagas-paused")));
        Assert.Equal(("warning", "A saga of mail is paused"), (Text(paused, "severity"), Text(paused)));
        Assert.Null((await Api.OkAsync("GET sagas/mail/1"))["nextAttemptAt"]);
    }

    [Theory]
    [InlineData("schedules", "{'cron':'0 0 29 2 *','to':{'job':{'name':'chore','input':{}}}}")]
    [InlineData("subscriptions", "{'events':{'kind':'entity/document'},'to':{'pull':{}}}")]
    public async Task A_pause_is_a_warning_with_its_reason(string kind, string body)
    {
        var name = $"resting-{kind}";
        await Api.OkAsync($"PUT {kind}/{name}", body);

        await Api.OkAsync($"POST {kind}/{name}/actions/pause", "{'reason':'Stocktaking.'}");

        var paused = Assert.Single(await UntilAsync(name, found => found.Count > 0));
        Assert.Equal(("warning", "Stocktaking."), (Text(paused, "severity"), Text(paused, "detail")));
    }

    private static string Text(JsonNode finding, string member = "cause") => $"{finding[member]}";

    private Task<List<JsonNode>> UntilAsync(string name, Func<List<JsonNode>, bool> holds, string? token = null)
    {
        return Eventually.ReadAsync(ReadAsync, found => holds(found), $"the findings of '{name}' are as expected");

        async Task<List<JsonNode>> ReadAsync()
        {
            var all = (await Api.OkAsync("GET findings", token: token))["items"]!.AsArray().OfType<JsonNode>();
            return [.. all.Where(finding => Text(finding["subject"]!, "name") == name)];
        }
    }
}
