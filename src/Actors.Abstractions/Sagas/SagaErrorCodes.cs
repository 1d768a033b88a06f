namespace Actors.Sagas;

/// <summary>The codes of <see cref="SagaError"/> that do not come from a step's target.</summary>
public static class SagaErrorCodes
{
    /// <summary>The saga was cancelled.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>The saga did not reach its pivot by its deadline.</summary>
    public const string Deadline = "deadline";

    /// <summary>An operator terminated the saga.</summary>
    public const string Terminated = "terminated";

    /// <summary>An attempt took longer than the step's timeout.</summary>
    public const string Timeout = "timeout";

    /// <summary>The call failed, and it is unknown whether the command was executed.</summary>
    public const string CallFailed = "call-failed";

    /// <summary>The service outside of the cluster still works on the step's request. The same request is sent again later.</summary>
    public const string UnderWay = "under-way";

    /// <summary>The service has worked on the step's request for longer than the step allows.</summary>
    public const string InProgressExpired = "in-progress-expired";

    /// <summary>The request was not sent, because of the step's circuit breaker or concurrency limit. It uses no attempt.</summary>
    public const string HeldBack = "held-back";

    /// <summary>The service has done the step, but a later step needs its response, which cannot be read.</summary>
    public const string UnreadableReply = "unreadable-reply";

    /// <summary>A 2xx response is neither the success nor a refusal that the request declares, so the request is in doubt.</summary>
    public const string UnexpectedReply = "unexpected-reply";

    /// <summary>The signal that a step waits for did not arrive in time.</summary>
    public const string NoSignal = "no-signal";

    /// <summary>The time that a wait has computed is no duration of 0 s to 365 days, and no date within a year.</summary>
    public const string InvalidTime = "invalid-time";

    /// <summary>Only in the history: the date of a wait had passed when the saga reached it.</summary>
    public const string TimePassed = "time-passed";

    /// <summary>It was unknown for too long whether the command was executed: its target no longer has the receipt.</summary>
    public const string DoubtExpired = "doubt-expired";

    /// <summary>A request is in doubt, and the definition now makes one with another address, key or body. That was not sent.</summary>
    public const string RequestChanged = "request-changed";

    /// <summary>The service has answered the step's key before, for another saga. That one may have undone the step.</summary>
    public const string KeyTaken = "key-taken";

    /// <summary>The store was restored, and the saga may have done or undone steps in the time that was lost.</summary>
    public const string Restored = "restored";

    /// <summary>The definition's code threw an exception instead of making the command.</summary>
    public const string DefinitionFailed = "definition-failed";

    /// <summary>The step's own <c>Idempotency-Key</c> cannot be used, for example because it is empty. The request was not sent.</summary>
    public const string InvalidKey = "invalid-idempotency-key";

    /// <summary>This build does not have the definition in the version of the saga.</summary>
    public const string DefinitionMissing = "definition-missing";

    /// <summary>This build does not have the service or the grain class that the step calls. Nothing was called.</summary>
    public const string TargetMissing = "target-missing";

    /// <summary>This build cannot read the input or a result of the saga, because their type has changed.</summary>
    public const string Unreadable = "unreadable";

    /// <summary>This build has the definition in the version of the saga, but with different steps.</summary>
    public const string DefinitionChanged = "definition-changed";

    /// <summary>Too many processes ended while they executed this step.</summary>
    public const string Poison = "poison";

    /// <summary>The step's result does not fit into the saga's record.</summary>
    public const string TooLarge = "too-large";

    /// <summary>The list of a loop has more than <see cref="SagaRules.ItemsMax"/> items. None of them was started.</summary>
    public const string TooManyItems = "too-many-items";

    /// <summary>The list of a loop is null or not an array, or one of its items is null. None of them was started.</summary>
    public const string InvalidItems = "invalid-items";

    /// <summary>The saga waits for a child that is stuck. It continues by itself when that child has ended.</summary>
    public const string ChildStuck = "child-stuck";

    /// <summary>An operator has terminated the step's child, so the step is neither done nor undone.</summary>
    public const string ChildTerminated = "child-terminated";

    /// <summary>Another saga has the id of the step's child. The child was not started.</summary>
    public const string SagaIdTaken = "saga-id-taken";

    /// <summary>The step's child would have more than 8 ancestors. It was not started.</summary>
    public const string TooDeep = "too-deep";

    /// <summary>The numbers of children of the saga and its ancestors multiply to more than 10,000. The child was not started.</summary>
    public const string TooManyChildren = "too-many-children";

    /// <summary>The saga waited for a lock whose holder waited for the saga.</summary>
    public const string Deadlock = "deadlock";

    /// <summary>An operator has broken a lock that the saga held.</summary>
    public const string LockBroken = "lock-broken";

    /// <summary>The saga did not get a lock within the timeout of its <c>Hold</c>.</summary>
    public const string LockTimeout = "lock-timeout";

    /// <summary>Only in the history: the semaphore that the saga got has another size than the step declares.</summary>
    public const string PermitsDiffer = "permits-differ";

    /// <summary>The code with which the target of an undo says that it cannot know whether the step was executed.</summary>
    internal const string NoReceipt = "no-receipt";
}
