using Actors.Jobs;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobDesk;

namespace Actors.Tests.Jobs;

/// <summary>An operator finds a job among many, and acts on many at once.</summary>
public sealed class ManyJobsTests(JobDesk desk) : IClassFixture<JobDesk>
{
    [Fact]
    public async Task A_list_has_the_start_of_each_input_without_its_secrets()
    {
        await desk.AddAsync(new Chore("order 4711", Password: "hunter2", Text: new string('x', 500)), JobStatus.Scheduled, Later("i-1"));

        var job = (await desk.Api.OkAsync("GET jobs?prefix=i-&order=newest"))["items"]![0]!;

        Assert.Matches("""^\{"plan":"order 4711","password":"\*\*\*","text":"x{50,120}…$""", $"{job["inputStart"]}");
        Assert.Null(job["input"]);
    }

    [Fact]
    public async Task The_start_of_an_input_has_no_part_of_a_long_secret()
    {
        await desk.AddAsync(new Chore(Password: new string('x', 500)), JobStatus.Scheduled, Later("h-1"));

        var job = (await desk.Api.OkAsync("GET jobs?prefix=h-"))["items"]![0]!;

        Assert.Equal("""{"plan":"work","password":"***","text":""}""", $"{job["inputStart"]}");
    }

    [Fact]
    public async Task A_cancellation_goes_page_by_page_through_the_jobs_of_its_filter_and_status()
    {
        foreach (var id in (string[])["a-1", "a-2", "a-3", "b-1"]) await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later(id));
        await desk.AddAsync(new Chore("fail"), JobStatus.Failed, new() { Id = "a-4" });
        const string Request = "POST jobs/actions/cancel?name=chore&prefix=a-&status=scheduled&limit=2";

        var first = await desk.Api.OkAsync(Request);
        var second = await desk.Api.OkAsync($"{Request}&cursor={Uri.EscapeDataString($"{first["nextCursor"]}")}");

        Assert.Equal((2, 1), ((int)first["cancelled"]!, (int)second["cancelled"]!));
        Assert.Equal("cancelled cancelled cancelled failed scheduled", await StatusesAsync("a-1", "a-2", "a-3", "a-4", "b-1"));
    }

    [Theory]
    [InlineData("cancel?name=chore", "Name the jobs' status")]
    [InlineData("cancel?name=chore&status=succeeded", "Name the jobs' status")]
    [InlineData("cancel?status=scheduled", "There is no filter")]
    [InlineData("cancel?status=scheduled&name=", "is empty")]
    [InlineData("cancel?status=scheduled&name=chore&prefix=", "is empty")]
    [InlineData("retry?name=chore&status=scheduled", "'failed' or 'retrying'")]
    public async Task A_request_that_could_change_too_many_jobs_changes_none(string action, string detail)
    {
        await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later("g-1"));

        var reply = await desk.Api.SendAsync($"POST jobs/actions/{action}");

        Assert.Equal(400, reply.Status);
        Assert.Contains(detail, $"{reply.Body!["detail"]}", StringComparison.Ordinal);
        Assert.Equal("scheduled", await StatusesAsync("g-1"));
    }

    [Fact]
    public async Task A_cancellation_needs_the_right_for_all_jobs_of_its_filter()
    {
        var oncall = await desk.Api.TokenAsync("oncall", "sagas:operate:chore/r-*");
        const string Request = "POST jobs/actions/cancel?status=scheduled&name=chore";

        Assert.Equal(403, (await desk.Api.SendAsync(Request, body: null, oncall)).Status);
        Assert.Equal(200, (await desk.Api.SendAsync($"{Request}&prefix=r-", body: null, oncall)).Status);
    }

    [Fact]
    public async Task Jobs_that_wait_for_their_next_attempt_are_run_now()
    {
        var job = await desk.AddAsync(new Chore("throw"), JobStatus.Retrying, new() { Id = "n-1" });
        var before = await job.DescribeAsync(Cancel);

        var reply = await desk.Api.OkAsync("POST jobs/actions/retry?prefix=n-&status=retrying");

        Assert.Equal(1, (int)reply["retried"]!);
        Assert.True((await job.DescribeAsync(Cancel)).Version > before.Version);
    }

    [Fact]
    [SecondTier]
    public async Task The_command_cancels_only_what_it_was_told_to()
    {
        foreach (var id in (string[])["c-1", "c-2"]) await desk.AddAsync(new Chore(), JobStatus.Scheduled, Later(id));
        await desk.AddAsync(new Chore("hang"), JobStatus.Running, new() { Id = "c-3" });

        var output = await desk.RunAsync("""
            actors job cancel-all --name chore >/dev/null 2>&1; echo "no status: $?"
            actors job cancel-all --status scheduled; echo "no filter: $?"
            actors job cancel-all --due false --prefix c- --dry-run
            actors job cancel-all --status scheduled --prefix c- --reason 'Wrong text.'
            actors job cancel-all --status running --all
            actors job list --prefix c-
            """);

        Assert.Matches(@"(?s)no status: 2.*no filter: 2.*match: 2\. None was cancelled.*Cancelled: 2\. Not.*Asked to stop: 1\.", output);
        await Eventually.HoldsAsync(async () => await StatusesAsync("c-1", "c-2", "c-3") == "cancelled cancelled cancelled");
    }

    private static JobOptions Later(string id) => new() { Id = id, Delay = TimeSpan.FromDays(7) };

    private async Task<string> StatusesAsync(params string[] ids)
    {
        var jobs = await Task.WhenAll(ids.Select(id => desk.Api.OkAsync($"GET jobs/chore/{id}")));
        return string.Join(' ', jobs.Select(job => job["status"]));
    }
}
