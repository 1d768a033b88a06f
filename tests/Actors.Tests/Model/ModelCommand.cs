using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics;
using Actors.Tests.Model.Claims;
using Actors.Tests.Model.Payments;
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
        var world = new Option<string?>("--world") { Description = "Runs only the histories of one world. [default: all]" };
        world.AcceptOnlyFromAmong(ProductModel.WorldName, PaymentModel.WorldName, ClaimModel.WorldName);
        var command = new RootCommand("Runs random histories over all features.") { minutes, seed, repeat, postgres, world };
        command.SetAction((parsed, _) => SearchAsync(
            TimeSpan.FromMinutes(parsed.GetValue(minutes)),
            parsed.GetValue(seed) ?? Random.Shared.Next(1_000_000_000),
            parsed.GetValue(repeat),
            parsed.GetValue(postgres),
            parsed.GetValue(world)));
        return command.Parse(arguments).InvokeAsync();
    }

    private static async Task<int> SearchAsync(TimeSpan duration, int firstSeed, bool repeats, bool usesPostgres, string? world)
    {
        if (usesPostgres && ServerBinaries.FindPostgres() is null)
        {
            await Console.Error.WriteLineAsync(ServerBinaries.PostgresMissing);
            return 2;
        }

        HeapBallast.Add();
        SuiteHosts.Configure();
        await using var server = usesPostgres ? new SharedPostgres() : null;
        HistoryModel[] all = [new ProductModel(server), new PaymentModel(), new ClaimModel()];
        var models = Array.FindAll(all, model => world is null || model.Name == world);
        var broken = new ConcurrentDictionary<string, (HistoryModel Model, int Seed, Violation Violation)>();
        var running = Stopwatch.StartNew();
        var seeds = Enumerable.InfiniteSequence(firstSeed, repeats ? 0 : 1).TakeWhile((_, index) => index == 0 || running.Elapsed < duration);
        var count = 0;
        Console.WriteLine($"The first seed is {firstSeed}.");
        if (duration == TimeSpan.Zero) Console.WriteLine(string.Join('\n', models.SelectMany(model => model.HistoryOf(firstSeed))));
        await Parallel.ForEachAsync(seeds.SelectMany(seed => models.Select(model => (model, seed))), async (run, _) =>
        {
            var (model, seed) = run;
            foreach (var violation in await model.RunAsync(model.HistoryOf(seed)))
            {
                var isNew = broken.TryAdd(violation.Claim, (model, seed, violation));
                if (isNew) Console.WriteLine($"Seed {seed} of {model.Name}: {violation}");
            }

            Interlocked.Increment(ref count);
        });

        Console.WriteLine($"{count} histories have broken {broken.Count} promises in {running.Elapsed.TotalMinutes:0.0} minutes.");
        await Parallel.ForEachAsync(
            broken.Values, async (found, _) => Console.WriteLine($"\n{await found.Model.ExplainAsync(found.Seed, found.Violation)}"));
        return broken.IsEmpty ? 0 : 1;
    }
}
