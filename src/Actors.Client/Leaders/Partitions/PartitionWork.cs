using Actors.Leases;
using Microsoft.Extensions.Logging;

namespace Actors.Leaders.Partitions;

/// <summary>The work on one partition in one term, from its start until the group has acknowledged its end.</summary>
internal sealed class PartitionWork : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _lost = new();
    private readonly ILogger? _logger;

    private PartitionWork(PartitionTerm owned, ILogger? logger) => (Owned, _logger) = (owned, logger);

    internal PartitionTerm Owned { get; }

    /// <summary>Completes when the work has ended.</summary>
    internal Task Task { get; private set; } = Task.CompletedTask;

    internal bool StopRequested { get; private set; }

    /// <summary>Whether the work was asked to stop and has ended, so that the partition can move to another member.</summary>
    internal bool HasStopped => StopRequested && Task.IsCompleted;

    /// <summary>Starts the work on another thread: no user code runs before this returns.</summary>
    internal static PartitionWork Start(
        string group, string member, PartitionTerm owned, Func<PartitionContext, CancellationToken, Task> run, ILogger logger)
    {
        var work = new PartitionWork(owned, logger);
        var context = new PartitionContext(group, member, owned, work._stopping.Token, work._lost.Token);
        work.Task = Task.Run(() => run(context, context.Stopping), CancellationToken.None);
        return work;
    }

    /// <summary>
    /// Creates the entry of a partition that this process does not work on and must release: its predecessor with the same member id
    /// owned it.
    /// </summary>
    internal static PartitionWork Inherit(PartitionTerm owned) => new(owned, logger: null) { StopRequested = true };

    internal void Stop()
    {
        StopRequested = true;
        _stopping.CancelInBackground(_logger);
    }

    /// <summary>
    /// Called when the group has acknowledged the end. Cancels both tokens, because the partition may now have another owner.
    /// </summary>
    public void Dispose() => Lose();

    internal void Lose()
    {
        // Lost first, so that a callback of the other token can already see it.
        _lost.CancelInBackground(_logger);
        Stop();
    }
}
