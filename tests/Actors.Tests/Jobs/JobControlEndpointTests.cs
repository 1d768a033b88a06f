using Actors.Feed;
using Actors.Jobs;
using Actors.Tests.Cli;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobOperatorTests;

namespace Actors.Tests.Jobs;

/// <summary>Pauses and failed attempts, as operators see them.</summary>
public sealed class JobControlEndpointTests(Node fixture) : IClassFixture<Node>
{
    private GuardedSagaNode Api => fixture.Api;

    private JobClient Jobs => Api.Host.Client.Jobs;

    [Fact]
    public async Task A_pause_needs_the_right_for_the_whole_class_and_is_audited_once()
    {
        var partial = await Api.TokenAsync("partial", "sagas:operate:memo/a-*");
        var oncall = await Api.TokenAsync("oncall", "sagas:operate:memo/*");
        Assert.Equal(403, (await Api.SendAsync("POST job-classes/memo/actions/pause", body: null, partial)).Status);

        await Task.WhenAll(PauseAsync(), PauseAsync());
        var pause = Assert.Single(await Jobs.Pauses.ListAsync(Cancel));
        await Api.OkAsync("POST job-classes/memo/actions/resume", body: null, oncall);

        Assert.Equal(("memo", "Outage"), (pause.Name, pause.Reason));
        Assert.Contains("oncall", pause.By, StringComparison.Ordinal);
        Assert.Empty(await Jobs.Pauses.ListAsync(Cancel));
        var audit = Api.Host.Client.Events.FollowAsync("", "job-class", "memo", AuditEvents.All, cancellationToken: Cancel);
        var events = await audit.Take(2).ToListAsync(Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal([("job-class-paused", pause.By), ("job-class-resumed", pause.By)], events.Select(one => (one.Type, one.By)));

        Task PauseAsync() => Api.OkAsync("POST job-classes/memo/actions/pause", "{'reason':'Outage'}", oncall);
    }

    [Theory]
    [InlineData("memmo/actions/pause", 0, 404, "Unknown job 'memmo'. The jobs of this silo are: errand, memo.")]
    [InlineData("memmo/actions/resume", 0, 404, "Unknown job 'memmo'")]
    [InlineData("rest/actions/pause", 0, 404, "Unknown job 'rest'")]
    [InlineData("Memo/actions/pause", 0, 400, "job name")]
    [InlineData("memo/actions/stop", 0, 404, "'pause' or 'resume'")]
    [InlineData("memo/actions/pause", 501, 400, "at most 500")]
    public async Task A_wrong_pause_is_refused(string path, int reasonLength, int status, string detail)
    {
        var reply = await Api.SendAsync($"POST job-classes/{path}", $"{{'reason':'{new string('x', reasonLength)}'}}");

        Assert.Equal(status, reply.Status);
        Assert.Contains(detail, $"{reply.Body!["detail"]}", StringComparison.Ordinal);
        Assert.Empty(await Jobs.Pauses.ListAsync(Cancel));
    }

    [Fact]
    public async Task Only_the_body_of_one_job_has_its_attempts_and_only_readers_get_their_texts()
    {
        await RetryingAsync("a-1");
        var oncall = await Api.TokenAsync("seer", "sagas:operate:errand/*");

        var job = await Api.OkAsync("GET jobs/errand/a-1");
        var hidden = await Api.OkAsync("GET jobs/errand/a-1", body: null, oncall);
        var listed = await Api.OkAsync("GET jobs?name=errand&prefix=a-1");

        var attempt = Assert.Single(job["failedAttempts"]!.AsArray())!;
        Assert.Equal((1, "call-failed", "IOException: Not now."), ((int)attempt["number"]!, $"{attempt["code"]}", $"{attempt["detail"]}"));
        Assert.Matches("(?s)^System.IO.IOException: Not now.*Worker.RunAsync", $"{job["stackTrace"]}");
        Assert.DoesNotMatch(@"at Actors\.(?!Tests\.)", $"{job["stackTrace"]}");
        Assert.Equal("call-failed", $"{hidden["failedAttempts"]![0]!["code"]}");
        Assert.DoesNotMatch("Not now|stackTrace", hidden.ToJsonString());
        Assert.DoesNotMatch("failedAttempts|stackTrace", listed.ToJsonString());
    }

    [Fact]
    [SecondTier]
    public async Task The_command_pauses_a_class_and_shows_the_attempts_of_a_job()
    {
        await RetryingAsync("c-1");
        using var script = new Script();

        var output = await script.RunAsync(Api.Host.Http.BaseAddress!, $$"""
            export ACTORS_TOKEN={{GuardedNode.Owner}}
            actors job pause errand --reason 'The mail server moves.'
            actors job get errand c-1
            actors doctor
            actors job resume errand
            actors job pause erand; echo "misspelt: $?"
            """);

        TestContext.Current.TestOutputHelper!.WriteLine(output);
        Assert.Matches("(?s)class is paused.*failed attempts.*1 .*call-failed.*stack trace\nSystem.IO.*Not now.\n +at ", output);
        Assert.Matches("The jobs errand are paused.*The mail server moves.*actors job resume errand", output);
        Assert.Matches("(?s)Unknown job 'erand'.*misspelt: [1-9]", output);
    }

    private async Task RetryingAsync(string id)
        => await JobHost.UntilAsync(await Jobs.EnqueueAsync(new Errand("throw"), new() { Id = id }, Cancel), job => job.Attempts == 1);
}
