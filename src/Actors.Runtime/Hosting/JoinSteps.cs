using Actors.Cluster;

namespace Actors.Hosting;

/// <summary>Runs each <see cref="IJoinStep"/> on the grains of the running silos, before those place a grain on this one.</summary>
internal sealed class JoinSteps(IEnumerable<IJoinStep> steps, OtherSilos others) : ILifecycleParticipant<ISiloLifecycle>
{
    // After the checks that keep a silo out of the wrong cluster.
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(JoinSteps), ServiceLifecycleStage.ValidateInitialConnectivity + 2, RunAsync);

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        // The first silo has no place for a grain yet.
        if (!others.IsAnyActive()) return;
        foreach (var step in steps) await step.RunAsync(cancellationToken);
    }
}
