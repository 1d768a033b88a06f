using Actors.RateLimits;

namespace Actors.Jobs;

/// <summary>A silo's promise of room to one job, from before the write that gives it a driver until that driver has stopped.</summary>
/// <param name="load">The job's class.</param>
/// <param name="job">The job.</param>
internal sealed class JobTicket(ClassLoad load, TakenJob job)
{
    private StepPermit? _permit;

    internal ClassLoad Load => load;

    internal TakenJob Job => job;

    internal TicketStage Stage { get; set; } = TicketStage.Claimed;

    /// <summary>Whether it counts in <see cref="ClassLoad.Admitted"/>. Between two attempts it does not.</summary>
    internal bool IsCounted { get; set; }

    /// <summary>Whether it counts in <see cref="ClassLoad.Pausing"/>.</summary>
    internal bool IsPausing { get; set; }

    /// <summary>Whether the write that gives the job its driver has ended, so that the queue no longer has the job.</summary>
    internal bool HasLeftQueue { get; set; }

    internal void Give(StepPermit? permit) => _permit = permit;

    /// <summary>Returns the permit of the first attempt once; otherwise null.</summary>
    internal StepPermit? TakePermit() => Interlocked.Exchange(ref _permit, null);
}

/// <summary>How far a ticket is on the way to its job.</summary>
internal enum TicketStage
{
    /// <summary>The silo has pulled the job, and calls its grain.</summary>
    Reserved,

    /// <summary>The grain is on this silo, and has not taken the ticket.</summary>
    Declined,

    /// <summary>The grain has the ticket, and closes it.</summary>
    Claimed,

    Closed,
}
