using Actors.Clustering;
using Actors.Hosting;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Cluster;

/// <summary>The cluster, and whether this process is alive and ready.</summary>
internal static class ClusterEndpoints
{
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(2);

    internal static void MapCluster(this IEndpointRouteBuilder v1) => v1.MapGet("/cluster", DescribeAsync)
        .WithName("DescribeCluster").WithSummary("Lists the silos of the cluster.").WithTags("Cluster");

    internal static void MapHealth(this IEndpointRouteBuilder root)
    {
        root.ServiceProvider.GetRequiredService<MappedApi>().HasHealthChecks = true;
        root.MapMethods("/livez", HeadRequests.Methods, Alive).ExcludeFromDescription().AllowAnonymous();
        root.MapMethods("/readyz", HeadRequests.Methods, ReadyAsync).ExcludeFromDescription().AllowAnonymous();
    }

    private static async Task<Ok<ClusterBody>> DescribeAsync(ActorsClient actors, CancellationToken cancellationToken)
    {
        var cluster = await actors.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        var silos = cluster.Silos.Select(silo => new SiloBody(silo.Address, silo.Status, silo.Host, silo.Version, silo.StartedAt));
        return TypedResults.Ok(new ClusterBody(cluster.ClusterId, [.. silos], [.. cluster.LostSilos.Select(LostSiloBody.Of)]));
    }

    // A silo that was declared dead never recovers. One that stops declares itself dead, and must be left to finish.
    private static IResult Alive(HttpContext context, Drain drain)
    {
        var isDead = context.RequestServices.GetService<ISiloStatusOracle>()?.CurrentStatus == SiloStatus.Dead;
        return isDead && !drain.IsStopping ? NotReady("This silo was declared dead. Restart it.") : Results.Text("alive");
    }

    // Ready means that a silo responds, its storage works, and this process is not stopping.
    private static async Task<IResult> ReadyAsync(ActorsClient actors, Drain drain, IOptions<ClusterOptions> cluster, CancellationToken cancellationToken)
    {
        if (drain.IsStopping) return NotReady("This process is stopping.");
        if (!drain.HasStarted) return NotReady(SiloRetryFilter.NoSilo(cluster.Value.ClusterId));
        var responds = await RespondsAsync(actors, cancellationToken).ConfigureAwait(false);
        return responds ? Results.Text("ready") : NotReady(SiloRetryFilter.NoSilo(cluster.Value.ClusterId));
    }

    /// <summary>Whether a silo and its store respond in time.</summary>
    internal static async Task<bool> RespondsAsync(ActorsClient actors, CancellationToken cancellationToken)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(ReadyTimeout);
        try
        {
            await actors.DescribeClusterAsync(limited.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception exception) when (exception is ActorsException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static IResult NotReady(string why) => Problems.From(new Refusal(ActorsErrorCode.Unavailable, why));

    /// <summary>The cluster.</summary>
    /// <param name="ClusterId">Its name.</param>
    /// <param name="Silos">The silos that one of them knows.</param>
    /// <param name="LostSilos">The silos that were lost in the last 24 hours, the latest first. At most 10.</param>
    internal sealed record ClusterBody(string ClusterId, IReadOnlyList<SiloBody> Silos, IReadOnlyList<LostSiloBody> LostSilos);

    /// <summary>A silo that did not shut down: it crashed, was killed or stopped responding.</summary>
    /// <param name="Address">Its address and generation.</param>
    /// <param name="Host">The name of its machine or container.</param>
    /// <param name="LostAt">When another silo declared it dead.</param>
    internal sealed record LostSiloBody(string Address, string? Host, DateTimeOffset LostAt)
    {
        internal static LostSiloBody Of(LostSilo silo) => new(silo.Address, silo.Host, silo.LostAt);
    }

    /// <summary>A process that runs grains.</summary>
    /// <param name="Address">Its address and generation.</param>
    /// <param name="Status">Its status, such as 'active' or 'joining'.</param>
    /// <param name="Host">The name of its machine or container.</param>
    /// <param name="Version">The version of the program that it runs.</param>
    /// <param name="StartedAt">When it was started.</param>
    internal sealed record SiloBody(string Address, string Status, string? Host, string? Version, DateTimeOffset? StartedAt);
}
