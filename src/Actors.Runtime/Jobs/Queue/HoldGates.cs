using Actors.Locks;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Lets a job leave its lane when its lock has room. The lock itself still decides: a job that comes too early waits in the lock's line.
/// Use it only on the scheduler of the queue's grain.
/// </summary>
/// <param name="grains">Reaches the locks.</param>
/// <param name="period">How long a lock counts as full without being asked again.</param>
/// <param name="logger">The log.</param>
internal sealed partial class HoldGates(IGrainFactory grains, TimeSpan period, ILogger logger)
{
    private const int AskedTogetherMin = 8;

    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(2);

    private readonly Dictionary<(string Name, string Lock), Gate> _gates = [];
    private readonly TimeSpan _kept = (period * 2) + TimeSpan.FromSeconds(3);
    private long _cleanedAt;
    private long _pull;

    internal void BeginPull()
    {
        _pull++;
        if (Time.GetElapsedTime(_cleanedAt) < period) return;
        _cleanedAt = Time.GetTimestamp();
        foreach (var (key, gate) in _gates)
        {
            if (Time.GetElapsedTime(gate.AskedAt) > _kept) _gates.Remove(key);
        }
    }

    /// <summary>Returns the first jobs that may run, in their order: as many as are wanted, and one more.</summary>
    internal async Task<List<QueuedJob>> PassAsync(
        JobDemand demand, List<QueuedJob> waiting, PullReports reports, CancellationToken cancellationToken)
    {
        var taken = reports.ByLock();
        Dictionary<string, int> passed = [];
        List<QueuedJob> ready = [];
        foreach (var (index, job) in waiting.Index())
        {
            if (ready.Count > demand.Wanted) break;
            if (job.Lock is { } name)
            {
                if (MustAsk(name)) await AskNextAsync(index, Math.Max(AskedTogetherMin, demand.Wanted + 1 - ready.Count));
                var before = passed.GetValueOrDefault(name);
                if (taken[name].Count() + before >= _gates[(demand.Name, name)].Capacity) continue;
                passed[name] = before + 1;
            }

            ready.Add(job);
        }

        return ready;

        bool MustAsk(string name)
        {
            if (!_gates.TryGetValue((demand.Name, name), out var gate)) return true;
            if (gate.Pull == _pull) return false;
            return taken[name].Count() < gate.Capacity || Time.GetElapsedTime(gate.AskedAt) >= period / 2;
        }

        Task AskNextAsync(int first, int count)
        {
            List<string> names = [.. waiting.Skip(first).Select(job => job.Lock).OfType<string>().Distinct().Where(MustAsk).Take(count)];
            return Task.WhenAll(names.Select(name => AskAsync(demand, name, [.. taken[name]], reports, cancellationToken)));
        }
    }

    internal void NoteMoved(IEnumerable<TakenJob> jobs)
    {
        foreach (var job in jobs.Where(job => job.Lock is not null)) _gates[(job.Name, job.Lock!)].MovedAt = Time.GetTimestamp();
    }

    private async Task AskAsync(JobDemand demand, string name, TakenJob[] taken, PullReports reports, CancellationToken cancellationToken)
    {
        if (!_gates.TryGetValue((demand.Name, name), out var gate))
        {
            _gates[(demand.Name, name)] = gate = new Gate { MovedAt = Time.GetTimestamp() };
        }

        var isStalled = Time.GetElapsedTime(gate.MovedAt) >= period;
        gate.Pull = _pull;
        try
        {
            var grain = grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, name);
            var found = await grain.DescribeAsync(new DescribeLock(Waiters: isStalled), cancellationToken)
                .WaitAsync(AnswerMax, Time, cancellationToken);
            if (gate.Size != demand.HoldPermits && reports.AreAgreed(demand))
            {
                found = await ResizeAsync(grain, found, demand.HoldPermits!.Value, cancellationToken);
                gate.Size = demand.HoldPermits;
            }

            gate.Capacity = taken.Length + HoldMachine.RoomOf(found, demand, taken, isStalled);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            gate.Capacity = 0;
            LogUnanswered(demand.Name, name, exception.Message);
        }

        gate.AskedAt = Time.GetTimestamp();
    }

    /// <summary>A claim sizes only an idle semaphore, and one with a backlog is never idle.</summary>
    private static async Task<LockDescription> ResizeAsync(
        ILockGrain grain, LockDescription found, int permits, CancellationToken cancellationToken)
    {
        if (!HoldMachine.NeedsResize(found, permits)) return found;
        var resizing = grain.SetPermitsAsync(new SetLockPermits(permits), cancellationToken);
        var reply = await resizing.WaitAsync(AnswerMax, Time, cancellationToken);
        return reply is LockReply.Done ? found with { Permits = permits } : found;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Jobs '{Job}' wait, because their lock '{Lock}' has not answered: {Fault}")]
    private partial void LogUnanswered(string job, string @lock, string fault);

    private sealed class Gate
    {
        /// <summary>How many jobs the silos may have taken for the lock.</summary>
        internal int Capacity { get; set; }

        /// <summary>The declared permits that the lock was last compared with. An operator's later change of its size stays.</summary>
        internal int? Size { get; set; }

        internal long Pull { get; set; }

        internal long AskedAt { get; set; }

        internal long MovedAt { get; set; }
    }
}
