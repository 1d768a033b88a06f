namespace Actors.Requests;

/// <summary>A feature of a request whose body has an unknown length: counts the bytes beyond its estimate as they arrive.</summary>
internal sealed class BodyAllowance(RequestGate gate, RequestLoad admitted)
{
    /// <summary>What the request counts for by now.</summary>
    internal RequestLoad Load { get; private set; } = admitted;

    /// <exception cref="RefusedException">The bodies of all requests would be too large.</exception>
    internal void Cover(long bytes)
    {
        if (bytes <= Load.BodyBytes) return;
        if (gate.TryGrow(Load, bytes - Load.BodyBytes) is { } full) throw new RefusedException(full);
        Load = Load with { BodyBytes = bytes };
    }
}
