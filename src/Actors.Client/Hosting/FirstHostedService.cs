using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Is registered before all other hosted services, so the host starts it first and stops it last.</summary>
internal sealed class FirstHostedService(OrleansLifetime lifetime, IOptions<HostOptions> host) : LifecycleService
{
    private readonly TaskCompletionSource _othersStopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _stops;

    public override Task StartingAsync(CancellationToken cancellationToken)
    {
        JsonReflection.Check();
        lifetime.OnHostStarting(cancellationToken);

        // Services that start concurrently have no order, so only this phase comes before those that need the store.
        return host.Value.ServicesStartConcurrently ? lifetime.PrepareAsync(cancellationToken) : Task.CompletedTask;
    }

    public override Task StoppingAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _stops);
        return Task.CompletedTask;
    }

    // Services that stop concurrently have no order, so only the next phase comes after all of them.
    public override Task StopAsync(CancellationToken cancellationToken)
        => host.Value.ServicesStopConcurrently ? Task.CompletedTask : StopOrleansAsync(cancellationToken);

    public override Task StoppedAsync(CancellationToken cancellationToken)
        => host.Value.ServicesStopConcurrently ? StopOrleansAsync(cancellationToken) : Task.CompletedTask;

    private async Task StopOrleansAsync(CancellationToken cancellationToken)
    {
        // A WebApplicationFactory and the application's Run stop the host at the same time, and each calls every hosted service.
        if (Interlocked.Decrement(ref _stops) <= 0) _othersStopped.TrySetResult();
        await _othersStopped.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await lifetime.StopAsync(cancellationToken).ConfigureAwait(false);
    }
}
