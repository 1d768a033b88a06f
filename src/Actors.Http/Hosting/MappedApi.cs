namespace Actors.Hosting;

/// <summary>What the application has mapped.</summary>
internal sealed class MappedApi
{
    /// <summary>Whether it serves the API. If not, its addresses are no concern of ours.</summary>
    internal bool IsMapped { get; set; }

    /// <summary>Whether one of its own routes has <c>RequireActorsRight</c>. That is known only when its endpoints are built.</summary>
    internal bool HasRoutesWithRights { get; set; }

    /// <summary>Whether it serves the health checks, by which load balancers notice a shutdown.</summary>
    internal bool HasHealthChecks { get; set; }
}
