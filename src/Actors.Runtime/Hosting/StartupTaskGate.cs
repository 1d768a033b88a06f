namespace Actors.Hosting;

/// <summary>Lets calls pass before the startup tasks of a silo run.</summary>
internal sealed class StartupTaskGate(OrleansLifetime? orleans = null) : ILifecycleParticipant<ISiloLifecycle>
{
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(StartupTaskGate), ServiceLifecycleStage.Active - 1, OpenAsync);

    private Task OpenAsync(CancellationToken cancellationToken)
    {
        orleans?.Open();
        return Task.CompletedTask;
    }
}
