namespace Actors.Calls;

/// <summary>Tells the calls of an Orleans client that a silo is gone. Orleans itself tells only the calls of silos.</summary>
internal sealed class SiloLosses : IClusterConnectionStatusObserver
{
    private Signal _next = new();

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
    internal void Announce() => _ = Interlocked.Exchange(ref _next, new Signal()).CancelAsync();

    /// <summary>It has no timer, so it needs no disposal.</summary>
    private sealed class Signal : CancellationTokenSource;
}
