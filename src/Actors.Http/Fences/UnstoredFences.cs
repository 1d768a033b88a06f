using Actors.Entities;
using Actors.Requests;
using Microsoft.AspNetCore.Builder;

namespace Actors.Fences;

/// <summary>
/// Refuses a fencing token on a route that cannot compare it in the commit of its write. Only entities can. A check before the write
/// would miss the very pause that a token is for.
/// </summary>
internal static class UnstoredFences
{
    private const string Unsupported = $"The header '{FenceHeader.Name}' is not supported here. Nothing was changed. "
        + "Only an entity can check a token. Send the token with a command, and let its handler do the work.";

    /// <summary>An endpoint convention: guards a write whose handler does not declare the header.</summary>
    internal static void Guard(EndpointBuilder endpoint)
    {
        if (!WriteConditions.IsWrite(endpoint) || endpoint.RequestDelegate is not { } next) return;
        if (endpoint.Metadata.OfType<ParameterDescription>().Any(parameter => parameter.Name == FenceHeader.Name)) return;

        endpoint.RequestDelegate = http => http.Request.Headers.ContainsKey(FenceHeader.Name)
            ? Task.FromException(RequestHeaders.Refuse(Unsupported))
            : next(http);
    }
}
