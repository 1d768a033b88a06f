using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>
/// The base of stateless workers. A stopping silo deactivates the workers that it has, and then waits for all of them. If a call creates
/// another one in between, Orleans waits for it until the host's shutdown timeout. So such a worker ends itself.
/// </summary>
internal abstract class WorkerGrain : Grain
{
    public sealed override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (ServiceProvider.GetRequiredService<SiloEnding>().Begun.IsCancellationRequested) DeactivateOnIdle();
        return Task.CompletedTask;
    }
}
