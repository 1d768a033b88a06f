using Actors.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Schedules;

/// <summary>A schedule that the host has registered.</summary>
internal sealed record DeclaredSchedule(string Name, Schedule Schedule);

/// <summary>
/// Stores the schedules that the host has registered, when its hosted services and its web server have started. So a host in which one of
/// those fails replaces none. If the store is down, the host starts without them, and tries again in the background.
/// </summary>
internal sealed partial class DeclaredSchedules(
    IEnumerable<DeclaredSchedule> declared,
    ActorsClient actors,
    IHostApplicationLifetime lifetime,
    TimeProvider time,
    ILogger<DeclaredSchedules> logger)
    : PeriodicService("store the registered schedules", time, logger), IHostedLifecycleService
{
    private static readonly TimeSpan StartWaitMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly List<DeclaredSchedule> _unstored = [.. declared];
    private volatile string? _fault = declared.Any() ? "The registered schedules are not stored yet." : null;

    /// <summary>Why a schedule is not stored yet; null if all are.</summary>
    internal string? Fault => _fault;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StartWaitMax);
        await TryAsync(StoreAllAsync, limit.Token).ConfigureAwait(false);
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WhenStartedAsync(lifetime, stoppingToken).ConfigureAwait(false);
        if (_unstored.Count == 0) return;
        await RepeatAsync(StoreAllAsync, RetryPause, stoppingToken).ConfigureAwait(false);
    }

    private async Task StoreAllAsync(CancellationToken stopping)
    {
        foreach (var schedule in _unstored.ToList()) await StoreAsync(schedule, stopping).ConfigureAwait(false);
        if (_unstored.Count == 0) _fault = null;
    }

    private async Task StoreAsync(DeclaredSchedule schedule, CancellationToken stopping)
    {
        // A registered schedule belongs to no request, whatever context the code has that starts the host.
        ActorsContext.Empty.Enter();
        try
        {
            var registered = schedule.Schedule with { IsRegistered = true };
            var stored = await actors.Schedules.PutAsync(schedule.Name, registered, stopping).ConfigureAwait(false);
            _unstored.Remove(schedule);
            if (stored.Warning is { } warning) LogWarning(Logger, schedule.Name, warning);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            _fault = $"The schedule '{schedule.Name}' could not be stored. {exception.Message}";
            LogNotStored(Logger, exception, schedule.Name);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Check the times of the schedule '{Schedule}'. {Warning}")]
    private static partial void LogWarning(ILogger logger, string schedule, string warning);

    [LoggerMessage(Level = LogLevel.Error, Message = "The schedule '{Schedule}' could not be stored. Retrying.")]
    private static partial void LogNotStored(ILogger logger, Exception exception, string schedule);
}
