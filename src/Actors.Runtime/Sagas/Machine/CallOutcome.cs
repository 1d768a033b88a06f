namespace Actors.Sagas;

/// <summary>How one attempt has ended. The cases are closed.</summary>
internal abstract record CallOutcome
{
    private CallOutcome()
    {
    }

    /// <summary>The target has executed the request.</summary>
    /// <param name="Result">Its reply as JSON text.</param>
    public sealed record Done(string Result) : CallOutcome
    {
        /// <summary>The result of a step that has none.</summary>
        internal const string NoResult = "null";

        /// <inheritdoc cref="SagaResult.Unchanged"/>
        public bool Unchanged { get; init; }

        /// <summary>Whether the result was dropped, because it does not fit into the saga's record.</summary>
        public bool IsTooLarge { get; init; }

        /// <summary>
        /// Whether this is the result of a step in doubt, which the attempt of an undo has repeated instead of sending the undo.
        /// </summary>
        public bool IsOfStep { get; init; }
    }

    /// <summary>The attempt has no result.</summary>
    /// <param name="Kind">What that says about the request.</param>
    /// <param name="Code">The error's code; see <see cref="SagaError"/>.</param>
    /// <param name="Detail">The error's message.</param>
    public sealed record Failed(FailureKind Kind, string Code, string Detail) : CallOutcome
    {
        /// <summary>How long the target asks not to be called again.</summary>
        public TimeSpan RetryAfter { get; init; }

        /// <summary>Whether a rate limit has held the request back. <see cref="RetryAfter"/> is then the whole delay.</summary>
        public bool WaitsForPermit { get; init; }

        /// <summary>Who notifies the saga when it should ask again; null if the saga must ask by itself.</summary>
        public SagaWaitReason? Notifier { get; init; }

        /// <summary>Whether the refusal can come from something in front of the target, such as a gateway.</summary>
        public bool IsUndeclared { get; init; }

        /// <summary>The step whose result the definition has tried to read, although that step has none. Otherwise null.</summary>
        public string? MissingResult { get; init; }

        /// <summary>What the application's code has thrown, or null. It goes to the log, and is never stored.</summary>
        public Exception? Exception { get; init; }
    }
}

/// <summary>Why an attempt has no result. The first six kinds had no effect, and the others may have had one.</summary>
internal enum FailureKind
{
    Unknown = 0,

    /// <summary>The target has decided against the request.</summary>
    Refused,

    /// <summary>The definition could not make the request, so nothing was sent.</summary>
    Invalid,

    /// <summary>The target was unavailable, or has refused with a code that the step retries.</summary>
    Transient,

    /// <summary>The silo did not send the request: to spare a busy service, or because the saga no longer wants it.</summary>
    HeldBack,

    /// <summary>This build, or that of the target, cannot execute the request.</summary>
    NeedsBuild,

    /// <summary>The service has repeated its response to another saga with the same key.</summary>
    Replayed,

    /// <summary>There was no clear reply. A repeat can tell what has happened.</summary>
    Unanswered,

    /// <summary>The target still works on the request.</summary>
    InProgress,

    /// <summary>There was no clear reply, and no repeat would get one.</summary>
    Undecidable,

    /// <summary>As <see cref="Undecidable"/>, but an undo would not be safe either.</summary>
    NeedsOperator,

    /// <summary>A method has begun to run, and has then met data that this build cannot read.</summary>
    NeedsBuildMidway,
}

/// <summary>What the kinds of failures have in common.</summary>
internal static class FailureKinds
{
    /// <summary>Whether this attempt may have been executed. Earlier attempts have their own doubt.</summary>
    public static bool MayHaveRun(this FailureKind kind) => kind
        is FailureKind.Unanswered
        or FailureKind.InProgress
        or FailureKind.Undecidable
        or FailureKind.NeedsOperator
        or FailureKind.NeedsBuildMidway;

    /// <summary>Whether another attempt of the same request would end in the same way.</summary>
    public static bool IsFinal(this FailureKind kind) => kind
        is FailureKind.Refused
        or FailureKind.Invalid
        or FailureKind.Replayed
        or FailureKind.Undecidable
        or FailureKind.NeedsOperator;

    /// <summary>Whether the request only has to wait. That uses none of its attempts.</summary>
    public static bool IsPending(this FailureKind kind) => kind is FailureKind.InProgress or FailureKind.HeldBack;
}
