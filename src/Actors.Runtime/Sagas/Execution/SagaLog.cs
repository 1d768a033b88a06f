using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>Logs the failed attempts of one saga. An exception of the application's code is logged with its stack trace.</summary>
internal sealed partial class SagaLog(RecordKey key, ILogger logger)
{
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

    internal void ThrewLate(Exception exception) => LogThrewLate(exception, key);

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

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}': a step's method failed after the saga had stopped waiting for it.")]
    private partial void LogThrewLate(Exception exception, RecordKey key);
}
