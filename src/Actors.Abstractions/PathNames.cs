namespace Actors;

/// <summary>
/// Writes names into the paths of the HTTP API. Clients and servers remove the segments "." and "..", however they are encoded. So these
/// two names follow an escape character, which no name can contain.
/// </summary>
internal static class PathNames
{
    private const char Mark = '\e';

    /// <summary>Returns the percent-encoded segment for a name.</summary>
    internal static string Escape(string name) => Uri.EscapeDataString(IsDotSegment(name) ? Mark + name : name);

    /// <summary>Returns the name for a segment that the server has already percent-decoded.</summary>
    internal static string Read(string segment) => segment.StartsWith(Mark) && IsDotSegment(segment[1..]) ? segment[1..] : segment;

    private static bool IsDotSegment(string text) => text is "." or "..";
}
