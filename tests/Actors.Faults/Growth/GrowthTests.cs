using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Actors.Faults.Growth;

/// <summary>Databases are added and drained under load, while silos and databases fail at every step of a move.</summary>
public sealed class GrowthTests
{
    private readonly Stopwatch _running = Stopwatch.StartNew();

    [Fact]
    [Seconds(280)]
    public async Task Nothing_is_violated_while_a_store_grows_to_three_databases_and_is_drained_to_two()
    {
        Requires.Linux();
        var seed = Number("ACTORS_GROWTH_SEED") ?? Random.Shared.Next();
        var schedule = GrowthNemesis.Schedule(new Random(seed), everyPair: Number("ACTORS_GROWTH_ALL") > 0);
        var histories = Directory.CreateTempSubdirectory("actors-growth-").FullName;
        Say($"ACTORS_GROWTH_SEED={seed}, {histories}");
        await using var cluster = new GrowthCluster();
        await cluster.StartAsync();
        await using var load = new GrowthLoad(cluster, histories, seed);
        await load.StartAsync();

        var early = await GrowthOperator.PlanAsync(cluster.Silos[1].Http, "add", cluster.Databases[1]);
        Assert.True(early.Status is HttpStatusCode.Conflict, $"A silo lacks the database, but 'add' answered {early}");
        await cluster.FinishRolloutAsync();

        var plans = new GrowthOperator(cluster, Say);
        var nemesis = new GrowthNemesis(cluster, plans, Say);
        foreach (var (step, fault) in schedule)
        {
            await load.WaitForServiceAsync();
            await nemesis.InjectAsync(step, fault);
        }

        await plans.FinishAsync();
        await cluster.WaitUntilWholeAsync();
        await load.WaitForServiceAsync();
        var verdicts = await load.CheckAsync(Say);
        verdicts.Add(("owners", await Ownership.CheckAsync(cluster.Databases, plans.Drained!)));
        foreach (var (name, verdict) in verdicts) TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {verdict}");
        Assert.True(verdicts.All(one => one.Verdict.Holds), string.Join('\n', verdicts.Where(one => !one.Verdict.Holds)));

        Directory.Delete(histories, recursive: true);
    }

    private static int? Number(string variable)
        => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private void Say(string line) => TestContext.Current.TestOutputHelper?.WriteLine($"{_running.Elapsed:mm\\:ss\\.f} {line}");
}
