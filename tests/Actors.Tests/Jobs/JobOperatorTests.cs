using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Tests.Cli;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>What operators see of jobs, and do with them. The jobs of each test have ids of their own.</summary>
public sealed class JobOperatorTests(JobOperatorTests.Node fixture) : IClassFixture<JobOperatorTests.Node>
{
    private GuardedSagaNode Api => fixture.Api;

    private JobClient Jobs => Api.Host.Client.Jobs;

    [Fact]
    public async Task Lists_and_counts_tell_the_six_statuses_apart()
    {
        var tagged = new JobOptions { Tags = ["six"] };
        var jobs = new Dictionary<JobStatus, JobHandle>
        {
            [JobStatus.Scheduled] = await EnqueueAsync("s-1", "work", tagged with { Delay = TimeSpan.FromDays(1) }),
            [JobStatus.Running] = await EnqueueAsync("s-2", "hang", tagged),
            [JobStatus.Retrying] = await EnqueueAsync("s-3", "throw", tagged),
            [JobStatus.Succeeded] = await EnqueueAsync("s-4", "work", tagged),
            [JobStatus.Failed] = await EnqueueAsync("s-5", "fail", tagged),
            [JobStatus.Cancelled] = await EnqueueAsync("s-6", "work", tagged with { Delay = TimeSpan.FromDays(1) }),
        };
        await jobs[JobStatus.Cancelled].CancelAsync(cancellationToken: Cancel);
        foreach (var (status, job) in jobs) await ReachesAsync(job, status);

        ListJobs[] requests =
            [new() { Prefix = "s-" }, new() { Tag = "six" }, new() { Name = "errand", Prefix = "s-", IsNewestFirst = true }];
        foreach (var request in requests)
        {
            Assert.Equal(jobs.Keys.ToDictionary(status => status, _ => 1L), await Jobs.CountByStatusAsync(request, Cancel));
            foreach (var (status, job) in jobs)
            {
                Assert.Equal(job.Id, Assert.Single((await Jobs.ListAsync(request with { Status = status }, Cancel)).Items).Id);
            }
        }
    }

    [Theory]
    [InlineData("jobs?order=newest", "p-4 p-3 p-2 p-1")]
    [InlineData("jobs?order=id", "p-2 p-4 p-1 p-3")]
    [InlineData("sagas?order=started-last", "p-0")]
    [InlineData("sagas?view=summary", "p-0")]
    public async Task Pages_of_jobs_and_of_sagas_do_not_mix(string list, string expected)
    {
        await Api.OkAsync("PUT sagas/rest/p-0", "{'input':{}}");
        foreach (var (name, id) in new[] { ("memo", "p-1"), ("errand", "p-2"), ("memo", "p-3"), ("errand", "p-4") })
        {
            await Api.OkAsync($"PUT jobs/{name}/{id}", "{'input':{},'delaySeconds':3600}");
        }

        List<string> ids = [];
        for (var cursor = ""; cursor is not null;)
        {
            var page = await Api.OkAsync($"GET {list}&limit=1{cursor}");
            ids.AddRange(page["items"]!.AsArray().Select(item => $"{item!["id"]}"));
            cursor = page["nextCursor"] is { } next ? $"&cursor={Uri.EscapeDataString($"{next}")}" : null;
        }

        Assert.Equal(expected, string.Join(' ', ids.Where(id => id.StartsWith("p-", StringComparison.Ordinal))));
        Assert.Equal(1, (int)(await Api.OkAsync("GET sagas/count?prefix=p-"))["count"]!);
    }

    [Fact]
    public async Task An_operator_without_the_right_to_read_retries_but_sees_and_changes_no_data()
    {
        using (ActorsContext.Set("tenant", "acme")) await EnqueueAsync("r-1", "fail", new() { Tags = ["acme"] });
        await ReachesAsync(Jobs.Get<Errand>("r-1"), JobStatus.Failed);
        var oncall = await Api.TokenAsync("oncall", "sagas:operate:errand/r-*");

        var whole = await Api.OkAsync("GET jobs/errand/r-1");
        Assert.Equal(("failed", "acme", "fail"), ($"{whole["status"]}", $"{whole["context"]!["tenant"]}", $"{whole["input"]!["plan"]}"));
        foreach (var path in (string[])["jobs/errand/r-1", "jobs?name=errand&prefix=r-"])
        {
            Assert.DoesNotMatch("acme|No way|plan", (await Api.OkAsync($"GET {path}", body: null, oncall)).ToJsonString());
        }

        Assert.Equal(403, (await Api.SendAsync("GET jobs?prefix=r-", body: null, oncall)).Status);
        Assert.Equal(403, (await Api.SendAsync("POST jobs/actions/retry?name=errand", body: null, oncall)).Status);
        Assert.Equal(403, (await Api.SendAsync("PUT jobs/errand/r-2", "{'input':{}}", oncall)).Status);
        Assert.Equal(403, (await Api.SendAsync("POST jobs/errand/r-1/actions/retry", "{'input':{}}", oncall)).Status);
        Assert.Equal(1, (int)(await Api.OkAsync("POST jobs/actions/retry?name=errand&prefix=r-", body: null, oncall))["retried"]!);
    }

    [Theory]
    [InlineData("PUT jobs/errand/b-1", "{'input':{},'context':{'tenant':'other'}}", 400, "context")]
    [InlineData("PUT jobs/errand/b-1", "{'input':{},'at':'2999-01-01T00:00:00Z'}", 400, "a year ahead")]
    [InlineData("POST jobs/errand/b-1/runs", "{'input':{},'delaySeconds':-1}", 400, "365 days")]
    [InlineData("POST jobs/rest/b-1/runs", "{'input':{}}", 404, "Unknown job 'rest'")]
    [InlineData("PUT jobs/errand/b-1", "{'input':{},'delaySeconds':1e300}", 400, "365 days")]
    [InlineData("PUT jobs/rest/b-1", "{'input':{}}", 404, "Unknown job 'rest'")]
    [InlineData("POST jobs/rest/p-0/actions/cancel", null, 404, "is a saga")]
    [InlineData("POST jobs/errand/b-1/actions/compensate", null, 404, "'retry' or 'cancel'")]
    [InlineData("GET jobs?status=stuck", null, 400, "'failed'")]
    public async Task Bad_input_is_refused_in_the_words_of_jobs(string request, string? body, int status, string detail)
    {
        await Api.OkAsync("PUT sagas/rest/p-0", "{'input':{}}");

        var reply = await Api.SendAsync(request, body);

        Assert.Equal(status, reply.Status);
        Assert.Contains(detail, $"{reply.Body!["detail"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_overview_reports_a_failed_job_as_a_job()
    {
        await ReachesAsync(await EnqueueAsync("o-1", "fail"), JobStatus.Failed);

        var overview = await Eventually.ReadAsync(
            () => Api.OkAsync("GET overview"), one => (int)one["jobs"]!["failed"]! > 0 && HasStuck(one), "it is shown");

        Assert.Equal(0, (int)overview["sagas"]!["stuck"]!);
        Assert.All(overview["sagaProblems"]!.AsArray(), problem => Assert.True((bool?)problem!["job"]));

        static bool HasStuck(JsonNode one) => one["sagaProblems"]!.AsArray().Any(problem => $"{problem!["status"]}" == "stuck");
    }

    [Fact]
    public async Task Jobs_that_a_rate_limit_holds_back_say_so_and_have_used_no_attempt()
    {
        var jobs = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Jobs.EnqueueAsync(new Memo(), cancellationToken: Cancel)));
        var last = await Jobs.EnqueueAsync(new Memo(), cancellationToken: Cancel);

        var request = new ListJobs { Name = "memo", Status = JobStatus.Scheduled, Code = SagaErrorCodes.HeldBack };
        var held = await Jobs.ListAsync(request, Cancel);

        Assert.Contains(held.Items, job => job.Id == last.Id);
        Assert.All(held.Items, job => Assert.Equal((0, null), (job.Attempts, job.NextAttemptAt)));
        await Task.WhenAll(jobs.Append(last).Select(job => job.CancelAsync(cancellationToken: Cancel)).Select(IgnoreEndedAsync));

        static async Task IgnoreEndedAsync(Task ending)
        {
            var refused = await Record.ExceptionAsync(() => ending);
            Assert.True(refused is null or ActorsException { Code: ActorsErrorCode.SagaNotCancellable });
        }
    }

    [Fact]
    public async Task A_key_is_kept_or_replaced_over_http()
    {
        const string Enqueue = "POST jobs/errand/k-1/runs";
        var first = await Api.OkAsync(Enqueue, "{'input':{'plan':'first'},'delaySeconds':3600}");
        var kept = await Api.OkAsync(Enqueue, "{'input':{'plan':'second'}}");
        var replaced = await Api.OkAsync(Enqueue, "{'input':{'plan':'third'},'delaySeconds':3600,'replace':true}");

        Assert.Equal(["true first", "false first", "false third"], new[] { first, kept, replaced }.Select(Summary));

        static string Summary(JsonNode reply) => $"{reply["created"]} {reply["job"]!["input"]!["plan"]}";
    }

    [Fact]
    [SecondTier]
    public async Task The_command_enqueues_under_a_key()
    {
        using var script = new Script();

        var output = await script.RunAsync(Api.Host.Http.BaseAddress!, $$"""
            export ACTORS_TOKEN={{GuardedNode.Owner}}
            actors job enqueue-key errand k-2 '{"plan":"first"}' --delay 2h
            actors job enqueue-key errand k-2 '{"plan":"second"}' --delay 3h --replace
            """);

        TestContext.Current.TestOutputHelper!.WriteLine(output);
        Assert.Matches("(?s)created +true.*first.*created +false.*second", output);
    }

    [Fact]
    [SecondTier]
    public async Task The_command_finds_and_repairs_failed_jobs()
    {
        foreach (var id in (string[])["c-1", "c-2", "c-3"]) await ReachesAsync(await EnqueueAsync(id, "fail"), JobStatus.Failed);
        await Eventually.HoldsAsync(async () => (int)(await Api.OkAsync("GET overview"))["jobs"]!["failed"]! >= 3);
        fixture.Repaired.Add("c-2");
        fixture.Repaired.Add("c-3");
        using var script = new Script();

        var output = await script.RunAsync(Api.Host.Http.BaseAddress!, $$"""
            export ACTORS_TOKEN={{GuardedNode.Owner}}
            actors doctor; echo "doctor: $?"
            actors job list --status failed --prefix c-
            actors job retry errand c-1 --input '{"plan":"work"}'
            actors job retry-all; echo "no filter: $?"
            actors job retry-all --name errand --prefix c-
            actors job enqueue errand c-4 '{}' --delay 2h --tags 'one two'
            actors job cancel errand c-4
            """);

        TestContext.Current.TestOutputHelper!.WriteLine(output);
        Assert.Matches("(?s)The job errand has failed.*actors job retry-all --name errand --code job-failed.*doctor: 1", output);
        Assert.Matches("(?s)errand +c-3 +failed.*no filter: 2.*Retried: 2. Not retried: 0.*status +scheduled.*status +cancelled", output);
        Assert.DoesNotMatch("(?i)saga|stuck|compensat", output);
        foreach (var id in (string[])["c-1", "c-2", "c-3"]) await ReachesAsync(Jobs.Get<Errand>(id), JobStatus.Succeeded);
    }

    private static Task ReachesAsync(JobHandle job, JobStatus status)
        => Eventually.HoldsAsync(async () => (await job.DescribeAsync(Cancel)).Status == status, $"{job.Id} is {status}");

    private Task<JobHandle> EnqueueAsync(string id, string plan, JobOptions? options = null)
        => Jobs.EnqueueAsync(new Errand(plan), (options ?? new()) with { Id = id }, Cancel);

    public sealed class Node : IAsyncLifetime
    {
        internal GuardedSagaNode Api { get; } = new();

        internal ConcurrentBag<string> Repaired { get; } = [];

        public async ValueTask InitializeAsync()
        {
            await Api.InitializeAsync(
                actors => actors
                    .AddJob<Worker, Errand>(job => job.Retry(2, TimeSpan.FromHours(1)))
                    .AddJob<Worker, Memo>(job => job.Retry(2, TimeSpan.FromHours(1)).RateLimit("memos", perSecond: 1)),
                silo => silo.Services.AddSingleton(this).AddActorsFilter<EmptyFilter>());
            await Api.OkAsync("PUT saga-definitions/rest/versions/1", "{'input':{},'steps':[{'name':'z','delaySeconds':3600}]}");
        }

        public ValueTask DisposeAsync() => Api.DisposeAsync();
    }

    internal sealed record Errand(string Plan = "work");

    internal sealed record Memo;

    internal sealed class Worker(Node node) : IJob<Errand>, IJob<Memo>
    {
        public Task RunAsync(Errand input, JobContext job, CancellationToken cancellationToken) => input.Plan switch
        {
            "hang" => Task.Delay(Timeout.Infinite, cancellationToken),
            "throw" => throw new IOException("Not now."),
            "fail" when !node.Repaired.Contains(job.Id) => throw new JobFailedException("No way."),
            _ => Task.CompletedTask,
        };

        public Task RunAsync(Memo input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
