using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Schedules;

/// <summary>A schedule that the host has registered.</summary>
internal sealed record DeclaredSchedule(string Name, Schedule Schedule);

/// <summary>
/// Stores the schedules that the host has registered, when it has started. A store that is down delays that, and not the start.
/// </summary>
internal sealed partial class DeclaredSchedules(
    IEnumerable<DeclaredSchedule> declared,
    ActorsClient actors,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<DeclaredSchedules> logger)
    : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly List<DeclaredSchedule> _unstored = [.. declared];
    private volatile string? _fault = declared.Any() ? "The registered schedules are not stored yet." : null;

    /// <summary>Why a schedule is not stored yet; null if all are.</summary>
    internal string? Fault => _fault;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_unstored.Count == 0) return;
        using var begun = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, stoppingToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, begun.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stoppingToken.IsCancellationRequested)
        {
            foreach (var schedule in _unstored.ToList()) await StoreAsync(schedule, stoppingToken).ConfigureAwait(false);
            if (_unstored.Count == 0) break;
            await Task.Delay(RetryPause, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _fault = null;
    }

    private async Task StoreAsync(DeclaredSchedule schedule, CancellationToken stopping)
    {
        try
        {
            await actors.Schedules.PutAsync(schedule.Name, schedule.Schedule, stopping).ConfigureAwait(false);
            _unstored.Remove(schedule);
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The next start stores it.
        }
        catch (Exception exception)
        {
            _fault = $"The schedule '{schedule.Name}' could not be stored. {exception.Message}";
            LogNotStored(exception, schedule.Name);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The schedule '{Schedule}' could not be stored. Retrying.")]
    private partial void LogNotStored(Exception exception, string schedule);
}
