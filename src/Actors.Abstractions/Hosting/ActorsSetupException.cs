namespace Actors.Hosting;

/// <summary>The process cannot start. The message says what is wrong, what is allowed, and what to do.</summary>
public sealed class ActorsSetupException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>
    /// Whether a later start may succeed with the same settings. The cause is then a server that is down, another process, a clock or a
    /// full disk. <c>RunActorsAsync</c> returns 3 instead of 2.
    /// </summary>
    public bool IsTransient { get; init; }
}
