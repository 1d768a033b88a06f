using System.Diagnostics;
using System.Text.RegularExpressions;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Silos;

/// <summary>Runs the commands of docs/sagas-in-json.md while a process is killed.</summary>
[SecondTier]
public sealed partial class SagaGuideTests
{
    private static readonly string Docs = Path.Combine(Repository.Root, "docs");

    public SagaGuideTests() => Requires.Posix("bash", "curl", "node");

    [Fact]
    public async Task It_works_on_one_node_that_is_killed_and_restarted()
    {
        await using var node = await NodeProcess.StartSiloAsync(new Dictionary<string, string> { ["Actors:Outbound:Allow:0"] = "127.0.0.1" }, Cancel);
        ShopNode? restarted = null;
        try
        {
            await FollowAsync([.. Enumerable.Repeat(node.Http, 7)], async () =>
            {
                node.Kill();
                restarted = await ShopNode.StartAsync(node.Settings);
            });
        }
        finally
        {
            if (restarted is not null) await restarted.DisposeAsync();
        }
    }

    [Fact]
    public async Task It_works_on_three_silos_of_which_one_is_killed()
    {
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
            ["Actors:Clustering:Provider"] = "Postgres",
            ["Actors:Http:DrainSeconds"] = "0",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
        };
        await using var first = await NodeProcess.StartSiloAsync(settings, Cancel);
        await using var second = await ShopNode.StartAsync(settings);
        await using var third = await ShopNode.StartAsync(settings);
        HttpClient[] nodes = [first.Http, second.Http, first.Http, third.Http, second.Http, second.Http, third.Http];
        await FollowAsync(nodes, () => Task.Run(first.Kill));
    }

    /// <param name="nodes">The node that each block of commands calls.</param>
    /// <param name="disturb">What happens before the approval.</param>
    private static async Task FollowAsync(HttpClient[] nodes, Func<Task> disturb)
    {
        await using var services = new Services();
        await services.StartAsync(Cancel);
        var page = await File.ReadAllTextAsync(Path.Combine(Docs, "sagas-in-json.md"), Cancel);
        var blocks = Blocks().Matches(page).Skip(1).Select(block => block.Groups[1].Value).ToList();
        Assert.Equal(nodes.Length, blocks.Count);
        Assert.Contains("\"hash\"", await RunAsync(0), StringComparison.Ordinal);
        Assert.Contains("\"status\":\"completed\"", await RunAsync(1), StringComparison.Ordinal);
        await RunAsync(2);
        await disturb();
        var end = await RunAsync(3);
        Assert.Matches("\"status\":\"compensated\".*\"code\":\"no-rooms\"", end);
        Assert.EndsWith("""[{"passenger":"Ada","number":"F-1"}]""", end, StringComparison.Ordinal);
        Assert.Matches("\"status\":\"completed\".*\"flights\":\\[.*F-.*F-", await RunAsync(4));
        Assert.Matches("\"status\":\"compensated\".*\"code\":\"rejected\".*We are full", await RunAsync(5));
        Assert.Empty(await RunAsync(6));

        async Task<string> RunAsync(int block)
        {
            // A caller repeats a request after a 503, which a dead silo can cause.
            var script = blocks[block].Replace("curl ", "curl --retry 5 ", StringComparison.Ordinal)
                .Replace("localhost:7400", nodes[block].BaseAddress!.Authority, StringComparison.Ordinal)
                .Replace(":7501", $":{services.Port}", StringComparison.Ordinal).Replace(":7502", $":{services.HotelPort}", StringComparison.Ordinal);
            using var shell = Process.Start(new ProcessStartInfo("bash", ["-ec", script]) { RedirectStandardOutput = true })!;
            return await shell.StandardOutput.ReadToEndAsync(Cancel);
        }
    }

    [GeneratedRegex("```sh\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Blocks();

    private sealed class Services() : ServerProcess("services")
    {
        internal int HotelPort { get; } = LoopbackPorts.Next();

        protected override IReadOnlyList<string> Command()
            => ["node", Path.Combine(Docs, "samples", "services.mjs"), $"{Port}", $"{HotelPort}"];

        protected override Task<bool> AnswersAsync(CancellationToken cancellationToken) => Task.FromResult(Output.Contains($":{HotelPort}", StringComparison.Ordinal));
    }
}
