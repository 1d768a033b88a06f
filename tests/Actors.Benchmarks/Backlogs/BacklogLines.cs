using System.Globalization;
using Actors.Benchmarks.Jobs;
using Actors.Tests.Support;

namespace Actors.Benchmarks.Backlogs;

/// <summary>What a backlog costs while it waits, how fast it drains, and what that costs callers. The README has the method.</summary>
internal sealed class BacklogLines(BenchOptions options, CancellationToken cancellationToken)
{
    private const int Callers = 64;
    private const double Megabyte = 1e6;

    // More than any side runs or fetches at once, so that the next job has to wait.
    private const int JobsAhead = 300;

    private double? _firstDrainRate;

    internal async Task RunAsync()
    {
        Print($"A backlog of {options.Backlog.Size:N0}, measured for {options.Length.TotalSeconds} s");
        if (options.BacklogWaiting)
        {
            Print($"| waiting | behind | more heap, MB | row writes/s | without | WAL, kB/s | without | CPU, % | without | jobs/s |");
            Print($"|---|---|---:|---:|---:|---:|---:|---:|---:|---:|");
            await RunRowsAsync(BacklogOptions.Limits.Intersect(options.Backlog.Cases), WaitAsync);
        }

        if (options.BacklogDrain)
        {
            Print(
                $"| draining | fresh jobs/s | overdue jobs/s | of fresh | ratio | CPU, µs: application | PostgreSQL | live heap, MB ",
                $"| allocated, bytes |");
            Print($"|---|---:|---:|---:|---:|---:|---:|---:|---:|");
            await RunRowsAsync(["overdue"], DrainAsync);
        }

        if (options.BacklogCallers)
        {
            Print($"| a caller | beside overdue | p50, ms | without | p99, ms | without | drained/s | more live heap, MB |");
            Print($"|---|---|---:|---:|---:|---:|---:|---:|");
            await RunRowsAsync(BacklogOptions.DueWork.Intersect(options.Backlog.Cases), CallAsync);
        }
    }

    private static bool Has(string library, string backlogCase) => backlogCase switch
    {
        "overdue" => library is not JobApp.WithOutbox,
        "concurrency" => library is not (JobApp.OnSqlite or JobApp.WithOutbox),
        "hold" => library is "Actors" or "Quartz",
        _ => library is "Actors",
    };

    private static void Print(params FormattableString[] parts)
    {
        foreach (var part in parts) Console.Write(part.ToString(CultureInfo.InvariantCulture));
        Console.WriteLine();
    }

    private async Task RunRowsAsync(IEnumerable<string> cases, Func<BacklogSide, string, Task> measure)
    {
        foreach (var backlogCase in cases)
        {
            var libraries = options.JobSides.Where(library => Has(library, backlogCase));
            foreach (var app in libraries.Select(JobApp.With).Concat(options.Against.Select(JobApp.In)))
            {
                var server = await PostgresServer.TryStartAsync(cancellationToken)
                    ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
                await using var side = new BacklogSide(app, server, options);
                await side.StartAsync(backlogCase, cancellationToken);
                await measure(side, backlogCase);
            }
        }
    }

    private async Task WaitAsync(BacklogSide side, string limit)
    {
        await Parallel.ForAsync(0, JobsAhead, cancellationToken, async (_, token) => await side.App.StoreAsync(TimeSpan.Zero, token));
        var without = await side.WatchAsync(cancellationToken);
        await side.RestartWithBacklogAsync(TimeSpan.Zero, cancellationToken);
        var with = await side.WatchAsync(cancellationToken);
        if (with.Arrivals == 0) Print($"No job of {side.App.Name} has begun since its restart. Use a longer --warm-up.");
        Print(
            $"| {side.App.Name} | {limit} | {(with.HeapBytes - without.HeapBytes) / Megabyte:0.0} ",
            $"| {with.RowWrites:N1} | {without.RowWrites:N1} | {with.LogBytes / 1000:N1} | {without.LogBytes / 1000:N1} ",
            $"| {Load(with):0.0} | {Load(without):0.0} | {with.Rate:N1} |");

        static double Load(BacklogWindow window) => 100 * (window.AppCores + window.DatabaseCores);
    }

    private async Task DrainAsync(BacklogSide side, string backlogCase)
    {
        var fresh = await side.MeasureAsync(length => side.App.LoadAsync(Callers, length, cancellationToken), cancellationToken);
        await side.RestartWithBacklogAsync(BacklogSide.Delay, cancellationToken);
        var overdue = await side.WatchAsync(cancellationToken);
        WarnIfDrained(side, overdue);
        _firstDrainRate ??= overdue.Rate;
        Print(
            $"| {side.App.Name} | {fresh.Rate:N0} | {overdue.Rate:N0} | {overdue.Rate / fresh.Rate:0.00}x ",
            $"| {_firstDrainRate / overdue.Rate:0.00}x | {1e6 * overdue.AppCores / overdue.Rate:N0} ",
            $"| {1e6 * overdue.DatabaseCores / overdue.Rate:N0} | {overdue.HeapBytes / Megabyte:N0} ",
            $"| {overdue.AllocatedBytes / overdue.Rate:N0} |");
    }

    private async Task CallAsync(BacklogSide side, string work)
    {
        var (quiet, without) = await MeasureCallerAsync(side);
        await side.RestartWithBacklogAsync(BacklogSide.Delay, cancellationToken);
        var (busy, with) = await MeasureCallerAsync(side);
        WarnIfDrained(side, with);
        Print(
            $"| {side.App.Name} | {work} | {busy.P50.TotalMilliseconds:0.00} | {quiet.P50.TotalMilliseconds:0.00} ",
            $"| {busy.P99.TotalMilliseconds:0.00} | {quiet.P99.TotalMilliseconds:0.00} ",
            $"| {with.Rate:N0} | {(with.HeapBytes - without.HeapBytes) / Megabyte:N0} |");
    }

    private async Task<(JobRound Calls, BacklogWindow Window)> MeasureCallerAsync(BacklogSide side)
    {
        List<JobRound> rounds = [];
        var window = await side.MeasureAsync(
            async length => rounds.Add(await side.App.LoadAsync(callers: 1, length, cancellationToken)), cancellationToken);
        return (rounds[^1], window);
    }

    private void WarnIfDrained(BacklogSide side, BacklogWindow window)
    {
        if (window.Arrivals < options.Backlog.Size) return;
        Print($"The next row is invalid: {side.App.Name} drained its backlog before the window ended. Use a larger --backlog.");
    }
}
