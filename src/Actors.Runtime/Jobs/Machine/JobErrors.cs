using Actors.Attempts;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>The errors that jobs show, and the refusals of commands.</summary>
internal static class JobErrors
{
    internal const string NoSlot = "It waits until fewer jobs run. To run more at once, raise their ConcurrencyMax.";

    private const string StoreElsewhere = "Store large data elsewhere, and pass its id.";

    internal static JobError AwaitsStop { get; } = HeldBack("It was interrupted, and waits until its silo has stopped.");

    internal static JobError ReceiptsExpired { get; } = new(
        SagaErrorCodes.DoubtExpired,
        $"The job has not ended {JobRules.AttemptsSpan.Days} days after its first attempt, so a repeat may no longer be recognized. "
        + "Check what it has done. Then retry or cancel it.");

    internal static Refusal NotCancellable { get; } = new(
        ActorsErrorCode.SagaNotCancellable, "The job has succeeded, so it cannot be cancelled.");

    internal static Refusal OnPreviousNode { get; } = new(
        ActorsErrorCode.Unavailable,
        "The job runs on the previous node, whose tokens this node cannot signal. Try again when that node has stopped.");

    internal static Refusal RetryNeedsClass { get; } = new(
        ActorsErrorCode.SagaActionConflict, "This build has no class for the job. Register it with AddJob, or cancel the job.");

    internal static Refusal KeyIsId { get; } = new(
        ActorsErrorCode.SagaInputDiffers,
        "A job without a key has this key as its id, so nothing was enqueued. Cancel it, or use another key.");

    internal static Refusal IdOfSaga { get; } = new(
        ActorsErrorCode.SagaInputDiffers, "A saga with this name has the id, so nothing was enqueued. Use another id.");

    internal static Refusal InputTooLarge { get; } = new(
        ActorsErrorCode.TooLarge, $"The job's input has more than {JobState.InputBytesMax} bytes. {StoreElsewhere}");

    internal static Refusal InputsTooLarge { get; } = new(
        ActorsErrorCode.TooLarge,
        $"This input and that of the run which has begun have more than {JobState.InputBytesMax} bytes together. {StoreElsewhere}");

    internal static JobError HeldBack(string reason) => new(SagaErrorCodes.HeldBack, reason);

    internal static JobError NoClass(string name) => new(
        SagaErrorCodes.DefinitionMissing,
        $"This build has no class for the job '{name}'. The job runs when a build that has one is deployed.");

    internal static JobError NeedsBuild(string code, string detail)
        => new(code, MethodErrors.Cut($"{detail} The job continues when a build that can execute it is deployed."));

    internal static JobError Poison(int crashes) => new(
        SagaErrorCodes.Poison, $"{crashes} processes ended while they executed this job. Find out why they ended, then retry the job.");

    internal static JobError LockBroken(string name) => new(
        SagaErrorCodes.LockBroken,
        $"The lock '{name}' was broken, so others can have changed what it protects. After a retry, the job waits for the lock again.");

    internal static JobError Overruns(TimeSpan timeout) => new(
        SagaErrorCodes.Timeout,
        $"The job still runs, although its token is signalled. Its timeout is {timeout}. It keeps its slot and its Hold "
        + "until its method ends or its silo restarts.");

    internal static Refusal NotRetriable(JobStatus status)
    {
        var detail = $"The job is {WireNames.Of(status)}. Only a job that has failed, or waits for its time, can be retried.";
        return new Refusal(ActorsErrorCode.SagaActionConflict, detail).With("jobStatus", WireNames.Of(status));
    }

    internal static Refusal IsSaga(string name, string id)
        => new(ActorsErrorCode.NotFound, $"'{name}/{id}' is a saga, and no job. Use the calls for sagas.");

    /// <summary>Returns the refusal for a job that does not exist.</summary>
    internal static Refusal Missing(string name, string id, bool hasClass) => hasClass
        ? new Refusal(
            ActorsErrorCode.NotFound,
            $"The job '{name}/{id}' does not exist. "
            + "A job from db.Enqueue arrives shortly after its commit, so cancel it with db.CancelJob.")
        : new Refusal(ActorsErrorCode.UnknownSagaDefinition, $"Unknown job '{name}'. Check its name, or register its class with AddJob.");
}
