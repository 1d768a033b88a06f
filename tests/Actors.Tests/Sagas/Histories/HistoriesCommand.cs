using System.CommandLine;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Prints or judges histories, or compares this build with another one. The README says how to use it.</summary>
internal static class HistoriesCommand
{
    internal const string Argument = "histories";

    internal static Task<int> RunAsync(string[] arguments)
    {
        var seed = new Option<int>("--seed") { Description = "The seed of the first history." };
        var count = new Option<int>("--count") { Description = "The number of histories.", DefaultValueFactory = _ => 1 };
        var steps = new Option<int>("--steps") { Description = "Ends the disturbances early.", DefaultValueFactory = _ => int.MaxValue };
        var against = new Option<FileInfo>("--against") { Description = "The Actors.Tests.dll of the build to compare with." };
        var record = new Option<FileInfo>("--record") { Description = "Writes the other build's lines on which both agree to this file." };
        var judge = new Option<bool>("--judge") { Description = "Checks the effects of this build against the books of its targets." };
        var serve = new Option<bool>(OtherBuild.ServeOption) { Hidden = true };
        against.AcceptExistingOnly();

        var command = new RootCommand("Runs seeded histories of sagas.") { seed, count, steps, against, record, judge, serve };
        command.SetAction(async (parsed, _) =>
        {
            await using var host = await HistoryHost.StartAsync();
            var seeds = Enumerable.Range(parsed.GetValue(seed), parsed.GetValue(count));
            if (parsed.GetValue(against) is { } other) return Compare(host, other, seeds, parsed.GetValue(record));
            if (parsed.GetValue(judge)) return Judge(host, seeds);
            if (parsed.GetValue(serve)) return OtherBuild.Serve(host);

            foreach (var one in seeds) Console.Write(History.Run(host, one, parsed.GetValue(steps)));
            return 0;
        });
        return command.Parse(arguments).InvokeAsync();
    }

    private static int Judge(HistoryHost host, IEnumerable<int> seeds)
    {
        var findings = seeds.SelectMany(seed => History.Judge(host, seed).Select(finding => $"Seed {seed}: {finding}")).ToList();
        foreach (var finding in findings) Console.WriteLine(finding);
        Console.WriteLine($"{findings.Count} findings.");
        return findings.Count == 0 ? 0 : 1;
    }

    private static int Compare(HistoryHost host, FileInfo assembly, IEnumerable<int> seeds, FileInfo? recording)
    {
        using var other = new OtherBuild(assembly);
        using var recorded = recording is null ? TextWriter.Null : RecordedHistories.Create(recording.FullName);
        var comparison = new HistoryComparison(host, other);
        foreach (var seed in seeds) RecordedHistories.Write(recorded, comparison.Add(seed));

        Console.Write(comparison.Report());
        return comparison.HasOtherEffects ? 1 : 0;
    }
}
