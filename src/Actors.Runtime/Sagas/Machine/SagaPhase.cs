namespace Actors.Sagas;

/// <summary>What a saga is doing. It is not stored: <see cref="SagaPhases.Phase"/> computes it from the row.</summary>
internal enum SagaPhase
{
    /// <summary>There is no row.</summary>
    Absent = 0,

    /// <summary>A driver sends the requests of a step. One of them may be in flight.</summary>
    Calling,

    /// <summary>A driver sends the requests of an undo. One of them may be in flight.</summary>
    Undoing,

    /// <summary>The driver has stopped. The next sweep gives the saga a new one.</summary>
    HandedOver,

    /// <summary>The saga is at a step that waits for a signal or for a time.</summary>
    Waiting,

    /// <summary>An attempt has failed, and the time of the next one is stored.</summary>
    Delayed,

    /// <summary>The last silo that had the saga could not execute it. Users see the status "waiting".</summary>
    AwaitingBuild,

    /// <summary>An operator has paused the saga.</summary>
    Paused,

    /// <summary>The saga can neither continue nor compensate by itself.</summary>
    Stuck,

    /// <summary>The saga is completed, compensated or terminated.</summary>
    Ended,
}

/// <summary>Computes the phase of a saga, and answers questions about phases.</summary>
internal static class SagaPhases
{
    public static SagaPhase Phase(this SagaState? saga) => saga switch
    {
        null => SagaPhase.Absent,
        { Status: SagaStatus.Completed or SagaStatus.Compensated or SagaStatus.Terminated } => SagaPhase.Ended,
        { Status: SagaStatus.Stuck } => SagaPhase.Stuck,
        { Status: SagaStatus.Paused } => SagaPhase.Paused,
        { Status: SagaStatus.Waiting } => SagaPhase.AwaitingBuild,

        // Both sleep until a stored time, but only a delay follows a failure.
        { RetryAt: not null, LastError: null } => SagaPhase.Waiting,
        { RetryAt: not null } => SagaPhase.Delayed,
        { Driver: null } => SagaPhase.HandedOver,
        { Direction: SagaDirection.Forward } => SagaPhase.Calling,
        _ => SagaPhase.Undoing,
    };

    /// <summary>Whether the saga sleeps until a child or a lock notifies it.</summary>
    public static bool AwaitsNotice(this SagaState saga) => saga is { AwaitedNews: not null, RetryAt: not null };

    /// <summary>Whether an activation drives the saga. It can have requests in flight that the stored saga does not know of.</summary>
    public static bool HasDriver(this SagaPhase phase) => phase is SagaPhase.Calling or SagaPhase.Undoing;

    /// <summary>Whether the saga's next request can be sent at once.</summary>
    public static bool IsReady(this SagaPhase phase) => phase.HasDriver() || phase == SagaPhase.HandedOver;

    /// <summary>Whether the saga is only a row with a due time. It needs no activation until then.</summary>
    public static bool IsAsleep(this SagaPhase phase) => phase is SagaPhase.Waiting or SagaPhase.Delayed;

    /// <summary>Whether the saga's status is "running" or "compensating".</summary>
    public static bool IsActive(this SagaPhase phase) => phase.IsReady() || phase.IsAsleep();

    /// <summary>Whether the saga continues without an operator.</summary>
    public static bool ContinuesByItself(this SagaPhase phase) => phase.IsActive() || phase == SagaPhase.AwaitingBuild;

    /// <summary>Whether the saga has no due time, and stays where it is until someone acts.</summary>
    public static bool IsHalted(this SagaPhase phase) => phase is SagaPhase.Paused or SagaPhase.Stuck;

    /// <summary>The status of an active saga that moves in this direction.</summary>
    public static SagaStatus ActiveStatus(this SagaDirection direction)
        => direction == SagaDirection.Forward ? SagaStatus.Running : SagaStatus.Compensating;
}
