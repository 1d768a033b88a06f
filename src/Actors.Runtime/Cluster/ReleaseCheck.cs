using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>
/// Refuses to start this silo beside a silo that is older than the previous release. If such a silo joins later, this one logs an error
/// for as long as both run. See README.md in this folder.
/// </summary>
internal sealed partial class ReleaseCheck(OtherSilos others, ILogger<ReleaseCheck> logger)
    : PeriodicService("check the releases of the other silos", TimeProvider.System, logger), ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromMinutes(1);
    private static readonly Version Own = SiloMetadataItems.ReleaseOf(SiloMetadataItems.Create())!;

    private (string Fault, long At)? _logged;

    /// <summary>The oldest release that may run beside this one.</summary>
    internal static Version Previous { get; } = new(0, 6);

    /// <summary>Whether a release may run beside this one. Its own always may, even if it was packed with a lower version.</summary>
    internal static bool Allows(Version release) => release >= Previous || release == Own;

    public void Participate(ISiloLifecycle lifecycle)
    {
        // Orleans has just reached all active silos, and none places a grain here yet.
        lifecycle.Subscribe(nameof(ReleaseCheck), ServiceLifecycleStage.ValidateInitialConnectivity + 1, CheckAsync);
        lifecycle.Subscribe(nameof(ReleaseCheck), ServiceLifecycleStage.Active, _ => StartAsync(CancellationToken.None), StopAsync);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(WatchAsync, Period, stoppingToken);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (FindFault(await others.WaitForReleasesAsync(cancellationToken)) is not { } fault) return;
        throw new ActorsSetupException(
            $"{fault} Stop all older silos before you start this one. "
            + $"To upgrade without a stop, first upgrade all silos to release {Previous}.")
        { IsTransient = true };
    }

    private Task WatchAsync(CancellationToken stopping)
    {
        // This silo does not stop: one old process that someone has started by mistake would end the whole cluster.
        if (FindFault(others.ListReleases()) is { } fault && !WasJustLogged(fault))
        {
            LogOlderSilos(Logger, fault);
            _logged = (fault, Time.GetTimestamp());
        }

        return Task.CompletedTask;
    }

    private bool WasJustLogged(string fault)
        => _logged is { } logged && logged.Fault == fault && Time.GetElapsedTime(logged.At) < ReminderPeriod;

    private static string? FindFault(List<SiloRelease> silos)
    {
        var older = silos.Where(silo => !Allows(silo.Release)).OrderBy(silo => silo.Address).ToList();
        if (older.Count == 0) return null;

        var names = string.Join(", ", older.Select(silo => $"{silo.Address.Endpoint} (release {silo.Release})"));
        return $"The cluster has silos that are too old: {names}. Release {Own} runs only beside release {Previous} or later.";
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Fault} Stop the older silos now. They can lose events and repeat steps of sagas.")]
    private static partial void LogOlderSilos(ILogger logger, string fault);
}
