using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>
/// Adds threads while all of the pool's are blocked. .NET adds only one or two a second, so the other silos would declare this one dead
/// first. One database that hangs is enough for that: its driver blocks a thread for each command that times out.
/// </summary>
internal sealed partial class StarvationGuard(ISiloStatusOracle silos, ILogger<StarvationGuard> logger) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    /// <summary>A start can stall the pool for a moment, which is worth no warning.</summary>
    private static readonly int WarnedMinimum = Environment.ProcessorCount + (2 * StarvationRule.StepMin);

    /// <summary>The silos of one process share the pool, so only one of them guards it.</summary>
    private static StarvationGuard? _active;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => Task.Factory.StartNew(() => Run(stoppingToken), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static PoolSample Sample()
    {
        ThreadPool.GetMinThreads(out var minimum, out _);
        return new PoolSample(ThreadPool.CompletedWorkItemCount, ThreadPool.PendingWorkItemCount, ThreadPool.ThreadCount, minimum);
    }

    /// <summary>Returns false if the application has fixed the minimum in its runtime settings.</summary>
    private static bool TrySetMinimum(int minimum)
    {
        ThreadPool.GetMinThreads(out _, out var completionPorts);
        return ThreadPool.SetMinThreads(minimum, completionPorts);
    }

    private void Run(CancellationToken stopping)
    {
        var rule = new StarvationRule();
        while (!stopping.WaitHandle.WaitOne(Period))
        {
            if (!IsOnDuty()) continue;

            var sample = Sample();
            if (rule.Next(sample) is not { } minimum || !TrySetMinimum(minimum)) continue;
            if (minimum < sample.Minimum) continue;

            var level = minimum < WarnedMinimum ? LogLevel.Information : LogLevel.Warning;
            LogStarved(logger, level, sample.Threads);
        }

        if (rule.End(Sample()) is { } original) TrySetMinimum(original);
        Interlocked.CompareExchange(ref _active, null, this);
    }

    /// <summary>Nobody declares a single node dead.</summary>
    private bool IsOnDuty()
    {
        if (silos.GetActiveSilos().Length > 1) Interlocked.CompareExchange(ref _active, this, null);
        return Volatile.Read(ref _active) == this;
    }

    [LoggerMessage(
        Message = "All {Threads} threads of the thread pool are blocked, so this silo adds threads in order to stay in its cluster. Look "
            + "for a database or a service that hangs, and for code that waits without await.")]
    private static partial void LogStarved(ILogger logger, LogLevel level, int threads);
}
