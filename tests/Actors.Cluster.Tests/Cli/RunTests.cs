using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Cli;

/// <summary><c>actors lock run</c> and <c>actors role run</c> to scripts: streams, signals and exit codes.</summary>
[SecondTier]
public sealed class RunTests(CliServer server) : RunTestBase("bash"), IClassFixture<CliServer>
{
    [Fact]
    public async Task The_command_has_its_own_streams_variables_and_exit_code()
    {
        using var run = ActorsProcess.Start(
            server.Url, "lock", "run", "streams", "--", "sh", "-c", "read line; echo \"$line, $ACTORS_LOCK, $ACTORS_FENCING_TOKEN, $ACTORS_URL\"; echo oops >&2; exit 7");
        await run.Input.WriteLineAsync("from outside");
        Assert.Equal(7, await run.EndAsync());
        var token = (await server.GetAsync("/v1/locks/streams"))["lastToken"];
        Assert.Equal($"from outside, streams, {token}, {server.Url}\n", run.Output);
        Assert.Equal("oops\n", run.Errors);
        Assert.Equal("free", await server.StateAsync("streams"));
    }

    [Theory]
    [InlineData(127, "Cannot run '/no/such/program'", "--", "/no/such/program")]
    [InlineData(126, "Cannot run '/etc/passwd'", "--", "/etc/passwd")]
    [InlineData(125, "--grace must be at most a third of --ttl", "--ttl", "6s", "--grace", "3s", "--", "true")]
    [InlineData(125, "'soon' is not a time", "--wait", "soon", "--", "true")]
    [InlineData(125, "Put '--' before the command: actors lock run refused -- rm x", "rm", "x", "--ttl", "6s")]
    public async Task What_cannot_run_says_why(int code, string why, params string[] arguments)
    {
        var result = await ActorsProcess.RunAsync(server.Url, ["lock", "run", "refused", .. arguments]);
        Assert.Equal(code, result.Code);
        Assert.Contains(why, result.Errors, StringComparison.Ordinal);
        Assert.Equal("free", await server.StateAsync("refused"));
    }

    [Theory]
    [InlineData("0", "next holds the lock 'busy-0'")]
    [InlineData("1s", "The lock 'busy-1s' was not acquired within 1 s")]
    public async Task A_lock_that_is_not_free_in_time_is_told(string wait, string told)
    {
        var name = $"busy-{wait}";
        await server.AcquireAsync(name);
        var result = await ActorsProcess.RunAsync(server.Url, "lock", "run", "--wait", wait, name, "--", "echo", "never");
        Assert.Equal((124, ""), (result.Code, result.Output));
        Assert.Contains(told, result.Errors, StringComparison.Ordinal);
        Assert.Equal(0, (await server.GetAsync($"/v1/locks/{name}"))["waiting"]!.GetValue<int>());
    }

    [Fact]
    public async Task A_name_that_the_server_refuses_is_told_in_one_line()
    {
        var result = await ActorsProcess.RunAsync(server.Url, "lock", "run", "a/b", "--", "echo", "never");
        Assert.Equal((125, ""), (result.Code, result.Output));
        Assert.Single(result.Errors.TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData("INT", 2)]
    [InlineData("QUIT", 3)]
    [InlineData("TERM", 15)]
    [InlineData("HUP", 1)]
    [InlineData("USR1", 10)]
    public async Task Signals_reach_the_command(string signal, int number)
    {
        using var handles = ActorsProcess.Start(
            server.Url, "lock", "run", $"signal-{signal}", "--", "bash", "-c", $"trap 'echo got; exit 5' {signal}; echo up; while :; do sleep 0.05; done");
        using var dies = ActorsProcess.Start(server.Url, "lock", "run", $"deadly-{signal}", "--", "bash", "-c", "ulimit -c 0; echo up; exec sleep 100");
        await handles.PrintsAsync("up");
        await dies.PrintsAsync("up");
        handles.Signal(signal);
        dies.Signal(signal);
        Assert.Equal((5, "up\ngot\n"), (await handles.EndAsync(), handles.Output));
        Assert.Equal(128 + number, await dies.EndAsync());
        Assert.Equal(("free", "free"), (await server.StateAsync($"signal-{signal}"), await server.StateAsync($"deadly-{signal}")));
    }

    [Fact]
    public async Task A_signal_ends_the_wait_for_a_lock()
    {
        await server.AcquireAsync("interrupted");
        using var run = ActorsProcess.Start(server.Url, "lock", "run", "interrupted", "--", "echo", "never");
        await Eventually.HoldsAsync(async () => (await server.GetAsync("/v1/locks/interrupted"))["waiting"]!.GetValue<int>() == 1);
        await Eventually.HoldsAsync(() => run.Errors.Contains("next holds the lock 'interrupted'", StringComparison.Ordinal));
        run.Signal("TERM");
        Assert.Equal((143, ""), (await run.EndAsync(), run.Output));
        Assert.Equal(0, (await server.GetAsync("/v1/locks/interrupted"))["waiting"]!.GetValue<int>());
    }

    [Fact]
    public async Task The_next_candidate_runs_its_command_when_the_leader_ends()
    {
        string[] command = ["role", "run", "--ttl", "6s", "job", "--", "bash", "-c", "echo $ACTORS_ROLE $ACTORS_FENCING_TOKEN; exec sleep 100"];
        using var first = ActorsProcess.Start(server.Url, command);
        await first.PrintsAsync("job ");
        var term = (long)(await server.GetAsync("/v1/roles/job"))["term"]!;
        await first.PrintsAsync($"job {term}");
        using var second = ActorsProcess.Start(server.Url, command);
        await Eventually.HoldsAsync(
            () => Task.FromResult(second.Errors.Contains("leads the role 'job'. Waiting.", StringComparison.Ordinal)));
        first.Signal("TERM");
        Assert.Equal(143, await first.EndAsync());
        await second.PrintsAsync($"job {term + 1}");
        second.Signal("INT");
        Assert.Equal(130, await second.EndAsync());
        Assert.Null((await server.GetAsync("/v1/roles/job"))["leader"]);
    }
}
