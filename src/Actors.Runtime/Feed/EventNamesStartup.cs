using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Feed;

/// <summary>Stores the renames of a silo's build before it takes calls, so that silos of earlier builds know the new names too.</summary>
internal sealed class EventNamesStartup(EventNames names, ILogger<EventNamesStartup> logger)
    : PeriodicService("store the renames of events, so silos of earlier builds may not know the new names", TimeProvider.System, logger),
        ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>A store that cannot be written must not keep the silo from serving reads.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _stored = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // After SameStoreCheck, so that nothing is written to a wrong store.
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(EventNamesStartup), ServiceLifecycleStage.ValidateInitialConnectivity + 2, StartAsync, StopAsync);

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(CancellationToken.None);
        await TryAsync(starting => _stored.Task.WaitAsync(WaitMax, starting), cancellationToken);
    }

    // A recovery can lose the record. Until one happens, a further round does not call the store.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(StoreAsync, Period, stoppingToken);

    private async Task StoreAsync(CancellationToken stopping)
    {
        await names.DeclareKnownAsync().WaitAsync(stopping);
        _stored.TrySetResult();
    }
}
