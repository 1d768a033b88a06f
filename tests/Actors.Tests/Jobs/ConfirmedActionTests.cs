using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobDesk;

namespace Actors.Tests.Jobs;

/// <summary>An operator's action does what was confirmed, and its answer is true.</summary>
public sealed class ConfirmedActionTests(JobDesk desk) : IClassFixture<JobDesk>
{
    private GuardedSagaNode Api => desk.Api;

    [Fact]
    public async Task A_cancellation_leaves_a_job_that_was_enqueued_after_the_count()
    {
        await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later("a-1"));
        var count = await Api.OkAsync("GET jobs/count?prefix=a-&due=false");
        var late = await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later("a-2"));

        var reply = await Api.OkAsync($"POST jobs/actions/cancel?prefix=a-&due=false&asOf={count["asOf"]}");

        Assert.Equal((1, 1, 0), ((int)count["count"]!, (int)reply["cancelled"]!, (int)reply["stopping"]!));
        Assert.Equal(JobStatus.Scheduled, (await late.DescribeAsync(Cancel)).Status);
    }

    [Theory]
    [InlineData("fail", JobStatus.Failed, "jobs/actions/retry?")]
    [InlineData("throw", JobStatus.Retrying, "jobs/actions/retry?status=retrying&")]
    public async Task A_retry_leaves_a_job_that_has_failed_after_the_count(string plan, JobStatus status, string action)
    {
        var prefix = $"b-{plan}-";
        await desk.AddAsync(new Chore(plan), status, new() { Id = $"{prefix}1" });
        var late = await desk.Jobs.EnqueueAsync(new Chore(plan), new() { Id = $"{prefix}2", Delay = TimeSpan.FromMinutes(1) }, Cancel);
        var count = await Api.OkAsync($"GET jobs/count?prefix={prefix}");
        await Api.Host.AdvanceAsync(TimeSpan.FromMinutes(2));
        await Eventually.HoldsAsync(async () => (await late.DescribeAsync(Cancel)).Status == status);

        var reply = await Api.OkAsync($"POST {action}prefix={prefix}&asOf={count["asOf"]}");

        Assert.Equal(1, (int)reply["retried"]!);
    }

    [Fact]
    public async Task A_job_that_has_run_since_before_the_count_is_asked_to_stop()
    {
        await desk.AddAsync(new Slow(), JobStatus.Running, new() { Id = "c-1" });
        var count = await Api.OkAsync("GET jobs/count?prefix=c-&status=running");

        // The job's row is written again, for its lease.
        await Api.Host.AdvanceAsync(TimeSpan.FromMinutes(2));
        var reply = await Api.OkAsync($"POST jobs/actions/cancel?prefix=c-&status=running&asOf={count["asOf"]}", "{'reason':'Too slow.'}");

        Assert.Equal((0, 1), ((int)reply["cancelled"]!, (int)reply["stopping"]!));
        var cancellation = (await Api.OkAsync("GET jobs/slow/c-1"))["cancellation"]!;
        Assert.Equal(("Too slow.", "owner"), ($"{cancellation["reason"]}", $"{cancellation["by"]}"));
    }

    [Fact]
    public async Task A_purge_erases_what_its_dry_run_has_counted()
    {
        await desk.AddAsync(new Chore(), JobStatus.Succeeded, new() { Id = "d-1", Tags = ["d"] });
        var late = await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later("d-2") with { Tags = ["d"] });
        var dry = await Api.OkAsync("POST sagas/purge?tag=d&dryRun=true");
        await late.CancelAsync(cancellationToken: Cancel);

        var done = await Api.OkAsync($"POST sagas/purge?tag=d&asOf={dry["asOf"]}");

        Assert.All([dry, done], reply => Assert.Equal((1, 1), ((int)reply["purged"]!, (int)reply["unfinished"]!)));
        Assert.False((await late.DescribeAsync(Cancel)).IsPurged);
        Assert.Equal(404, (await Api.SendAsync("POST sagas/purge?definition=misspelled&dryRun=true")).Status);
    }

    [Fact]
    public async Task Due_tells_the_waiting_jobs_from_the_later_ones()
    {
        await desk.Jobs.PauseAsync("counted", cancellationToken: Cancel);
        await desk.AddAsync(new Counted(), JobStatus.Scheduled, new() { Id = "e-1" });
        await desk.AddAsync(new Counted(), JobStatus.Scheduled, Later("e-2"));

        Assert.Equal("e-1", await NamesAsync("jobs?name=counted&due=true&order=newest", "id"));
        Assert.Equal("e-2", await NamesAsync("jobs?name=counted&status=scheduled&due=false", "id"));
        Assert.Equal(1, (int)(await Api.OkAsync("GET jobs/count?name=counted&due=true"))["count"]!);
    }

    [Fact]
    public void A_copy_of_an_item_does_not_get_the_secret_of_the_one_that_it_replaces()
    {
        var stored = JsonSerializer.SerializeToElement<Chore[]>([new("a", "one"), new("b", "two")], ActorsJson.Options);
        var shown = JsonElement.Parse(SecretJson.Hide(stored.GetRawText()))[1];

        KeptSecrets.Restore(stored, JsonElement.Parse($"[{shown},{shown}]"), out var unmatched);

        Assert.Equal("$[0].password", unmatched);
    }

    [Fact]
    public async Task A_retry_keeps_a_secret_only_in_its_place()
    {
        var job = await desk.AddAsync(new Chore("fail", Password: "hunter2"), JobStatus.Failed, new() { Id = "f-1" });

        var moved = await Api.SendAsync("POST jobs/chore/f-1/actions/retry", "{'input':{'password':'other','text':'***'}}");
        var kept = await Api.OkAsync("POST jobs/chore/f-1/actions/retry", "{'input':{'plan':'work','password':'***'}}");

        Assert.Contains("$.text", $"{moved.Body!["detail"]}", StringComparison.Ordinal);
        Assert.Equal("***", $"{kept["input"]!["password"]}");
        Assert.Matches("work.*hunter2", (await job.DescribeAsync(Cancel)).Input);
    }

    [Fact]
    public async Task A_retry_of_a_stuck_saga_sends_the_secret_that_was_not_edited()
    {
        Api.Service.Answer = (_, http) => Receiver.StatusAsync(http, 401);
        const string Steps = "[{'name':'pay','class':'pivot',"
            + "'do':{'method':'POST','url':'SERVICE/pay','body':{'to':'{{input.to}}','card':'{{input.card}}'}}}]";
        await Api.OkAsync("PUT saga-definitions/pay/versions/1", $"{{'input':{{'to':'string','card':'secret'}},'steps':{Steps}}}");
        await Api.OkAsync("PUT sagas/pay/1", "{'input':{'to':'ada','card':'4242'}}");
        await Api.ReachesAsync("pay", "stuck", "pay");

        var saga = await Api.OkAsync("POST sagas/pay/1/actions/retry", "{'notExecuted':'pay','input':{'to':'bob','card':'***'}}");

        Assert.Equal("***", $"{saga["input"]!["card"]}");
        await Eventually.HoldsAsync(() => Api.Service.Requests.Any(request => request.Body == """{"to":"bob","card":"4242"}"""));
    }

    [Fact]
    public async Task A_job_that_is_run_early_is_due_then_and_its_enqueue_can_still_be_repeated()
    {
        var options = new JobOptions { Id = "g-1", At = DateTimeOffset.UtcNow.AddDays(30) };
        await desk.AddAsync(new Chore(), JobStatus.Scheduled, options);

        var job = await Api.OkAsync("POST jobs/chore/g-1/actions/retry");

        Assert.Equal($"{job["updatedAt"]}", $"{job["dueAt"]}");
        Assert.False((await desk.Jobs.EnqueueAsync(new Chore(), options, Cancel)).IsCreated);
    }

    [Theory]
    [InlineData("POST", "h-1/actions/cancel", "\"1000000\"")]
    [InlineData("POST", "h-1/actions/cancel", "*")]
    [InlineData("POST", "h-1/actions/retry", "*")]
    [InlineData("GET", "h-2", "*")]
    public async Task A_refusal_does_not_call_a_job_a_saga(string method, string path, string version)
    {
        await desk.AddAsync(new Chore(), JobStatus.Succeeded, new() { Id = "h-1" });
        (string, string)[] headers = [("Authorization", $"Bearer {GuardedNode.Owner}"), ("If-Match", version)];

        var (_, problem) = await HttpNode.SendAsync(Api.Host, HttpMethod.Parse(method), $"/v1/jobs/chore/{path}", null, headers);

        Assert.Contains("job", $"{problem!["detail"]}", StringComparison.Ordinal);
        Assert.DoesNotContain("saga", $"{problem["title"]} {problem["detail"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_narrow_token_lists_only_what_it_has_a_right_on()
    {
        var token = await Api.TokenAsync("narrow", "sagas:operate:chore/*", "sagas:see:slow/x-*", "entities:write:vault/7");

        var classes = (await Api.OkAsync("GET job-classes", body: null, token))["items"]!.AsArray();

        Assert.Equal(["chore True", "slow False"], classes.Select(jobs => $"{jobs!["name"]} {jobs.AsObject().Count > 1}"));
        Assert.Equal("vault", await NamesAsync("entity-types", "type", token));
        Assert.DoesNotContain("counted", await NamesAsync("saga-definitions", "definition", token), StringComparison.Ordinal);
        Assert.Equal(403, (await Api.SendAsync("GET subscriptions", body: null, token)).Status);
    }

    [Fact]
    public async Task A_narrow_list_of_subscriptions_has_no_other_name_in_its_cursor()
    {
        foreach (var name in (string[])["i-a", "i-b", "i-c", "i-d"])
        {
            await Api.OkAsync($"PUT subscriptions/{name}", "{'events':{'kind':'lock'},'to':{'pull':{}}}");
        }

        var token = await Api.TokenAsync("narrow", "subscriptions:operate:i-b", "subscriptions:see:i-d");

        var first = await Api.OkAsync("GET subscriptions?limit=1", body: null, token);

        Assert.Equal($"{(await Api.OkAsync("GET subscriptions?prefix=i-&limit=2"))["nextCursor"]}", $"{first["nextCursor"]}");
        Assert.Equal("i-b i-d", await NamesAsync("subscriptions", "name", token));
    }

    [Fact]
    public async Task A_dead_letter_shows_its_data_and_is_retried_only_while_events_are_delivered()
    {
        await Api.OkAsync("PUT subscriptions/j", "{'events':{'kind':'entity/document'},'to':{'pull':{}},'attempts':1}");
        await Api.OkAsync("PUT entities/document/j", "{'x':1}");
        var pulled = await Eventually.ReadAsync(() => Api.OkAsync("POST subscriptions/j/pull"), got => got["events"]!.AsArray().Count > 0);
        var id = pulled["events"]![0]!["id"];
        await Api.OkAsync("POST subscriptions/j/acknowledge", $"{{'failed':['{id}']}}");
        await Eventually.HoldsAsync(async () => await FailedAsync(token: null) is not null);

        var reader = await Api.TokenAsync("reader", "subscriptions:see:j", "entities:read:document/j");
        Assert.Equal("""{"existed":false}""", (await FailedAsync(reader))!["data"]!.ToJsonString());
        Assert.Null((await FailedAsync(await Api.TokenAsync("other", "subscriptions:read:j")))!["data"]);

        await Api.OkAsync("POST subscriptions/j/actions/pause");
        Assert.Equal(409, (await Api.SendAsync("POST subscriptions/j/actions/retry")).Status);
        await Api.OkAsync("POST subscriptions/j/actions/resume");
        JsonNode[] repeated = [await RetryAsync(), await RetryAsync()];
        Assert.All(repeated, reply => Assert.Equal(1, (int)reply["retried"]!));

        Task<JsonNode> RetryAsync() => Api.OkAsync("POST subscriptions/j/actions/retry", $"{{'event':'{id}'}}", key: "once");

        async Task<JsonNode?> FailedAsync(string? token)
            => (await Api.OkAsync("GET subscriptions/j", body: null, token))["failed"]!.AsArray().FirstOrDefault();
    }

    [Fact]
    public async Task A_required_reason_is_more_than_white_space()
    {
        var reply = await Api.SendAsync("POST locks/k/revocations", "{'fencingToken':1,'reason':'  ','graceSeconds':1}");

        Assert.StartsWith("The reason is missing.", $"{reply.Body!["detail"]}", StringComparison.Ordinal);
    }

    private static JobOptions Later(string id) => new() { Id = id, Delay = TimeSpan.FromDays(7) };

    private async Task<string> NamesAsync(string list, string member, string? token = null)
        => string.Join(' ', (await Api.OkAsync($"GET {list}", body: null, token))["items"]!.AsArray().Select(item => item![member]));
}
