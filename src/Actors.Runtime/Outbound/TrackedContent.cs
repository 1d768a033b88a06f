using System.Net;

namespace Actors.Outbound;

/// <summary>
/// The body of a request, which knows whether the request may have left. Every request gets one, even if it is empty: .NET silently
/// repeats a request without content when the connection closes.
/// </summary>
internal sealed class TrackedContent : HttpContent
{
    private readonly HttpContent? _body;
    private volatile bool _wasRequested;

    internal TrackedContent(HttpContent? body)
    {
        _body = body;
        if (body is null) return;

        foreach (var (name, values) in body.Headers) Headers.TryAddWithoutValidation(name, values);
    }

    /// <summary>Whether a connection has asked for the body. Until then, the request's headers are only in its buffer.</summary>
    internal bool WasRequested => _wasRequested;

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        => SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        _wasRequested = true;
        return _body?.CopyToAsync(stream, context, cancellationToken) ?? Task.CompletedTask;
    }

    protected override bool TryComputeLength(out long length)
    {
        var known = _body is null ? 0 : _body.Headers.ContentLength;
        length = known ?? 0;
        return known is not null;
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) _body?.Dispose();
        base.Dispose(disposing);
    }
}
