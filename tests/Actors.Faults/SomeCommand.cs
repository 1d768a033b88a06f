using System.CommandLine;
using System.Reflection;

namespace Actors.Faults;

/// <summary>Runs the fault tests marked [AlwaysRun], and a random choice of the others that takes about a given time.</summary>
internal static class SomeCommand
{
    internal const string Name = "some";

    /// <param name="args">What follows the command's name.</param>
    /// <param name="runTests">Runs tests with the options of the test platform.</param>
    internal static async Task<int> RunAsync(string[] args, Func<string[], Task<int>> runTests)
    {
        var seed = new Option<int?>("--seed") { Description = "Repeats the choice of an earlier run. Default: drawn, and printed." };
        var minutes = new Option<double>("--minutes") { Description = "About how long the random choice takes.", DefaultValueFactory = _ => 3 };
        var command = new RootCommand("Runs a random choice of the fault tests.") { Options = { seed, minutes } };
        command.SetAction(async parsed =>
        {
            var drawn = parsed.GetValue(seed) ?? Random.Shared.Next();
            var tests = Choose(drawn, TimeSpan.FromMinutes(parsed.GetValue(minutes)));
            Console.WriteLine($"{tests.Count} of {All().Length} fault tests, chosen by --seed {drawn} --minutes {parsed.GetValue(minutes)}:");
            foreach (var test in tests) Console.WriteLine($"  {test.Name}");
            return await runTests([.. tests.SelectMany(test => new[] { "--filter-method", $"{test.DeclaringType}.{test.Name}" })]);
        });
        return await command.Parse(args).InvokeAsync();
    }

    /// <summary>The first test is always taken, so that a seed can reach every test however short the time is.</summary>
    private static List<MethodInfo> Choose(int seed, TimeSpan time)
    {
        var tests = All().Where(test => !IsAlwaysRun(test)).ToArray();
        new Random(seed).Shuffle(tests);
        var chosen = new List<MethodInfo>();
        foreach (var test in tests)
        {
            var cost = TimeSpan.FromSeconds(test.GetCustomAttribute<SecondsAttribute>()?.Value ?? throw new InvalidOperationException($"{test.Name} lacks [Seconds]."));
            if (chosen.Count > 0 && cost > time) continue;
            chosen.Add(test);
            time -= cost;
        }

        return [.. All().Where(IsAlwaysRun), .. chosen];
    }

    private static bool IsAlwaysRun(MethodInfo test) => test.IsDefined(typeof(AlwaysRunAttribute));

    private static MethodInfo[] All() =>
    [
        .. typeof(SomeCommand).Assembly.GetTypes().SelectMany(type => type.GetMethods()).Where(method => method.GetCustomAttribute<FactAttribute>() is { Explicit: false })
            .OrderBy(method => $"{method.DeclaringType}.{method.Name}", StringComparer.Ordinal),
    ];
}
