using System.Text.Json;
using Actors.Input;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Actors.Requests;

/// <summary>Decides which media types are plain JSON. A patch that is read as a value would replace what it should change.</summary>
internal static class JsonMediaTypes
{
    internal const string Plain = "application/json";
    internal const string MergePatch = "application/merge-patch+json";

    private const string Usual = $"Send the header 'Content-Type: {Plain}'.";
    private const string UseMergePatch = $"Send a JSON merge patch (RFC 7396), such as {{\"a\":3}}, with 'Content-Type: {MergePatch}'.";

    /// <summary>Checks the media type of the body. JSON has no charset of its own (RFC 8259).</summary>
    /// <exception cref="RefusedException">The body is not plain JSON.</exception>
    internal static void Check(HttpRequest request)
    {
        if (request.ContentType == Plain) return;
        if (!request.HasJsonContentType()) throw Refuse(request, $"The body must be JSON. {Usual}");

        var header = MediaTypeHeaderValue.Parse(request.ContentType);
        var type = header.MediaType.Value!.ToLowerInvariant();
        if (HttpMethods.IsPatch(request.Method) && type is not (Plain or MergePatch))
        {
            throw Refuse(request, $"Patches of the type '{type}' are not supported. {UseMergePatch}");
        }

        // The body of the command 'patch' has a merge patch, and is sent with POST.
        var isMergePatch = type == MergePatch && !HttpMethods.IsPut(request.Method);
        if (type.EndsWith("patch+json", StringComparison.Ordinal) && !isMergePatch)
        {
            throw Refuse(request, $"The type '{type}' is a patch, but this request needs a whole value. {Usual}");
        }
    }

    /// <summary>Refuses a JSON Patch (RFC 6902) that is declared as plain JSON. As a merge patch it would replace the document.</summary>
    /// <exception cref="RefusedException">It is one.</exception>
    internal static void RefuseJsonPatch(HttpRequest request, string json)
    {
        if (!json.AsSpan().TrimStart().StartsWith('[')) return;
        if (request.ContentType!.Contains(MergePatch, StringComparison.OrdinalIgnoreCase)) return;

        using var document = JsonDocument.Parse(json);
        if (document.RootElement.EnumerateArray().Any(JsonPatch.IsOperation))
        {
            throw Refuse(request, $"The body is a JSON Patch (RFC 6902), which is not supported. {UseMergePatch}");
        }
    }

    private static RefusedException Refuse(HttpRequest request, string detail)
    {
        if (HttpMethods.IsPatch(request.Method)) request.HttpContext.Response.Headers["Accept-Patch"] = MergePatch;
        return new RefusedException(new Refusal(ActorsErrorCode.NotSupported, detail), StatusCodes.Status415UnsupportedMediaType);
    }
}
