using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>Writes the log entries of one saga. An exception of the application's code is logged with its stack trace.</summary>
internal sealed partial class SagaLog(RecordKey key, ILogger logger)
{
    internal ILogger Logger => logger;

    /// <summary>Adds the saga, its step and its context to all entries, also those of the application, until it is disposed.</summary>
    internal IDisposable? BeginScope(SagaState saga, string step)
        => logger.BeginScope(new CallLogScope(saga.Context, new("Saga", saga.Definition), new("SagaId", key.Key), new("Step", step)));

    /// <summary>Logs an attempt after the saga has decided what follows from it.</summary>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="failed">The attempt.</param>
    /// <param name="after">The saga after that decision; null if the decision could not be stored.</param>
    internal void AttemptFailed(SagaPlan plan, FailedAttempt failed, SagaState? after)
    {
        var (attempt, failure) = failed;
        var name = attempt.NameOf(plan.Steps[attempt.Step]);
        if (failure.Exception is { } exception)
        {
            if (HasGivenUp(after, failed.ErrorIn(plan))) LogGaveUp(exception, key, name, attempt.Undo, attempt.Number, failure.Code);
            else LogThrew(exception, key, name, attempt.Undo, attempt.Number, failure.Code);
            return;
        }

        // A saga that needs another build has its own warning. To wait for a child or a lock is no failure.
        if (failure.Kind is FailureKind.NeedsBuild or FailureKind.NeedsBuildMidway) return;
        if (failure.Notifier is not null) return;
        LogAttemptFailed(key, name, attempt.Undo, attempt.Number, failure.Code, failure.Detail);
    }

    internal void OtherContext(SagaState saga, ActorsContext caller) => LogOtherContext(key, saga.Context.ToString(), caller.ToString());

    internal void ThrewLate(Exception exception) => LogThrewLate(exception, key);

    internal void ReceiptExpired(string step) => LogReceiptExpired(key, step);

    internal void Waiting(CallOutcome.Failed why) => LogWaiting(key, why.Code, why.Detail);

    internal void Stuck(SagaState saga)
    {
        var step = saga.Step ?? "";
        var code = saga.LastError?.Code ?? "";
        var detail = saga.LastError?.Detail ?? "";
        using var scope = BeginScope(saga, step);
        LogStuck(key, step, code, detail);
    }

    internal void CutOff(SagaState saga)
    {
        using var scope = BeginScope(saga, saga.Step ?? "");
        LogCutOff(key, saga.Step);
    }

    internal void HoldsStop(string? step) => LogHoldsStop(key, step);

    internal void NotStored(SagaState saga, Exception fault)
    {
        using var scope = BeginScope(saga, saga.Step ?? "");
        LogNotStored(key, saga.Step, fault.Message);
    }

    internal void Suspected(SagaState saga)
    {
        using var scope = BeginScope(saga, saga.Step ?? "");
        LogSuspected(key, saga.Step, saga.TakeOvers);
    }

    internal void Interrupted(Exception exception) => LogFault(exception, key);

    internal void HandOverFailed(Exception exception) => LogHandOverFailed(exception, key);

    internal void Broken(Exception exception) => LogBroken(exception, key);

    /// <summary>Whether the saga is stuck, or has begun to compensate because of the error.</summary>
    private static bool HasGivenUp(SagaState? saga, SagaError error) => saga.Phase() == SagaPhase.Stuck || saga?.Cause == error;

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}': step '{Step}' (undo: {Undo}), attempt {Attempt} failed ({Code}): {Detail}")]
    private partial void LogAttemptFailed(RecordKey key, string step, bool undo, int attempt, string code, string detail);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}': step '{Step}' (undo: {Undo}), attempt {Attempt} failed ({Code}).")]
    private partial void LogThrew(Exception exception, RecordKey key, string step, bool undo, int attempt, string code);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Saga '{Key}': step '{Step}' (undo: {Undo}), attempt {Attempt} failed ({Code}). The saga has given the step up.")]
    private partial void LogGaveUp(Exception exception, RecordKey key, string step, bool undo, int attempt, string code);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}': step '{Step}' is interrupted, because its silo stops. It will be repeated. "
            + "To let such steps finish, raise the host's ShutdownTimeout.")]
    private partial void LogCutOff(RecordKey key, string? step);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}': the stop waits for the method of step '{Step}', which has outlived its timeout. Let it end on its token.")]
    private partial void LogHoldsStop(RecordKey key, string? step);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}': step '{Step}' has run, but its outcome could not be stored. It may be repeated. The cause: {Cause}")]
    private partial void LogNotStored(RecordKey key, string? step, string cause);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}': step '{Step}' has run in {Processes} processes that crashed. It runs again, while other such work waits.")]
    private partial void LogSuspected(RecordKey key, string? step, int processes);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}': a step's method failed after the saga had stopped waiting for it.")]
    private partial void LogThrewLate(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' continues at step '{Step}', whose receipt from before the upgrade may have expired. "
            + "The step or its undo may take effect twice, or the undo not at all. Check the step's target.")]
    private partial void LogReceiptExpired(RecordKey key, string step);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The saga '{Key}' belongs to the context {Owner}, so a call with its id in the context {Caller} has started nothing. "
            + "If they are two tenants, declare the tenant with ActorsContext.SetTenant.")]
    private partial void LogOtherContext(RecordKey key, string owner, string caller);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is waiting ({Code}): {Detail}")]
    private partial void LogWaiting(RecordKey key, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' is stuck at step '{Step}' ({Code}): {Detail} An operator must retry, cancel or terminate it.")]
    private partial void LogStuck(RecordKey key, string step, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}' is no longer executed by this activation. Another activation will continue it.")]
    private partial void LogFault(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}' could not be handed over. Another activation will continue it when its lease has expired.")]
    private partial void LogHandOverFailed(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Saga '{Key}' failed with an unexpected error. Another activation will continue it when its lease has expired.")]
    private partial void LogBroken(Exception exception, RecordKey key);
}
