namespace Actors.Locks;

/// <summary>The end of a wait for a lock.</summary>
internal static class LockTimeouts
{
    /// <summary>Callers catch exactly this type. The inner exception tells it from other timeouts.</summary>
    internal static TimeoutException Create(string message)
        => new(message, new ActorsException(new Refusal(ActorsErrorCode.LockHeld, message)));
}
