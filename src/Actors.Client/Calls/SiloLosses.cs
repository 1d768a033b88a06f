using System.Diagnostics.CodeAnalysis;

namespace Actors.Calls;

/// <summary>Tells the calls of an Orleans client that a silo is gone. Orleans itself tells only the calls of silos.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The sources have no timer and no handle.")]
internal sealed class SiloLosses : IClusterConnectionStatusObserver
{
    private CancellationTokenSource _next = new();

    /// <summary>Is cancelled at the next loss.</summary>
    internal CancellationToken Next => Volatile.Read(ref _next).Token;

    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        if (currentNumberOfGateways < previousNumberOfGateways) Announce();
    }

    public void NotifyClusterConnectionLost()
    {
        // The count changes too.
    }

    // Not on the caller's thread, which may serve a connection.
    internal void Announce() => _ = Interlocked.Exchange(ref _next, new CancellationTokenSource()).CancelAsync();
}
