using System.Globalization;
using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Cli;

/// <summary>The promise of <c>run</c>: nothing that the command has started is working when somebody else holds the lock.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(RunSafetyTests))]
public sealed class RunSafetyTests(CliServer server) : RunTestBase("bash", "setsid", "nice"), IDisposable, IClassFixture<CliServer>
{
    // Five processes that write down when they worked: a shell that ignores SIGTERM, its child, one in a session of its own, one that has lost
    // its parent besides, and one that starts another every moment.
    private const string Crew = """
        trap "" TERM
        work() { while :; do echo $EPOCHREALTIME $1 >> "$WORK"; sleep 0.02; done; }
        export -f work
        work child &
        setsid bash -c 'work session' &
        (setsid bash -c 'work orphan & sleep 0.1' &)
        hop() { echo $EPOCHREALTIME hop >> "$WORK"; sleep 0.02; hop & }
        hop &
        work shell
        """;

    private readonly string _work = Path.GetTempFileName();

    public void Dispose() => File.Delete(_work);

    [Fact]
    public async Task A_lock_that_cannot_be_renewed()
    {
        await using var wire = new TcpProxy(server.Url.Port);
        using var run = await StartAsync("unreachable", new Uri($"http://127.0.0.1:{wire.Port}"));
        wire.KeepRequests();
        await AssertNobodyWorksAfterAsync(server.AcquireAsync("unreachable"));
        Assert.Equal(123, await run.EndAsync());
        Assert.Contains("could not be renewed in time", run.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("launcher")]
    [InlineData("keeper")]
    public async Task One_of_the_guards_is_killed(string guard)
    {
        using var run = await StartAsync($"killed-{guard}", server.Url);
        ActorsProcess.SignalTo(guard == "launcher" ? run.Id : KeeperOf(run), "KILL");
        await AssertNobodyWorksAfterAsync(server.AcquireAsync($"killed-{guard}"));
        Assert.Equal(guard == "launcher" ? 137 : 123, await run.EndAsync());
    }

    [Fact]
    public async Task The_process_that_renews_is_frozen()
    {
        using var run = await StartAsync("frozen", server.Url);
        ActorsProcess.SignalTo(KeeperOf(run), "STOP");
        await AssertNobodyWorksAfterAsync(server.AcquireAsync("frozen"));
        Assert.Equal(123, await run.EndAsync());
    }

    /// <summary>As a machine that sleeps: the command may work for a moment when it wakes up, until its guards do.</summary>
    [Fact]
    public async Task Everything_is_frozen_until_somebody_else_has_the_lock()
    {
        using var run = await StartAsync("asleep", server.Url);
        var all = TreeOf(run.Id);
        all.ForEach(process => ActorsProcess.SignalTo(process, "STOP"));
        await server.AcquireAsync("asleep");
        await File.WriteAllTextAsync(_work, "", TestContext.Current.CancellationToken);
        var woken = DateTimeOffset.UtcNow;
        all.ForEach(process => ActorsProcess.SignalTo(process, "CONT"));
        Assert.Equal(123, await run.EndAsync());
        Assert.All(await WorkAsync(), time => Assert.True(time - woken < TimeSpan.FromSeconds(1), $"It worked {time - woken} after the end of the sleep."));
    }

    [Fact]
    public async Task The_shell_ends_before_what_it_has_started()
    {
        using var run = await StartAsync("wrapper", server.Url);
        ActorsProcess.SignalTo(TreeOf(KeeperOf(run))[1], "KILL");
        await AssertNobodyWorksAfterAsync(server.AcquireAsync("wrapper"));
        Assert.Equal(137, await run.EndAsync());
        Assert.Contains("Stopping what it left", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lock_whose_answer_was_lost_is_released()
    {
        await using var wire = new TcpProxy(server.Url.Port);
        wire.LoseAnswers();
        var result = await ActorsProcess.RunAsync(new Uri($"http://127.0.0.1:{wire.Port}"), "lock", "run", "--wait", "0", "lost-answer", "--", "echo", "never");
        Assert.Equal((125, ""), (result.Code, result.Output));
        var released = await server.GetAsync("/v1/locks/lost-answer/history");
        Assert.Equal(("free", 1), (await server.StateAsync("lost-answer"), released["items"]!.AsArray().Count));
    }

    [Fact]
    public async Task An_operator_breaks_the_lock()
    {
        using var run = await StartAsync("broken", server.Url);
        using var request = new HttpRequestMessage(HttpMethod.Delete, "/v1/locks/broken/holder") { Content = new StringContent("{\"reason\":\"test\"}") };
        request.Content.Headers.ContentType = new("application/json");
        request.Headers.Add("If-Match", $"\"{(await server.GetAsync("/v1/locks/broken"))["lastToken"]}\"");
        using var response = await server.Http.SendAsync(request, TestContext.Current.CancellationToken);
        response.EnsureSuccessStatusCode();
        Assert.Equal(123, await run.EndAsync());
        Assert.Contains("was lost", run.Errors, StringComparison.Ordinal);
    }

    private async Task<ActorsProcess> StartAsync(string name, Uri url)
    {
        // The guards can only keep a deadline if they get a processor. From 10 s on, a TTL gives them their whole margin.
        string[] priority = Environment.IsPrivilegedProcess ? ["nice", "-n", "-15"] : [];
        string[] command = ["dotnet", ActorsProcess.Program, "lock", "run", "--ttl", "10s", "--grace", "1s", name, "--", "bash", "-c", Crew];
        var run = ActorsProcess.Start("env", [$"WORK={_work}", .. priority, .. command], url);
        foreach (var worker in new[] { "child", "session", "orphan", "hop", "shell" })
        {
            await Eventually.HoldsAsync(async () => (await File.ReadAllTextAsync(_work)).Contains(worker, StringComparison.Ordinal));
        }

        return run;
    }

    private async Task AssertNobodyWorksAfterAsync(Task<DateTimeOffset> acquired)
    {
        var next = await acquired;
        await Task.Delay(TimeSpan.FromMilliseconds(300), TestContext.Current.CancellationToken);
        var last = (await WorkAsync()).Max();
        Assert.True(last < next, $"It worked until {last:O}. Somebody else has had the lock since {next:O}.");
    }

    private async Task<List<DateTimeOffset>> WorkAsync() =>
    [
        .. from line in await File.ReadAllLinesAsync(_work, TestContext.Current.CancellationToken)
           select DateTimeOffset.UnixEpoch.AddSeconds(double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture)),
    ];

    private static int KeeperOf(ActorsProcess run) => TreeOf(run.Id)[1];

    /// <summary>A process and its descendants, parents first.</summary>
    private static List<int> TreeOf(int root)
    {
        var all = Directory.GetDirectories("/proc").Where(path => int.TryParse(Path.GetFileName(path), out _)).Select(Parent).ToLookup(pair => pair.Parent, pair => pair.Id);
        var tree = new List<int> { root };
        for (var i = 0; i < tree.Count; i++) tree.AddRange(all[tree[i]]);
        return tree;

        static (int Id, int Parent) Parent(string path)
        {
            try
            {
                var stat = File.ReadAllText($"{path}/stat");
                return (int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture), int.Parse(stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[1], CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                return (0, -1);
            }
        }
    }
}
