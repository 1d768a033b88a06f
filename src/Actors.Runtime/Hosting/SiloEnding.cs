namespace Actors.Hosting;

/// <summary>
/// Ends all waiting calls when a stopping silo deactivates its grains. Orleans deactivates a grain only after its last call has ended, and
/// accepts no other calls for it until then. A caller that releases a lock would have to wait seconds for the reply.
/// </summary>
/// <param name="before">These handlers run earlier, while the silo still accepts calls.</param>
/// <param name="drain">Running work ends before those handlers, one of which releases the locks of this process.</param>
internal sealed class SiloEnding(IEnumerable<ISiloStoppingHandler> before, SiloDrain drain)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    // Orleans deactivates the grains right after it has announced to the cluster that the silo is stopping.
    private const int GivingUp = ServiceLifecycleStage.BecomeActive - 1;

    private readonly CancellationTokenSource _begun = new();

    /// <summary>Cancelled when waiting calls must end. A caller that retries reaches the next activation.</summary>
    internal CancellationToken Begun => _begun.Token;

    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(nameof(ISiloStoppingHandler), ServiceLifecycleStage.Last, _ => Task.CompletedTask, PrepareAsync);
        lifecycle.Subscribe(nameof(SiloEnding), GivingUp, _ => Task.CompletedTask, _ => _begun.CancelAsync());
    }

    public void Dispose() => _begun.Dispose();

    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        await drain.CloseAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(before.Select(handler => handler.StopAsync(cancellationToken))).ConfigureAwait(false);
    }
}
