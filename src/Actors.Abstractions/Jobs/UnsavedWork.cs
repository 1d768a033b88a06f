using System.Collections.Concurrent;

namespace Actors.Jobs;

/// <summary>
/// The outbox messages of one attempt of a job. If the job forgets to save one, it must not count as succeeded. A cleared context is no
/// excuse, because a batch also clears it to free memory.
/// </summary>
internal sealed class UnsavedWork
{
    private static readonly AsyncLocal<UnsavedWork?> Current = new();

    private readonly ConcurrentQueue<(string Subject, Func<bool> HasSaved)> _messages = [];

    internal static bool IsInJob => Current.Value is not null;

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static UnsavedWork Begin() => Current.Value = new UnsavedWork();

    /// <summary>Does nothing outside of a job.</summary>
    /// <param name="subject">Names the message.</param>
    /// <param name="hasSaved">Whether its context has tried a save since. The job knows of a save that has failed.</param>
    internal static void Add(string subject, Func<bool> hasSaved) => Current.Value?._messages.Enqueue((subject, hasSaved));

    /// <exception cref="JobFailedException">A message was never saved. Another attempt would only repeat the job's effects.</exception>
    internal void RequireSaved()
    {
        if (_messages.FirstOrDefault(message => !message.HasSaved()).Subject is not { } subject) return;
        throw new JobFailedException(
            $"The job has returned without saving its outbox message for {subject}. Its other work may be done. "
            + "Add the message inside ExecuteOnceAsync, which saves it. To drop it, call ChangeTracker.Clear() and then SaveChanges.");
    }
}
