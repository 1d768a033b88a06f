using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>
/// Counts the attempts that run on this silo, for each class and for all together. Classes that wait take turns. Use it only on the
/// <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobSlots(
    JobClasses classes, IOptions<JobQueueOptions> options, [FromKeyedServices(Clocks.Real)] TimeProvider realTime)
{
    /// <summary>The most jobs of a class that are claimed before they have a slot.</summary>
    private const int AheadMax = 256;

    private const int PulledMax = 500;

    /// <summary>A class claims as many jobs ahead as it ends in this time, so that its slots do not stay empty during a commit.</summary>
    private static readonly TimeSpan Lookahead = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<JobClass, Line> _lines = classes.All.ToDictionary(job => job, job => new Line(job.Settings));
    private readonly int _siloMax = options.Value.ConcurrencyMax;
    private int _running;
    private int _waiting;
    private long _grants;

    /// <summary>Whether a class can take one more job: it has a free slot, or will have one soon.</summary>
    internal bool HasRoom(JobClass job)
    {
        var line = _lines[job];
        return Allows(line.Settings, line.Running, _running) || line.Waiting.Count < AheadOf(line);
    }

    /// <summary>Returns how many jobs a class could take if no other class wanted any.</summary>
    internal int RoomOf(JobClass job) => Share([job], _ => true)[0];

    /// <summary>Deals the free room to classes, one job at a time, so that they take turns. Returns how many jobs each gets.</summary>
    /// <param name="jobs">The classes. An earlier one is served first.</param>
    /// <param name="tryTakePermit">Is asked for each job that a class would get.</param>
    internal int[] Share(IReadOnlyList<JobClass> jobs, Func<JobClass, bool> tryTakePermit)
    {
        var shares = new int[jobs.Count];
        var free = jobs.Select(job => _lines[job]).Select(line => (line.Running, Ahead: AheadOf(line) - line.Waiting.Count)).ToArray();
        var used = _running;
        for (var hungry = new Queue<int>(Enumerable.Range(0, jobs.Count)); hungry.TryDequeue(out var next);)
        {
            var hasSlot = Allows(jobs[next].Settings, free[next].Running, used);
            if (!hasSlot && free[next].Ahead <= 0) continue;
            if (shares[next] == PulledMax || !tryTakePermit(jobs[next])) continue;

            if (hasSlot) (free[next].Running, used) = (free[next].Running + 1, used + 1);
            else free[next].Ahead--;
            shares[next]++;
            hungry.Enqueue(next);
        }

        return shares;
    }

    /// <summary>Returns a slot, or a place in the line for one. Dispose it in both cases.</summary>
    internal Slot Request(JobClass job)
    {
        var line = _lines[job];
        var slot = new Slot(this, line);
        if (Allows(line.Settings, line.Running, _running))
        {
            Grant(slot);
            return slot;
        }

        slot.Place = line.Waiting.AddLast(slot);
        _waiting++;
        return slot;
    }

    /// <summary>Notes the end of an attempt. Only short ones let a class claim ahead, because long ones also end in bursts.</summary>
    internal void NoteAttempt(JobClass job, TimeSpan duration)
    {
        if (duration >= Lookahead) return;
        var line = _lines[job];
        Roll(line);
        line.EndedNow++;
    }

    /// <summary>A class can always run one job, or as many as it declares.</summary>
    private bool Allows(JobSettings settings, int ofClass, int ofSilo)
    {
        if (ofClass >= settings.ConcurrencyMax) return false;
        if (ofClass == 0 || settings.DeclaredConcurrency is not null) return true;
        return ofSilo < _siloMax;
    }

    /// <summary>A job that has a permit or a lock must not wait, because others wait for those.</summary>
    private int AheadOf(Line line)
    {
        // Without a place in the line, a class would never get a slot of the silo that others are waiting for.
        var waitsForSilo = line.Running < line.Settings.ConcurrencyMax && _running >= _siloMax;
        var least = waitsForSilo && _waiting > line.Waiting.Count ? 1 : 0;
        if (line.Settings.HasSharedLimit) return least;

        Roll(line);
        return Math.Clamp(Math.Max(line.EndedNow, line.EndedBefore), least, AheadMax);
    }

    private void Roll(Line line)
    {
        var age = realTime.GetElapsedTime(line.CountedSince);
        if (age < Lookahead) return;

        line.EndedBefore = age < Lookahead * 2 ? line.EndedNow : 0;
        line.EndedNow = 0;
        line.CountedSince = realTime.GetTimestamp();
    }

    private void Grant(Slot slot)
    {
        _running++;
        slot.Line.Running++;
        slot.Line.LastGrant = ++_grants;
        slot.Settle(isGranted: true);
    }

    private void Leave(Slot slot)
    {
        slot.Line.Waiting.Remove(slot.Place!);
        slot.Place = null;
        _waiting--;
    }

    private void Free(Line freed)
    {
        _running--;
        freed.Running--;
        while (_waiting > 0 && FindNext() is { Waiting.First.Value: { } next })
        {
            Leave(next);
            Grant(next);
        }
    }

    /// <summary>Returns the class that may run another job, and runs the fewest.</summary>
    private Line? FindNext()
    {
        Line? next = null;
        foreach (var line in _lines.Values)
        {
            if (line.Waiting.Count == 0 || !Allows(line.Settings, line.Running, _running)) continue;
            if (next is null || (line.Running, line.LastGrant).CompareTo((next.Running, next.LastGrant)) < 0) next = line;
        }

        return next;
    }

    /// <summary>The slots of one class.</summary>
    internal sealed class Line(JobSettings settings)
    {
        internal JobSettings Settings => settings;

        internal LinkedList<Slot> Waiting { get; } = [];

        internal int Running { get; set; }

        internal long LastGrant { get; set; }

        internal long CountedSince { get; set; }

        internal int EndedNow { get; set; }

        internal int EndedBefore { get; set; }
    }

    /// <summary>The right to run one attempt, or the wait for it.</summary>
    internal sealed class Slot(JobSlots slots, Line line) : IDisposable
    {
        private TaskCompletionSource? _settled;

        internal Line Line => line;

        internal bool IsGranted { get; private set; }

        /// <summary>Its place in the line; null if it does not wait.</summary>
        internal LinkedListNode<Slot>? Place { get; set; }

        /// <summary>Completes when it is granted or disposed.</summary>
        internal Task Settled
            => Place is null ? Task.CompletedTask : (_settled ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

        internal void Settle(bool isGranted)
        {
            IsGranted = isGranted;
            _settled?.TrySetResult();
        }

        public void Dispose()
        {
            var wasGranted = IsGranted;
            if (Place is not null) slots.Leave(this);
            Settle(isGranted: false);
            if (wasGranted) slots.Free(line);
        }
    }
}
