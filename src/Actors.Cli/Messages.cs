using Actors.Cli.Output;

namespace Actors.Cli;

/// <summary>What people read beside the data: one line each, on standard error.</summary>
internal static class Messages
{
    private static readonly Lock Gate = new();
    private static Task _queue = Task.CompletedTask;

    internal static void Write(string message)
    {
        try
        {
            Console.Error.WriteLine($"actors: {Cell.Clean(Passwords.Hide(message))}");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // Standard error is full or closed, so only the exit code can report anything.
        }
    }

    /// <summary>Writes from another thread, for a caller that must go on if nobody reads standard error.</summary>
    internal static void Queue(string message)
    {
        lock (Gate) _queue = _queue.ContinueWith(_ => Write(message), TaskScheduler.Default);
    }

    /// <summary>Waits a moment for what is queued.</summary>
    internal static void Flush() => _queue.Wait(TimeSpan.FromSeconds(1));
}
