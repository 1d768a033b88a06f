using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace Actors.Requests;

/// <summary>Keeps a write from ignoring a condition that its caller relies on.</summary>
internal static class WriteConditions
{
    private static readonly string[] Standard = [HeaderNames.IfMatch, HeaderNames.IfNoneMatch, HeaderNames.IfUnmodifiedSince];

    internal static bool IsWrite(EndpointBuilder endpoint)
    {
        if (endpoint.Metadata.OfType<HttpMethodMetadata>().Single().HttpMethods.Contains(HttpMethods.Get)) return false;
        return endpoint.Metadata.OfType<OperationName>().Single().Name != "ReadBatch";
    }

    /// <summary>An endpoint convention: refuses the conditional headers that the handler of a write does not declare.</summary>
    internal static void RefuseUndeclared(EndpointBuilder endpoint)
    {
        if (!IsWrite(endpoint) || endpoint.RequestDelegate is not { } next) return;

        var operation = endpoint.Metadata.OfType<OperationName>().Single().Name;
        var declared = endpoint.Metadata.OfType<ParameterDescription>().Select(parameter => parameter.Name);
        var refused = Standard.Except(declared).ToList();
        var remedy = "Leave it out.";
        if (operation == "ExecuteBatch")
        {
            // A single command honors this header, so a caller can expect it to protect the commands of a batch.
            refused.Add("Actors-Fencing-Token");
            remedy = "Give each item its own 'ifVersion', 'ifExists' or 'fence'.";
        }

        endpoint.RequestDelegate = http =>
        {
            foreach (var header in refused)
            {
                if (!http.Request.Headers.ContainsKey(header)) continue;
                throw RequestHeaders.Refuse($"The header '{header}' is not supported here. Nothing was changed. {remedy}");
            }

            return next(http);
        };
    }
}
