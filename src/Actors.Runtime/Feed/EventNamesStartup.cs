using Microsoft.Extensions.Logging;

namespace Actors.Feed;

/// <summary>Stores the renames of a silo's build before it takes calls, so that silos of earlier builds know the new names too.</summary>
internal sealed partial class EventNamesStartup(EventNames names, ILogger<EventNamesStartup> logger)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>A store that cannot be written must not keep the silo from serving reads.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly PeriodicTimer _rounds = new(TimeSpan.FromSeconds(2), TimeProvider.System);
    private readonly TaskCompletionSource _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // After SameStoreCheck, so that nothing is written to a wrong store.
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(EventNamesStartup), ServiceLifecycleStage.ValidateInitialConnectivity + 2, StartAsync, StopAsync);

    public void Dispose() => _rounds.Dispose();

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _ = Task.Run(KeepStoredAsync, cancellationToken);
        return Task.WhenAny(_stored.Task, Task.Delay(WaitMax, TimeProvider.System, cancellationToken));
    }

    private Task StopAsync(CancellationToken cancellationToken)
    {
        _rounds.Dispose();
        return Task.CompletedTask;
    }

    // A recovery can lose the record. Until one happens, a further round does not call the store.
    private async Task KeepStoredAsync()
    {
        do
        {
            try
            {
                await names.DeclareKnownAsync();
                _stored.TrySetResult();
            }
            catch (Exception exception)
            {
                LogNotStored(exception);
            }
        }
        while (await _rounds.WaitForNextTickAsync());
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Could not store the renames of events, so silos of earlier builds may not know the new names. This is tried again.")]
    private partial void LogNotStored(Exception exception);
}
