namespace Actors.Hosting;

/// <summary>What the application has mapped.</summary>
internal sealed class MappedApi
{
    private MappedRoutes _admitted;

    /// <summary>Whether it serves the API. If not, its addresses are no concern of ours.</summary>
    internal bool IsMapped { get; set; }

    /// <summary>Most of this is known only when the endpoints are built.</summary>
    internal MappedRoutes Routes { get; set; }

    /// <summary>Whether it serves the health checks, by which load balancers notice a shutdown.</summary>
    internal bool HasHealthChecks { get; set; }

    /// <summary>Call it for an endpoint that is being built. It throws at every attempt, so a refused endpoint is never served.</summary>
    /// <exception cref="StartRefusedException">The application must not run with such a route.</exception>
    internal void Admit(MappedRoutes route, StartGate gate)
    {
        if (_admitted.HasFlag(route)) return;
        Routes |= route;
        gate.CheckLateChange();
        _admitted |= route;
    }
}

/// <summary>The kinds of routes that decide how callers must be authenticated.</summary>
[Flags]
internal enum MappedRoutes
{
    None = 0,

    /// <summary>A route of the API that the application's own authorization does not protect.</summary>
    ApiWithoutLogin = 1,

    /// <summary>A route of the API that it protects.</summary>
    ApiWithLogin = 2,

    /// <summary>A route of the application with <c>RequireActorsRight</c>.</summary>
    OwnWithRight = 4,
}
