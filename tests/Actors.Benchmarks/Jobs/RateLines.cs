using System.Globalization;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Jobs;

/// <summary>The rate of jobs with many callers, and the time from enqueuing to the method with one.</summary>
internal static class RateLines
{
    private const int Many = 64;
    private const int Rounds = 5;
    private const int WarmUpsMax = 40;
    private const int SettledCompilations = 40;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    // A job's caller does not wait for what follows the method, such as the write of its end. That work belongs to the same turn.
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(2.5);

    /// <summary>The ratios divide the first application's figure by that of the row.</summary>
    internal static async Task CompareAsync(IReadOnlyList<JobApp> apps, TimeSpan length, CancellationToken cancellationToken)
    {
        foreach (var app in apps)
        {
            await app.TimeStartAsync(cancellationToken);
            await WarmUpAsync(app, cancellationToken);
        }

        Console.WriteLine(
            "| jobs | callers | per second | ratio | p50, ms | ratio | CPU, µs: application | PostgreSQL | allocated, bytes |");
        Console.WriteLine("|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        await CompareAsync(apps, Many, length, cancellationToken);
        await CompareAsync(apps, callers: 1, length, cancellationToken);
        foreach (var app in apps) await app.StopAsync(cancellationToken);
    }

    private static async Task WarmUpAsync(JobApp app, CancellationToken cancellationToken)
    {
        for (var round = 0; round < WarmUpsMax; round++)
        {
            if ((await app.LoadAsync(Many, WarmUp, cancellationToken)).Compilations < SettledCompilations) break;
        }

        await Task.Delay(Aftermath, cancellationToken);
    }

    private static async Task CompareAsync(IReadOnlyList<JobApp> apps, int callers, TimeSpan length, CancellationToken cancellationToken)
    {
        var rounds = apps.ToDictionary(app => app, _ => new List<JobRound>());
        var costs = apps.ToDictionary(app => app, _ => new List<AppCost>());
        foreach (var app in Turns.Of(apps, Rounds))
        {
            costs[app].Add(await app.MeterAsync(async () =>
            {
                rounds[app].Add(await app.LoadAsync(callers, length, cancellationToken));
                await Task.Delay(Aftermath, cancellationToken);
            }));
        }

        foreach (var app in apps)
        {
            var jobs = rounds[app].Sum(round => round.Jobs);
            var microsecondsEach = 1e6 / jobs;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"| {app.Name} | {callers} | {Median(app, Rate):N0} | {Ratio(app, Rate):0.00}x "
                    + $"| {Median(app, Time):0.00} | {Ratio(app, Time):0.00}x "
                    + $"| {costs[app].Sum(cost => cost.App) * microsecondsEach:N0} "
                    + $"| {costs[app].Sum(cost => cost.Database) * microsecondsEach:N0} "
                    + $"| {costs[app].Sum(cost => cost.AllocatedBytes) / jobs:N0} |"));
        }

        double Median(JobApp app, Func<JobRound, double> figure) => Side.Median([.. rounds[app].Select(figure)]);

        double Ratio(JobApp app, Func<JobRound, double> figure) => Turns.Ratio(rounds[apps[0]], rounds[app], figure);

        static double Rate(JobRound round) => round.Rate;

        static double Time(JobRound round) => round.P50.TotalMilliseconds;
    }
}
