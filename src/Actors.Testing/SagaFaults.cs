namespace Actors.Testing;

/// <summary>The kinds of faults that a <see cref="SagaLab"/> injects. Each run has one fault, at one write or call.</summary>
[Flags]
public enum SagaFaults
{
    /// <summary>No fault: the test runs once, and only time is skipped.</summary>
    None = 0,

    /// <summary>The silo is killed before or after a call, a write of the saga, or a write of an entity that it calls.</summary>
    Kills = 1,

    /// <summary>A call arrives twice, and the saga gets the second reply.</summary>
    RepeatedCalls = 2,

    /// <summary>A call is executed, but its reply comes after the timeout, or no attempt ever gets one.</summary>
    LostReplies = 4,

    /// <summary>A call, or a copy of it, arrives when the saga has ended. If the saga was compensated, that is after the undo.</summary>
    LateCalls = 8,

    /// <summary>All of the above.</summary>
    All = Kills | RepeatedCalls | LostReplies | LateCalls,

    /// <summary>The saga is cancelled during a call, or while it waits. <see cref="All"/> does not include this.</summary>
    Cancellations = 16,
}
