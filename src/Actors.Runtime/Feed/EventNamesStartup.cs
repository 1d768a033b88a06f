using Microsoft.Extensions.Logging;

namespace Actors.Feed;

/// <summary>Stores the renames of a silo's build before it takes calls, so that silos of earlier builds know the new names too.</summary>
internal sealed partial class EventNamesStartup(EventNames names, ILogger<EventNamesStartup> logger)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>A store that cannot be written must not keep the silo from serving reads.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly PeriodicTimer _retries = new(TimeSpan.FromSeconds(2), TimeProvider.System);

    // After SameStoreCheck, so that nothing is written to a wrong store.
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(EventNamesStartup), ServiceLifecycleStage.ValidateInitialConnectivity + 2, StartAsync, StopAsync);

    public void Dispose() => _retries.Dispose();

    private Task StartAsync(CancellationToken cancellationToken)
        => Task.WhenAny(Task.Run(StoreAsync, cancellationToken), Task.Delay(WaitMax, TimeProvider.System, cancellationToken));

    private Task StopAsync(CancellationToken cancellationToken)
    {
        _retries.Dispose();
        return Task.CompletedTask;
    }

    private async Task StoreAsync()
    {
        do
        {
            try
            {
                await names.DeclareKnownAsync();
                return;
            }
            catch (Exception exception)
            {
                LogNotStored(exception);
            }
        }
        while (await _retries.WaitForNextTickAsync());
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Could not store the renames of events, so silos of earlier builds may not know the new names. This is tried again.")]
    private partial void LogNotStored(Exception exception);
}
