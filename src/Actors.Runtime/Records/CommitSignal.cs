namespace Actors.Records;

/// <summary>Wakes the calls that wait for a record's next commit. It runs on the owning grain's scheduler.</summary>
internal sealed class CommitSignal
{
    private TaskCompletionSource? _next;

    /// <summary>Completes at the next commit, or when the activation begins to end.</summary>
    internal Task Next => (_next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    internal void Raise()
    {
        _next?.SetResult();
        _next = null;
    }
}
