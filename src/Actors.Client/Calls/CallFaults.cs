using Actors.Records;

namespace Actors.Calls;

/// <summary>What the failure of an attempt says about its request.</summary>
internal static class CallFaults
{
    // The last failure is the whole truth only if no earlier attempt may have been carried out.
    internal static Refusal Explain(Exception last, bool mayHaveHappened) => (last as RecordFaultException)?.Code switch
    {
        ActorsErrorCode.RowHeld when mayHaveHappened => Unknown(" A transaction in the database holds the row."),
        _ when mayHaveHappened => Unknown(""),
        ActorsErrorCode.RowHeld => new Refusal(ActorsErrorCode.RowHeld, last.Message),
        ActorsErrorCode.InvalidRequest => new Refusal(ActorsErrorCode.InvalidRequest, last.Message),
        ActorsErrorCode.Unavailable => new Refusal(ActorsErrorCode.Unavailable, last.Message),
        ActorsErrorCode.Overloaded => new Refusal(ActorsErrorCode.Overloaded, last.Message).With("retryAfterSeconds", "1"),
        _ => new Refusal(ActorsErrorCode.Unavailable, "The service did not respond in time. Nothing was changed. Try again."),
    };

    internal static Refusal ExplainMethod(Exception last) => new(
        ActorsErrorCode.OutcomeUnknown,
        "No attempt of the grain's method has succeeded in time, but one may have had its effect. The inner exception has the cause. "
            + (last is TimeoutException ? "If the method needs longer, put [ResponseTimeout] on it." : "Read the grain's state first."));

    private static Refusal Unknown(string reason) => new(
        ActorsErrorCode.OutcomeUnknown,
        $"The outcome of the request is unknown.{reason} Retry with the same request id. If it had none, read the current state first.");

    internal static bool NothingHappened(Exception exception) => exception is RecordFaultException { Code: ActorsErrorCode.Fenced };

    /// <summary>Whether nothing was changed, and an immediate retry would most likely end in the same way.</summary>
    internal static bool NotNow(Exception exception) => exception
        is RecordFaultException { Code: ActorsErrorCode.Overloaded or ActorsErrorCode.RowHeld or ActorsErrorCode.Unavailable }
        or RecordFaultException { IsRefused: true };

    // Orleans passes on exceptions that end a silo's own work in the middle of a call: an activation that fails to start throws a
    // cancellation, a silo that stops disposes its services.
    internal static bool OutcomeIsUnknown(Exception exception) => exception
        is RecordFaultException { Code: ActorsErrorCode.OutcomeUnknown }
        or TimeoutException
        or OrleansException
        or OperationCanceledException
        or ObjectDisposedException;

    /// <summary>Whether a method of the application's was interrupted, as opposed to having an exception as its answer.</summary>
    internal static bool InterruptsMethod(Exception exception) => exception.Unwrap() switch
    {
        ActorsException fault => fault.Code is ActorsErrorCode.OutcomeUnknown or ActorsErrorCode.Unavailable,

        // Orleans' timeouts have no cause. That of a lock which is held has one.
        TimeoutException timeout => timeout.InnerException is null,

        // Orleans wraps what a storage provider throws, also for a state that is too large.
        OrleansException { InnerException: ArgumentException } => false,
        var other => OutcomeIsUnknown(other),
    };
}
