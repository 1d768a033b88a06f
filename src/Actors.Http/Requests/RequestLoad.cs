using Actors.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Actors.Requests;

/// <summary>What a request counts for in <see cref="RequestGate"/>.</summary>
/// <param name="Waits">Whether it mostly waits: a long poll or an event stream.</param>
/// <param name="Key">The lock, role, entity or saga that it is for: the beginning of its path.</param>
/// <param name="BodyBytes">The size of its body, or an estimate.</param>
/// <param name="By">The name of its caller; null if callers are not identified.</param>
internal readonly record struct RequestLoad(bool Waits, string Key, long BodyBytes, string? By = null)
{
    // As in /v1/entities/{type}/{id}. For names of one segment, such as /v1/locks/{name}, the key includes the next segment.
    private const int KeySegments = 4;

    // Most bodies are much smaller, and their number is limited too.
    private const long UnknownBytes = 64 * 1024;

    /// <inheritdoc cref="MemoryAdmission.Essential"/>
    internal bool IsEssential { get; init; }

    /// <summary>Endpoint metadata: the endpoint returns an event stream.</summary>
    internal static object Streams { get; } = new StreamMark();

    /// <summary>Endpoint metadata: its calls need a place in <see cref="Calls.Admission"/>.</summary>
    internal static object NewWork { get; } = new NewWorkMark();

    internal static bool IsNewWork(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<NewWorkMark>() is not null;

    internal static bool IsStream(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<StreamMark>() is not null;

    internal static RequestLoad Of(HttpContext context)
    {
        var request = context.Request;
        var hasBody = context.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: false };
        return new RequestLoad(
            RequestHeaders.Waits(request) || IsStream(context),
            KeyOf(request.Path.Value ?? ""),
            hasBody ? Math.Min(request.ContentLength ?? UnknownBytes, JsonBody.BytesMax) : 0,
            Caller.Of(context) is var caller && caller != Caller.Anyone ? caller.Name : null)
        {
            IsEssential = MemoryAdmission.IsEssential(context),
        };
    }

    private static string KeyOf(string path)
    {
        // The application may have mapped the API under a prefix.
        var end = Math.Max(path.IndexOf("/v1/", StringComparison.Ordinal), 0);
        for (var segment = 0; segment < KeySegments && end < path.Length; segment++)
        {
            var next = path.IndexOf('/', end + 1);
            end = next < 0 ? path.Length : next;
        }

        return path[..end];
    }

    private sealed class StreamMark;

    private sealed class NewWorkMark;
}
