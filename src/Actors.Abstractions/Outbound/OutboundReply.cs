using System.Net.Http.Headers;

namespace Actors.Outbound;

/// <summary>What a destination outside of the cluster has answered, or why it did not.</summary>
/// <param name="Status">The HTTP status; 0 if there is no answer.</param>
/// <param name="Text">The answer's body, cut off after 1 MiB. Without a whole answer, what went wrong.</param>
internal sealed record OutboundReply(int Status, string Text)
{
    /// <summary>Whether the destination has accepted the request.</summary>
    public bool IsSuccess => Status is >= 200 and < 300;

    /// <summary>Whether the destination is unavailable at the moment. That says nothing about the request.</summary>
    public bool IsOutage { get; init; }

    /// <summary>Whether the request cannot have reached the destination.</summary>
    public bool IsUnsent { get; init; }

    /// <summary>After an outage, when the next attempt makes sense. Null: unknown.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Why <see cref="Text"/> is not the answer's body, although the request was sent.</summary>
    internal OutboundFault Fault { get; init; } = OutboundFault.None;

    /// <summary>Whether the answer says that its body is JSON.</summary>
    internal bool IsJson { get; init; }

    /// <summary>The answer's headers; null if there is no answer.</summary>
    internal HttpResponseHeaders? Headers { get; init; }

    /// <summary>Returns the beginning of a text as one line, because errors are also logged.</summary>
    /// <param name="text">What a destination has sent.</param>
    /// <param name="lengthMax">The number of characters.</param>
    public static string Shorten(string text, int lengthMax) => string.Concat(text.Take(lengthMax).Select(c => char.IsControl(c) ? ' ' : c));
}

/// <summary>Why the answer to a request, or its body, is unknown.</summary>
internal enum OutboundFault
{
    Unknown = 0,
    None = 1,
    TimedOut = 2,
    Disconnected = 3,

    /// <summary>The body is too long, or is not encoded as it says. The text has what could be read.</summary>
    Undecodable = 4,
}
