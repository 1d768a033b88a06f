using Actors.Entities;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Actors.Requests;

/// <summary>Keeps a write from ignoring a condition that its caller relies on.</summary>
internal static class WriteConditions
{
    private static readonly string[] Standard = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, HeaderNames.IfUnmodifiedSince];
    private static readonly string[] LeaseTags = ["Locks", "Roles", "Partition groups", "Sessions"];

    /// <summary>An endpoint convention: refuses the conditional headers that the handler of a write does not declare.</summary>
    internal static void RefuseUndeclared(EndpointBuilder endpoint)
    {
        var operation = endpoint.Metadata.OfType<OperationName>().Single().Name;
        var isGet = endpoint.Metadata.OfType<HttpMethodMetadata>().Single().HttpMethods.Contains(HttpMethods.Get);
        if (isGet || operation == "ReadBatch" || endpoint.RequestDelegate is not { } next) return;

        var declared = endpoint.Metadata.OfType<ParameterDescription>().Select(parameter => parameter.Name).ToList();
        var refused = Standard.Except(declared).ToList();
        var remedy = "Leave it out.";
        if (operation == "ExecuteBatch")
        {
            // A single command honors this header, so a caller can expect it to protect the commands of a batch.
            refused.Add(FenceHeader.Name);
            remedy = "Give each item its own 'ifVersion', 'ifExists' or 'fence'.";
        }

        var managesLeases = endpoint.Metadata.OfType<ITagsMetadata>().SelectMany(tags => tags.Tags).Any(LeaseTags.Contains);
        var fences = declared.Contains(FenceHeader.Name) ? null : new UnstoredFences(operation, managesLeases);
        endpoint.RequestDelegate = http =>
        {
            foreach (var header in refused)
            {
                if (!http.Request.Headers.ContainsKey(header)) continue;
                throw RequestHeaders.Refuse($"The header '{header}' is not supported here. Nothing was changed. {remedy}");
            }

            if (fences is null || !http.Request.Headers.ContainsKey(FenceHeader.Name)) return next(http);
            return ContinueAsync(fences, http, next);
        };
    }

    private static async Task ContinueAsync(UnstoredFences fences, HttpContext http, RequestDelegate next)
    {
        await fences.CheckAsync(http).ConfigureAwait(false);
        await next(http).ConfigureAwait(false);
    }
}
