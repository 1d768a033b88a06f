using System.Collections.Immutable;
using System.Threading.Channels;
using Actors.Hosting;
using Actors.RateLimits;
using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Jobs;

/// <summary>
/// Decides which jobs this silo loads. It only spares memory and writes: <see cref="JobSlots"/>, permits and locks enforce the limits.
/// </summary>
internal sealed class JobRoom(SagaRegistry registry, JobSlots slots, HostShutdown shutdown)
{
    private const int PulledMax = 500;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, ClassLoad> _loads = registry.Jobs.All.ToDictionary(job => job.Name, job => new ClassLoad(job));
    private readonly Dictionary<(string Name, string Id), JobTicket> _reserved = [];
    private readonly HashSet<JobTicket> _pulled = [];
    private readonly Channel<bool> _changes = Channel.CreateBounded<bool>(1);
    private long _turns;

    internal bool HasClasses => _loads.Count > 0;

    internal IEnumerable<JobClass> Classes => registry.Jobs.All;

    /// <summary>Returns when a pull may be worthwhile, because of something that has happened since the last return.</summary>
    internal async Task WaitForChangeAsync(CancellationToken stopping) => await _changes.Reader.ReadAsync(stopping).ConfigureAwait(false);

    internal void Signal() => _changes.Writer.TryWrite(true);

    /// <summary>Returns the ticket that a pull has reserved for the job, or a new one if the job may skip the queue; else null.</summary>
    /// <param name="job">The job's class.</param>
    /// <param name="id">The job's id.</param>
    /// <param name="isPulled">Whether the store can scan the queue. Otherwise every job that finds room skips it.</param>
    internal JobTicket? TryAdmit(JobClass job, string id, bool isPulled)
    {
        lock (_lock)
        {
            if (_reserved.Remove((job.Name, id), out var reserved))
            {
                reserved.Stage = TicketStage.Claimed;
                return reserved;
            }

            var load = _loads[job.Name];
            if (isPulled ? !MaySkipQueue(load) : load.Admitted >= job.Limits.ConcurrencyMax + ClassLoad.WaitingMax) return null;
            var ticket = new JobTicket(load, new TakenJob(job.Name, id, Lock: null));
            Count(ticket, isCounted: true);
            return ticket;
        }
    }

    /// <summary>Returns a ticket for a method that still runs without its job.</summary>
    internal JobTicket Occupy(JobClass job)
    {
        lock (_lock)
        {
            var ticket = new JobTicket(_loads[job.Name], new TakenJob(job.Name, Id: "", Lock: null));
            Count(ticket, isCounted: true);
            return ticket;
        }
    }

    /// <summary>Whether the job may wait for its next attempt in memory.</summary>
    internal bool TryPause(JobTicket ticket)
    {
        lock (_lock)
        {
            if (ticket.IsPausing) return true;
            if (ticket.Load is { Backlog: JobBacklog.Ready } or { Pausing: >= ClassLoad.WaitingMax }) return false;
            ticket.Load.Pausing++;
            return ticket.IsPausing = true;
        }
    }

    internal bool HasBacklog(JobClass job)
    {
        lock (_lock) return _loads[job.Name].Backlog == JobBacklog.Ready;
    }

    /// <summary>Notes that this silo has stored a job in the queue whose time has come.</summary>
    internal void NoteQueued(JobClass job)
    {
        lock (_lock) NoteReady(_loads[job.Name]);
    }

    /// <summary>Notes that the grain of a job that was pulled is on this silo, and does not want its ticket.</summary>
    internal bool Decline(string name, string id)
    {
        lock (_lock)
        {
            if (!_reserved.Remove((name, id), out var ticket)) return false;
            ticket.Stage = TicketStage.Declined;
            return true;
        }
    }

    internal void BeginAttempt(JobTicket ticket)
    {
        lock (_lock)
        {
            ticket.HasLeftQueue = true;
            if (ticket.Stage != TicketStage.Closed) Count(ticket, isCounted: true);
        }
    }

    /// <param name="ticket">The job's ticket.</param>
    /// <param name="duration">How long the attempt has had its slot.</param>
    internal void EndAttempt(JobTicket ticket, TimeSpan duration)
    {
        lock (_lock)
        {
            ticket.Load.NoteAttempt(duration);
            Count(ticket, isCounted: false);
        }
    }

    /// <summary>Notes that a job has waited for a slot in vain.</summary>
    internal void NoteStall(JobTicket ticket, TimeSpan waited)
    {
        lock (_lock) ticket.Load.NoteStall(waited, slots.RunningOf(ticket.Load.Job));
    }

    internal void Close(JobTicket ticket)
    {
        lock (_lock) CloseOnce(ticket);
    }

    /// <summary>Closes a ticket, unless its grain has claimed it.</summary>
    internal void Revoke(JobTicket ticket)
    {
        lock (_lock)
        {
            if (ticket.Stage is TicketStage.Claimed or TicketStage.Closed) return;
            if (ticket.Stage == TicketStage.Reserved) _reserved.Remove((ticket.Job.Name, ticket.Job.Id));
            CloseOnce(ticket);
        }
    }

    /// <summary>Deals the free room to the classes whose jobs may run, one job at a time, so that they take turns.</summary>
    /// <param name="permits">The permits that this silo has of each rate limit.</param>
    /// <param name="stopped">The classes that get no room, because they are paused.</param>
    /// <returns>All classes. That which has waited longest for a job comes first.</returns>
    internal List<ClassShare> Deal(Dictionary<StepRateLimit, int> permits, IReadOnlySet<string> stopped)
    {
        lock (_lock)
        {
            List<ClassShare> shares = [.. _loads.Values.OrderBy(load => load.LastTurn).Select(ShareOf)];
            if (shutdown.HasBegun) return shares;

            var hungry = shares.FindAll(share => share.Backlog == JobBacklog.Ready && !stopped.Contains(share.Job.Name));
            var used = shares.Sum(share => share.SlotsUsed);
            foreach (var share in hungry) share.Room = RoomOf(share, used);

            while (hungry.Count > 0)
            {
                var share = hungry.MinBy(one => one.Wanted)!;
                if (share.Wanted >= PulledMax || !Fits(share, used) || !TryTakePermit(share, permits))
                {
                    hungry.Remove(share);
                    continue;
                }

                used -= share.SlotsUsed;
                share.Wanted++;
                used += share.SlotsUsed;
            }

            return shares;
        }
    }

    /// <summary>The jobs that the queue must not offer again, or whose lanes this silo uses.</summary>
    internal ImmutableArray<TakenJob> ListTaken()
    {
        lock (_lock) return [.. _pulled.Where(ticket => !ticket.HasLeftQueue || ticket.Job.Lock is not null).Select(ticket => ticket.Job)];
    }

    /// <summary>Takes the queue's answer for a class, and reserves a ticket for each of its jobs.</summary>
    internal List<JobTicket> Accept(ClassShare share, JobOffer offer, Func<StepPermit?> takePermit)
    {
        lock (_lock)
        {
            var load = _loads[share.Job.Name];
            if (load.News == share.News) load.Backlog = offer.Rest;
            load.Oldest = offer.Oldest;
            if (!offer.Jobs.IsEmpty) load.LastTurn = ++_turns;

            List<JobTicket> tickets = [];
            foreach (var job in offer.Jobs)
            {
                var ticket = new JobTicket(load, job) { Stage = TicketStage.Reserved };
                if (!_reserved.TryAdd((job.Name, job.Id), ticket)) continue;
                ticket.Give(takePermit());
                Count(ticket, isCounted: true);
                _pulled.Add(ticket);
                tickets.Add(ticket);
            }

            return tickets;
        }
    }

    private static bool TryTakePermit(ClassShare share, Dictionary<StepRateLimit, int> permits)
    {
        if (share.Job.Limits.RateLimit is not { } limit) return true;
        if (permits.GetValueOrDefault(limit) == 0) return false;
        permits[limit]--;
        return true;
    }

    /// <summary>Only the queue knows whose turn it is at a rate limit or a Hold.</summary>
    private bool MaySkipQueue(ClassLoad load)
    {
        if (load.Job.Limits is not { RateLimit: null, HoldPermits: null }) return false;
        if (load.Backlog != JobBacklog.Empty) return false;

        // The job is in memory already. A short wait there costs less than the queue, so the first jobs of a class may try it.
        var share = ShareOf(load);
        if (!load.IsMeasured) return load.Admitted < load.Job.Limits.ConcurrencyMax + ClassLoad.WaitingMax;
        if (load.Admitted < share.Ahead) return true;
        return Fits(share, _loads.Values.Sum(other => ShareOf(other).SlotsUsed));
    }

    private ClassShare ShareOf(ClassLoad load) => new(load.Job, load.Backlog, load.News, load.Oldest)
    {
        Admitted = load.Admitted,
        Ahead = load.AheadOf(slots.RunningOf(load.Job)),
    };

    private bool Fits(ClassShare share, int used)
        => share.Admitted + share.Wanted < share.Ahead || slots.Allows(share.Job.Limits, share.SlotsUsed, used);

    /// <summary>How many more jobs the class could load if no other class wanted any.</summary>
    private int RoomOf(ClassShare share, int used)
    {
        var limits = share.Job.Limits;
        var ofSilo = Math.Max(1, slots.SiloMax - used + share.SlotsUsed);
        var allowed = limits.DeclaresConcurrency ? limits.ConcurrencyMax : Math.Min(limits.ConcurrencyMax, ofSilo);
        return Math.Clamp(allowed + share.Ahead - share.Admitted, 0, PulledMax);
    }

    private void Count(JobTicket ticket, bool isCounted)
    {
        if (ticket.IsCounted == isCounted) return;
        ticket.IsCounted = isCounted;
        ticket.Load.Admitted += isCounted ? 1 : -1;
        if (!isCounted && _loads.Values.Any(load => load.Backlog == JobBacklog.Ready)) Signal();
    }

    private void CloseOnce(JobTicket ticket)
    {
        if (ticket.Stage == TicketStage.Closed) return;
        ticket.Stage = TicketStage.Closed;
        ticket.TakePermit()?.Dispose();
        Count(ticket, isCounted: false);
        if (ticket.IsPausing) ticket.Load.Pausing--;
        if (!_pulled.Remove(ticket) || ticket.Load.Job.Limits.HoldPermits is null) return;

        // Its lock is free now, also for other classes.
        NoteReady(ticket.Load);
        foreach (var blocked in _loads.Values.Where(load => load.Backlog == JobBacklog.Blocked)) NoteReady(blocked);
    }

    private void NoteReady(ClassLoad load)
    {
        load.News++;
        load.Backlog = JobBacklog.Ready;
        Signal();
    }
}

/// <summary>A class at one moment, with the room that it gets in one pull.</summary>
/// <param name="Job">The class.</param>
/// <param name="Backlog">What waits in its queue.</param>
/// <param name="News">The value of <see cref="ClassLoad.News"/>.</param>
/// <param name="Oldest">The value of <see cref="ClassLoad.Oldest"/>.</param>
internal sealed record ClassShare(JobClass Job, JobBacklog Backlog, long News, DateTimeOffset? Oldest)
{
    /// <inheritdoc cref="ClassLoad.Admitted"/>
    internal required int Admitted { get; init; }

    /// <inheritdoc cref="ClassLoad.AheadOf"/>
    internal required int Ahead { get; init; }

    /// <summary>How many jobs it could load if it had the permits, and no other class wanted any.</summary>
    internal int Room { get; set; }

    /// <summary>How many jobs it asks for.</summary>
    internal int Wanted { get; set; }

    /// <summary>The slots that its jobs will keep for a while, with those that it asks for.</summary>
    internal int SlotsUsed => Math.Clamp(Admitted + Wanted - Ahead, 0, Job.Limits.ConcurrencyMax);
}
