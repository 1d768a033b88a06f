using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>How a silo's turn with a job has ended. The cases are closed.</summary>
internal abstract record AttemptOutcome
{
    private AttemptOutcome()
    {
    }

    /// <summary>Whether the job's method may have had effects.</summary>
    internal bool HasBegun => this is not (HeldBack or InLine or NeedsBuild);

    /// <summary>Returns the same outcome without what the application's code has said, so that it can always be stored.</summary>
    internal AttemptOutcome WithoutTexts() => this switch
    {
        Failed failed => new Failed(new JobError(SagaErrorCodes.CallFailed, RecordFaults.TextNotStored), Exception: null, failed.IsFinal),
        NeedsBuild missing => new NeedsBuild(JobErrors.NeedsBuild(missing.Error.Code, RecordFaults.TextNotStored)),
        HeldBack heldBack => heldBack with { Reason = RecordFaults.TextNotStored },
        _ => this,
    };

    /// <summary>The method has done its work.</summary>
    internal sealed record Returned : AttemptOutcome
    {
        internal static Returned Instance { get; } = new();
    }

    /// <summary>The attempt has failed.</summary>
    /// <param name="Error">Why.</param>
    /// <param name="Exception">What the application's code has thrown, or null.</param>
    /// <param name="IsFinal">Whether another attempt would not help.</param>
    internal sealed record Failed(JobError Error, Exception? Exception, bool IsFinal = false) : AttemptOutcome;

    /// <summary>The method has asked to be called again later.</summary>
    internal sealed record Postponed(JobError Error, TimeSpan Delay) : AttemptOutcome;

    /// <summary>The silo has signalled the method, because it stops or has lost the claim. That uses no attempt.</summary>
    /// <param name="StillRunsFor">How long the method can run on; null if it has ended.</param>
    internal sealed record Interrupted(TimeSpan? StillRunsFor) : AttemptOutcome;

    /// <summary>This build cannot run the job.</summary>
    internal sealed record NeedsBuild(JobError Error) : AttemptOutcome;

    /// <summary>The method was not called, because of a limit, a pause or a stop.</summary>
    internal sealed record HeldBack(string Reason) : AttemptOutcome
    {
        /// <summary>Whether the job keeps its request for its lock.</summary>
        internal bool KeepsHold { get; init; }

        /// <summary>For how long the job leaves its place to those behind it; null if it keeps its place.</summary>
        internal TimeSpan? Pause { get; init; }
    }

    /// <summary>The method was not called, because the job's lock has put it into its line.</summary>
    internal sealed record InLine : AttemptOutcome
    {
        internal static InLine Instance { get; } = new();
    }
}
