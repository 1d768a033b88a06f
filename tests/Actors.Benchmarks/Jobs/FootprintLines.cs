using System.Diagnostics;
using System.Globalization;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Jobs;

/// <summary>What a library costs an application that has little to do: the time of its start, and idle minutes.</summary>
internal static class FootprintLines
{
    private const int Starts = 7;
    private const double Mebibyte = 1024 * 1024;

    // .NET compiles a method again after 30 calls, and then once more. So work that runs every 2 s is final after two minutes.
    private const int IdleMinutes = 4;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>The ratios divide the first application's figure by that of the row.</summary>
    internal static async Task CompareStartsAsync(IReadOnlyList<JobApp> apps, CancellationToken cancellationToken)
    {
        var starts = apps.ToDictionary(app => app, _ => new List<AppStart>());
        foreach (var app in Turns.Of(apps, Starts))
        {
            starts[app].Add(await app.TimeStartAsync(cancellationToken));
            await app.StopAsync(cancellationToken);
        }

        Console.WriteLine("| start | ready, s | first job, s | ratio of the first job |");
        Console.WriteLine("|---|---:|---:|---:|");
        foreach (var app in apps)
        {
            var ready = Side.Median([.. starts[app].Select(start => start.Ready)]);
            var job = Side.Median([.. starts[app].Select(start => start.FirstJob)]);
            var ratio = Turns.Ratio(starts[apps[0]], starts[app], start => start.FirstJob);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {app.Name} | {ready:0.00} | {job:0.00} | {ratio:0.00}x |"));
        }
    }

    /// <summary>The applications are idle at the same time, so the machine's drift meets all alike.</summary>
    internal static async Task CompareIdleAsync(IReadOnlyList<JobApp> apps, CancellationToken cancellationToken)
    {
        foreach (var app in apps) await app.TimeStartAsync(cancellationToken);
        Console.WriteLine("| idle | minute | application, % of a core | PostgreSQL | ratio | of their sum | resident, MiB |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|");
        for (var minute = 1; minute <= IdleMinutes; minute++)
        {
            var costs = await Task.WhenAll(apps.Select(app => app.MeterAsync(() => Task.Delay(Minute, cancellationToken))));
            foreach (var (app, cost) in apps.Zip(costs)) Console.WriteLine($"| {app.Name} | {minute} | {Describe(app, cost, costs[0])}");
        }

        foreach (var app in apps) await app.StopAsync(cancellationToken);
    }

    private static string Describe(JobApp app, AppCost cost, AppCost first)
    {
        using var process = Process.GetProcessById(app.ProcessId);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Share(cost.App):0.0} | {Share(cost.Database):0.0} | {first.App / cost.App:0.00}x "
                + $"| {(first.App + first.Database) / (cost.App + cost.Database):0.00}x | {process.WorkingSet64 / Mebibyte:0} |");

        static double Share(double seconds) => 100 * seconds / Minute.TotalSeconds;
    }
}
