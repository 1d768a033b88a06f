using Actors.Commands;
using Actors.Entities;
using Actors.Hosting;
using Actors.Locks;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Fences;

/// <summary>
/// Answers a fencing token on a route that cannot compare it in the commit of its write. Only entities can. A check before the write
/// would miss the very pause that a token is for, so the header is refused. Programs with the earlier defaults may send it, and get
/// that weaker check.
/// </summary>
/// <param name="operation">The route's name.</param>
/// <param name="managesLeases">Whether a former holder needs the route to end its lease, or to get the next one.</param>
internal sealed partial class UnstoredFences(string operation, bool managesLeases)
{
    private const string Remedy = "Only an entity can check a token. Send the token with a command, and let its handler do the work.";

    private static readonly string[] LeaseTags = ["Locks", "Roles", "Partition groups", "Sessions"];

    private int _hasWarned;

    /// <summary>An endpoint convention: guards a write whose handler does not declare the header.</summary>
    internal static void Guard(EndpointBuilder endpoint)
    {
        if (!WriteConditions.IsWrite(endpoint) || endpoint.RequestDelegate is not { } next) return;
        if (endpoint.Metadata.OfType<ParameterDescription>().Any(parameter => parameter.Name == FenceHeader.Name)) return;

        var tags = endpoint.Metadata.OfType<ITagsMetadata>().SelectMany(metadata => metadata.Tags);
        var fences = new UnstoredFences(endpoint.Metadata.OfType<OperationName>().Single().Name, tags.Any(LeaseTags.Contains));
        endpoint.RequestDelegate = http => http.Request.Headers.ContainsKey(FenceHeader.Name) ? CheckFirstAsync(http) : next(http);

        async Task CheckFirstAsync(HttpContext http)
        {
            await fences.CheckAsync(http).ConfigureAwait(false);
            await next(http).ConfigureAwait(false);
        }
    }

    /// <exception cref="RefusedException">The request must not be executed.</exception>
    private async Task CheckAsync(HttpContext http)
    {
        var services = http.RequestServices;
        if (services.GetRequiredService<IOptions<ActorsDefaults>>().Value.AreSafe)
        {
            throw RequestHeaders.Refuse($"The header '{FenceHeader.Name}' is not supported here. Nothing was changed. {Remedy}");
        }

        if (Interlocked.Exchange(ref _hasWarned, 1) == 0) LogUnprotected(services.GetRequiredService<ILogger<UnstoredFences>>(), operation);
        if (managesLeases) return;
        if (FenceHeader.Find(http.Request) is not { } fence) return;
        if (Names.Validate("lock name", fence.Name) is not null) return;

        var locks = services.GetRequiredService<ActorsClient>().Locks;
        var found = await locks.DescribeAsync(fence.Name, new DescribeLock(History: true), http.RequestAborted).ConfigureAwait(false);
        if (!IsSuperseded(fence, found)) return;

        throw new RefusedException(new Refusal(
            ActorsErrorCode.StaleFencingToken,
            $"The fencing token {fence.Token} of '{fence.Name}' is stale. Nothing was changed. Stop the work that this token protects."));
    }

    /// <summary>The name may also be that of a role, so only a later grant proves that a token is stale.</summary>
    private static bool IsSuperseded(Fence fence, LockDescription found)
    {
        if (found.Holders.Any(holder => holder.FencingToken == fence.Token)) return false;
        if (found.Holders.Any(holder => holder.FencingToken > fence.Token)) return true;
        return found.History.Any(ended => ended.FencingToken > fence.Token);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A caller sends '" + FenceHeader.Name + "' to {Operation}, where it cannot keep a former holder from writing. " + Remedy)]
    private static partial void LogUnprotected(ILogger logger, string operation);
}
