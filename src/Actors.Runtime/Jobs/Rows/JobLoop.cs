namespace Actors.Jobs;

/// <summary>
/// The one scheduler of a silo's rows, runs, slots and watchers. As in a grain, code between two awaits is atomic, so none of them needs a
/// lock. The application's code never runs here.
/// </summary>
internal sealed class JobLoop
{
    private readonly TaskFactory _tasks = new(
        CancellationToken.None,
        TaskCreationOptions.DenyChildAttach,
        TaskContinuationOptions.None,
        new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);

    /// <summary>Runs work for a caller, in its context.</summary>
    internal Task<T> RunAsync<T>(Func<Task<T>> work) => _tasks.StartNew(work).Unwrap();

    /// <summary>Runs work that has nothing of the caller: no tenant, trace or name.</summary>
    internal Task Start(Func<Task> work)
    {
        if (ExecutionContext.IsFlowSuppressed()) return _tasks.StartNew(work).Unwrap();
        using (ExecutionContext.SuppressFlow()) return _tasks.StartNew(work).Unwrap();
    }
}
