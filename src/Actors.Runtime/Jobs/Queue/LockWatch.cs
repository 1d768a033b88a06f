using Actors.Locks;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Asks the locks of lanes that stay full, once a period and in the background. That finds the jobs which have left a lock's line, and a
/// semaphore of another size. Use it only on the scheduler of the queue's grain.
/// </summary>
internal sealed partial class LockWatch(IGrainFactory grains, TimeSpan period, TimeProvider time, ILogger logger)
{
    private const int AskedMax = 200;

    private readonly Dictionary<ClassQueue, Watched> _classes = [];

    internal void AskDue(ClassQueue queue, JobDemand demand)
    {
        if (demand.HoldPermits is not { } permits) return;
        if (!_classes.TryGetValue(queue, out var watched)) _classes[queue] = watched = new Watched();
        if (time.GetElapsedTime(watched.LookedAt) < period / 2) return;
        watched.LookedAt = time.GetTimestamp();

        var lanes = queue.PassedLanes.Concat(queue.Lanes.Remembered).ToHashSet();
        foreach (var gone in watched.Locks.Keys.Except(lanes).ToList()) watched.Locks.Remove(gone);
        foreach (var lane in lanes) watched.Locks.TryAdd(lane, new WatchedLock());

        var idle = watched.Locks.Where(one => one.Value.Asking.IsCompleted).OrderBy(one => one.Value.AskedAt);
        foreach (var (lane, known) in idle.Take(AskedMax).ToList())
        {
            known.AskedAt = time.GetTimestamp();
            known.Asking = AskAsync(queue, lane, known, permits);
        }
    }

    /// <summary>A request sizes only an idle semaphore, and one with a backlog is never idle.</summary>
    private static async Task<LockDescription> ResizeAsync(ILockGrain grain, LockDescription found, int permits)
    {
        var needsResize = permits > 1 && found.Mode == LockMode.Semaphore && found.Permits != permits;
        if (!needsResize) return found;

        var reply = await grain.SetPermitsAsync(new SetLockPermits(permits), CancellationToken.None);
        return reply is LockReply.Done ? found with { Permits = permits } : found;
    }

    private async Task AskAsync(ClassQueue queue, string lane, WatchedLock known, int permits)
    {
        // Before the call, because a job that reaches the lock later may be missing from the answer.
        var left = queue.Lanes.ListAt(lane);
        try
        {
            var grain = grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, lane);
            var found = await grain.DescribeAsync(new DescribeLock(Waiters: left.Count > 0), CancellationToken.None);
            if (known.ComparedWith != permits && queue.AreAgreed(permits))
            {
                found = await ResizeAsync(grain, found, permits);
                known.ComparedWith = permits;
            }

            var present = found.Holders.Select(one => one.Claimant).Concat(found.Waiters.Select(one => one.Claimant)).ToHashSet();
            var isWhole = (found.Waiting ?? 0) <= found.Waiters.Length;
            var gone = left.Where(id => !present.Contains($"{queue.Kind}/{id}"));

            var isOtherSize = permits > 1 && found is { Mode: LockMode.Semaphore, Holders.IsEmpty: false } && found.Permits != permits;
            queue.Lanes.Learn(lane, isOtherSize ? found.Permits : null, isWhole ? gone : []);
        }
        catch (Exception exception)
        {
            // The jobs that ask this lock warn of it.
            LogUnanswered(exception, lane);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The queue of jobs could not ask the lock '{Lock}'. Retrying.")]
    private partial void LogUnanswered(Exception exception, string @lock);

    private sealed class Watched
    {
        internal Dictionary<string, WatchedLock> Locks { get; } = [];

        internal long LookedAt { get; set; }
    }

    private sealed class WatchedLock
    {
        /// <summary>The last call. It never fails.</summary>
        internal Task Asking { get; set; } = Task.CompletedTask;

        internal long AskedAt { get; set; }

        /// <summary>The declared permits that the lock was last compared with. An operator's later change of its size stays.</summary>
        internal int? ComparedWith { get; set; }
    }
}
