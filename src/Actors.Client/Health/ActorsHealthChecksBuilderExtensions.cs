using Actors.Calls;
using Actors.Health;
using Actors.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Actors to the health checks of a host.</summary>
public static class ActorsHealthChecksBuilderExtensions
{
    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Adds a check that is healthy if a silo and its store respond. A silo checks itself. Use it for readiness, not for liveness:
    /// restarting this process does not bring the cluster back.
    /// </summary>
    /// <param name="builder">The health checks of a host with <c>AddActorsClient</c> or <c>AddActorsServer</c>.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="failureStatus">The status if the check fails. Default: <see cref="HealthStatus.Unhealthy"/>.</param>
    /// <param name="tags">Tags by which endpoints select checks.</param>
    /// <param name="timeout">When the check fails without a response. At most 5 min. Default: 3 s.</param>
    /// <example>
    /// <code>
    /// builder.Services.AddHealthChecks().AddActors(tags: ["ready"]);
    /// </code>
    /// </example>
    public static IHealthChecksBuilder AddActors(
        this IHealthChecksBuilder builder,
        string name = "actors",
        HealthStatus? failureStatus = null,
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var limit = timeout ?? TimeoutDefault;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(limit, TimeSpan.Zero, nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, TimeoutMax, nameof(timeout));
        return builder.Add(new HealthCheckRegistration(name, Create, failureStatus, tags));

        IHealthCheck Create(IServiceProvider services)
        {
            var calls = services.GetService<GrainCalls>() ?? throw new ActorsSetupException(
                "The health check of Actors needs ActorsClient. Call builder.AddActorsClient() or builder.AddActorsServer(). "
                + "If you configure Orleans yourself, call builder.Services.AddActorsClient().");
            return new ActorsHealthCheck(calls, limit);
        }
    }
}
