using Actors.Locks;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Lets a job leave its lane when its lock has room. The lock itself still decides: a job that comes too early waits in the lock's line.
/// Use it only on the scheduler of the queue's grain.
/// </summary>
/// <param name="grains">Reaches the locks.</param>
/// <param name="period">How often every silo asks.</param>
/// <param name="logger">The log.</param>
internal sealed partial class HoldGates(IGrainFactory grains, TimeSpan period, ILogger logger)
{
    private const int AskedTogetherMin = 8;

    private static readonly TimeProvider Time = TimeProvider.System;

    /// <summary>How long one pull waits for all its locks, and so delays other classes. A later answer serves a later pull.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan WarningPeriod = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string Name, string Lock), Gate> _gates = [];
    private readonly TimeSpan _kept = (period * 2) + TimeSpan.FromSeconds(3);
    private TimeSpan _waited;
    private long _cleanedAt;
    private long? _warnedAt;
    private long _pull;

    internal void BeginPull()
    {
        _pull++;
        _waited = TimeSpan.Zero;
        if (Time.GetElapsedTime(_cleanedAt) < period) return;
        _cleanedAt = Time.GetTimestamp();
        foreach (var (key, gate) in _gates)
        {
            if (gate.Asking.IsCompleted && Time.GetElapsedTime(gate.AnsweredAt) > _kept) _gates.Remove(key);
        }
    }

    /// <summary>Whether a lock had no room when it was last asked, or has not answered.</summary>
    internal bool WasFull(JobDemand demand, string name, ILookup<string, TakenJob> taken)
        => _gates.TryGetValue((demand.Name, name), out var gate) && taken[name].Count() >= gate.Capacity;

    /// <summary>Returns the first jobs that may run, in their order: as many as are wanted, and one more.</summary>
    internal async Task<List<QueuedJob>> PassAsync(JobDemand demand, List<QueuedJob> waiting, PullReports reports)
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
            if (gate.Pull == _pull || !gate.Asking.IsCompleted) return false;

            // A slow lock would be too late again, so the room that it has reported is used first.
            if (!WasFull(demand, name, taken)) return !gate.WasLate;
            return Time.GetElapsedTime(gate.AnsweredAt) >= period / 2;
        }

        Task AskNextAsync(int first, int count)
        {
            List<string> names = [.. waiting.Skip(first).Select(job => job.Lock).OfType<string>().Distinct().Where(MustAsk).Take(count)];
            return WaitAsync(names.ConvertAll(name => Ask(demand, name, [.. taken[name]], reports)));
        }
    }

    internal void NoteMoved(IEnumerable<TakenJob> jobs)
    {
        foreach (var job in jobs.Where(job => job.Lock is not null))
        {
            var gate = _gates[(job.Name, job.Lock!)];
            gate.MovedAt = Time.GetTimestamp();
            gate.WasLate = false;
        }
    }

    /// <summary>A claim sizes only an idle semaphore, and one with a backlog is never idle.</summary>
    private static async Task<LockDescription> ResizeAsync(ILockGrain grain, LockDescription found, int permits)
    {
        if (!HoldMachine.NeedsResize(found, permits)) return found;
        var reply = await grain.SetPermitsAsync(new SetLockPermits(permits), CancellationToken.None);
        return reply is LockReply.Done ? found with { Permits = permits } : found;
    }

    private async Task WaitAsync(List<Gate> asked)
    {
        var started = Time.GetTimestamp();
        if (_waited < Patience)
        {
            await Task.WhenAll(asked.Where(gate => !gate.HasFailed).Select(gate => gate.Asking)).WaitAsync(Patience - _waited, Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        _waited += Time.GetElapsedTime(started);
        foreach (var gate in asked) gate.WasLate = !gate.Asking.IsCompleted;
    }

    private Gate Ask(JobDemand demand, string name, TakenJob[] taken, PullReports reports)
    {
        if (!_gates.TryGetValue((demand.Name, name), out var gate))
        {
            _gates[(demand.Name, name)] = gate = new Gate { MovedAt = Time.GetTimestamp() };
        }

        gate.Pull = _pull;
        gate.Capacity = 0;
        gate.Asking = AskAsync(gate, demand, name, taken, reports);
        return gate;
    }

    private async Task AskAsync(Gate gate, JobDemand demand, string name, TakenJob[] taken, PullReports reports)
    {
        var isStalled = Time.GetElapsedTime(gate.MovedAt) >= period;
        try
        {
            var grain = grains.GetRecordGrain<ILockGrain>(GrainTypes.Lock, name);
            var found = await grain.DescribeAsync(new DescribeLock(Waiters: isStalled), CancellationToken.None);
            if (gate.Size != demand.HoldPermits && reports.AreAgreed(demand))
            {
                found = await ResizeAsync(grain, found, demand.HoldPermits!.Value);
                gate.Size = demand.HoldPermits;
            }

            gate.Capacity = taken.Length + HoldMachine.RoomOf(found, demand, taken, isStalled);
            gate.HasFailed = false;
        }
        catch (Exception exception)
        {
            gate.HasFailed = true;
            Warn(demand.Name, name, exception);
        }

        gate.AnsweredAt = Time.GetTimestamp();
    }

    /// <summary>The locks of a database or a silo fail together, so one warning speaks for all.</summary>
    private void Warn(string job, string name, Exception exception)
    {
        if (_warnedAt is { } last && Time.GetElapsedTime(last) < WarningPeriod) return;
        _warnedAt = Time.GetTimestamp();
        LogUnanswered(job, name, exception.Message);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Jobs '{Job}' wait, because their lock '{Lock}' has not answered: {Fault}")]
    private partial void LogUnanswered(string job, string @lock, string fault);

    private sealed class Gate
    {
        /// <summary>How many jobs the silos may have taken for the lock; 0 while it is being asked.</summary>
        internal int Capacity { get; set; }

        /// <summary>The declared permits that the lock was last compared with. An operator's later change of its size stays.</summary>
        internal int? Size { get; set; }

        /// <summary>The last call of the lock. It never fails.</summary>
        internal Task Asking { get; set; } = Task.CompletedTask;

        /// <summary>The number of the pull that has made that call.</summary>
        internal long Pull { get; set; }

        /// <summary>Whether that pull has gone on without the answer.</summary>
        internal bool WasLate { get; set; }

        /// <summary>Whether the last call that has ended has failed. No pull waits for such a lock.</summary>
        internal bool HasFailed { get; set; }

        internal long AnsweredAt { get; set; }

        /// <summary>When a job last left the lane.</summary>
        internal long MovedAt { get; set; }
    }
}
