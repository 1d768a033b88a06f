using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Model;

/// <summary>Runs the model for as long as one likes. It continues after a violation, and reports one history for each promise.</summary>
internal static class ModelCommand
{
    internal const string Argument = "model";

    internal static Task<int> RunAsync(string[] arguments)
    {
        var minutes = new Option<double>("--minutes") { Description = "How long to start histories. With 0, only the first one runs." };
        var seed = new Option<int?>("--seed") { Description = "The seed of the first history. [default: random]" };
        var postgres = new Option<bool>("--postgres") { Description = "Uses a PostgreSQL server of its own instead of memory." };
        var repeat = new Option<bool>("--repeat") { Description = "Runs the first history again and again, to meet a race in it." };
        var command = new RootCommand("Runs random histories over all features.") { minutes, seed, repeat, postgres };
        command.SetAction((parsed, _) => SearchAsync(
            TimeSpan.FromMinutes(parsed.GetValue(minutes)),
            parsed.GetValue(seed) ?? Random.Shared.Next(1_000_000_000),
            parsed.GetValue(repeat),
            parsed.GetValue(postgres)));
        return command.Parse(arguments).InvokeAsync();
    }

    private static async Task<int> SearchAsync(TimeSpan duration, int firstSeed, bool repeats, bool usesPostgres)
    {
        if (usesPostgres && ServerBinaries.FindPostgres() is null)
        {
            await Console.Error.WriteLineAsync(ServerBinaries.PostgresMissing);
            return 2;
        }

        HeapBallast.Add();
        SuiteHosts.Configure();
        await using var server = usesPostgres ? new SharedPostgres() : null;
        var model = new ProductModel(server);
        var broken = new ConcurrentDictionary<string, (int Seed, Violation Violation)>();
        var running = Stopwatch.StartNew();
        var seeds = Enumerable.InfiniteSequence(firstSeed, repeats ? 0 : 1).TakeWhile((_, index) => index == 0 || running.Elapsed < duration);
        var count = 0;
        Console.WriteLine($"The first seed is {firstSeed}.");
        if (duration == TimeSpan.Zero) Console.WriteLine(string.Join('\n', ProductModel.HistoryOf(firstSeed).AsEnumerable()));
        await Parallel.ForEachAsync(seeds, async (seed, _) =>
        {
            foreach (var violation in await model.RunAsync(ProductModel.HistoryOf(seed)))
            {
                if (broken.TryAdd(violation.Claim, (seed, violation))) Console.WriteLine($"Seed {seed}: {violation}");
            }

            Interlocked.Increment(ref count);
        });

        Console.WriteLine($"{count} histories have broken {broken.Count} promises in {running.Elapsed.TotalMinutes:0.0} minutes.");
        await Parallel.ForEachAsync(
            broken.Values, async (found, _) => Console.WriteLine($"\n{await model.ExplainAsync(found.Seed, found.Violation)}"));
        return broken.IsEmpty ? 0 : 1;
    }
}
