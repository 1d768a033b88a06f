namespace Actors.Jobs;

/// <summary>
/// The outbox messages of one job, step, delivery, grain call or web request. If that work forgets to save one, it must not count as
/// succeeded. A cleared context is no excuse, because a batch also clears it to free memory.
/// </summary>
internal sealed class UnsavedWork : IDisposable
{
    /// <summary>A task that the work has started cannot be told from the work, and may be about to save its own message.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly AsyncLocal<UnsavedWork?> Current = new();

    private readonly Lock _gate = new();
    private readonly List<Message> _messages = [];
    private readonly bool _isJob;
    private bool _hasEnded;

    private UnsavedWork(bool isJob) => _isJob = isJob;

    internal static bool IsRunning => Current.Value is not null;

    internal static bool IsInJob => Current.Value is { _isJob: true };

    /// <summary>A task that the work has started can outlive it, and its messages then belong to nobody.</summary>
    public void Dispose()
    {
        lock (_gate) _hasEnded = true;
    }

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static UnsavedWork Begin(bool isJob = false) => Current.Value = new UnsavedWork(isJob);

    /// <summary>Does nothing outside of such work.</summary>
    /// <param name="subject">Names the message.</param>
    /// <param name="settled">Completes when its context tries a save, rolls back, or has unsaved rows too.</param>
    internal static void Add(string subject, Task settled)
    {
        if (Current.Value is not { } work) return;
        lock (work._gate)
        {
            work._messages.RemoveAll(message => message.Settled.IsCompleted || message.Settled == settled);
            if (!work._hasEnded) work._messages.Add(new Message(subject, settled));
        }
    }

    /// <summary>Returns the error of work that has not saved a message; null if it has saved all.</summary>
    /// <param name="noun">What the work is, such as "job".</param>
    internal string? Explain(string noun)
    {
        if (ListUnsaved() is not [var first, ..]) return null;
        return $"The {noun} has returned without saving its outbox message for {first.Subject}. Its other work may be done. "
            + "Add the message inside ExecuteOnceAsync, which saves it. To drop it, call ChangeTracker.Clear() and then SaveChanges.";
    }

    /// <summary>Gives the messages that are unsaved now some time. Returns the subject of one that is still unsaved, or null.</summary>
    internal async Task<string?> FindUnsavedAsync()
    {
        var unsaved = ListUnsaved();
        if (unsaved.Count == 0) return null;

        var settling = Task.WhenAll(unsaved.Select(message => message.Settled));
        await settling.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return unsaved.Find(message => !message.Settled.IsCompleted)?.Subject;
    }

    private List<Message> ListUnsaved()
    {
        lock (_gate) return _messages.FindAll(message => !message.Settled.IsCompleted);
    }

    private sealed record Message(string Subject, Task Settled);
}
