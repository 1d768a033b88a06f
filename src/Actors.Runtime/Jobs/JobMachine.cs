using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Decides what only a job can do, such as its progress or a postponement. The README has the rules.</summary>
internal static class JobMachine
{
    /// <summary>Ends the job. If an attempt is in flight, only its end tells whether the job has succeeded, so this waits for it.</summary>
    public static SagaDecision Cancel(DecisionContext context, SagaState job, SagaError cause)
    {
        var isInFlight = job.Phase().HasDriver() && context.InFlight.Requests is [_, ..];
        if (!isInFlight) return EndCancelled(context, job, cause);
        var stopping = job with { Job = job.Job! with { Cancellation = cause } };
        return SagaDecisions.Write(context.Image, stopping, SagaAction.None.Instance, DueChange.Keep);
    }

    public static SagaDecision EndCancelled(DecisionContext context, SagaState job, SagaError cause)
    {
        var ended = context.NewRound(job) with { Direction = SagaDirection.Backward, Step = null, Cause = cause };
        return context.End(ended, SagaStatus.Compensated);
    }

    /// <summary>Completes the start of a job whose class no silo has. One that is due shows that it waits for a build.</summary>
    public static SagaDecision AwaitClass(DecisionContext context, SagaDecision start, CallOutcome.Failed why)
    {
        if (start is not { Writes: true, Next: { } job } || !job.Phase().HasDriver()) return start;
        return SagaDecisions.Join(start, SagaMachine.AwaitBuild(context.With(job) with { InFlight = InFlight.None }, why));
    }

    /// <summary>Lets a job wait because it has asked to. That is no failed attempt, but the job may have had effects.</summary>
    public static SagaDecision Postpone(DecisionContext context, SagaState job, FailedAttempt postponed)
    {
        var until = context.Now.Utc + postponed.Failure.RetryAfter;
        var noted = SagaRequests.NoteFailures(job, context.Plan, [postponed]) with
        {
            LastError = postponed.ErrorIn(context.Plan),
            TakeOvers = 0,
        };
        if (job.Attempts > 0) noted = JobAttempts.NoteNext(noted, until);
        return context.Sleep(SagaHolds.MakeWay(noted), until);
    }

    /// <summary>Takes the driver from a job, and stores the short delay that it has waited for in memory. Null if none lasts.</summary>
    public static SagaDecision? StoreShortDelay(DecisionContext context)
    {
        var job = context.Saga!;
        if (!job.Phase().HasDriver() || JobAttempts.NextOf(job) is not { } next) return null;

        // A later time is that of a long delay which an operator has ended.
        var left = next - context.Now.Utc;
        if (left <= TimeSpan.Zero || left > SagaDelays.StoredMin) return null;
        var delayed = context.Interrupt(job) with { RetryAt = next };
        return SagaDecisions.Write(context.Image, delayed, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(delayed, context.Now));
    }

    /// <summary>Remembers the input of a job before an operator changes it. Other sagas stay as they are.</summary>
    public static SagaState NoteFirstInput(SagaState saga)
    {
        if (saga.Job is not { FirstInput: null } job) return saga;
        return saga with { Job = job with { FirstInput = SagaState.HashOf(saga.Input.Text) } };
    }

    /// <summary>Returns null if the job has its first input. So each input has one key, also if an operator goes back to it.</summary>
    public static string? HashOfEditedInput(SagaState job)
    {
        if (job.Job?.FirstInput is not { } first) return null;
        var current = SagaState.HashOf(job.Input.Text);
        return current == first ? null : current;
    }

    /// <summary>Stores what a running job has reported.</summary>
    public static SagaDecision Report(DecisionContext context, JobProgress progress)
    {
        if (context.Saga is not { Job: { } job } saga || !saga.Phase().HasDriver()) return SagaDecisions.Keep(context.Image);
        if (job.Progress == progress) return SagaDecisions.Keep(context.Image);
        var reported = saga with { Job = job with { Progress = progress } };
        return SagaDecisions.Write(context.Image, reported, SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>Shows that the method of a job runs on, although its token is signalled.</summary>
    public static SagaDecision NoteOverrun(DecisionContext context, TimeSpan timeout)
    {
        if (context.Saga is not { } job || !job.Phase().HasDriver()) return SagaDecisions.Keep(context.Image);
        var detail = $"The job still runs, although its token is signalled. Its timeout is {timeout}. It keeps its slot and its Hold "
            + "until its method ends or its silo restarts.";
        var noted = job with { LastError = new SagaError(job.Step, SagaErrorCodes.Timeout, detail) };
        return SagaDecisions.Write(context.Image, noted, SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>Returns why a job cannot be cancelled or retried now, in the words of jobs; otherwise null.</summary>
    public static Refusal? Check(SagaState job, SagaVerb verb, Moment now)
    {
        if (verb == SagaVerb.Cancel && now.StandsBy && job.Phase().HasDriver())
        {
            return new Refusal(
                ActorsErrorCode.Unavailable,
                "The job runs on the previous node, whose tokens this node cannot signal. Try again when that node has stopped.");
        }

        var status = JobStates.StatusOf(job);
        if (verb == SagaVerb.Cancel && job.IsFinal())
        {
            return new Refusal(ActorsErrorCode.SagaNotCancellable, "The job has succeeded, so it cannot be cancelled.");
        }

        if (verb != SagaVerb.Retry || JobStates.CanRunNow(job)) return null;
        var detail = $"The job is {WireNames.Of(status)}. Only a job that has failed, or waits for its time, can be retried.";
        return new Refusal(ActorsErrorCode.SagaActionConflict, detail).With("jobStatus", WireNames.Of(status));
    }
}
