using Actors.Sagas;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Writes the log entries that differ between a job and another saga.</summary>
internal sealed partial class JobLog(string job, string id, ILogger logger)
{
    /// <inheritdoc cref="SagaLog.AttemptFailed"/>
    internal void AttemptFailed(FailedAttempt failed, SagaState? after)
    {
        var (attempt, failure) = failed;

        // To wait for a limit is no failure, nor is it one to stop when asked to.
        if (failure.Kind.IsPending()) return;
        if (failure.Exception is null && after?.Status == SagaStatus.Compensated) return;
        var level = after.Phase() == SagaPhase.Stuck ? LogLevel.Error : LogLevel.Warning;
        LogAttemptFailed(level, failure.Exception, job, id, attempt.Number, failure.Code, failure.Detail);
    }

    internal void Failed(string code, string detail) => LogFailed(job, id, code, detail);

    internal void Waiting(string code, string detail) => LogWaiting(job, id, code, detail);

    internal void NotCancelled() => LogNotCancelled(job, id);

    internal void Superseded(string code) => LogSuperseded(job, id, code);

    internal void Overruns() => LogOverruns(job, id);

    internal void CutOff() => LogCutOff(job, id);

    internal void LostActivation() => LogLostActivation(job, id);

    internal void NotStored(Exception fault) => LogNotStored(job, id, fault.Message);

    internal void Suspected(int processes) => LogSuspected(job, id, processes);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' has not succeeded ({Code}), and is not tried again. The next run of its key takes its place.")]
    private partial void LogSuperseded(string job, string jobId, string code);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' has run, but its outcome could not be stored. It may run again. The cause: {Cause}")]
    private partial void LogNotStored(string job, string jobId, string cause);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' is interrupted, because its silo could not store it or no longer owns it. It will run again.")]
    private partial void LogLostActivation(string job, string jobId);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' still runs, although its token is signalled. It keeps its slot and its Hold until it ends. "
            + "Pass the token on, or raise the job's Timeout.")]
    private partial void LogOverruns(string job, string jobId);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' is interrupted, because its silo stops. It will run again. "
            + "To let such jobs finish, raise the host's ShutdownTimeout.")]
    private partial void LogCutOff(string job, string jobId);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' has run in {Processes} processes that crashed. It runs again. Such jobs start one at a time.")]
    private partial void LogSuspected(string job, string jobId, int processes);

    [LoggerMessage(Message = "Job '{Job}/{JobId}': attempt {Attempt} failed ({Code}): {Detail}")]
    private partial void LogAttemptFailed(
        LogLevel level, Exception? exception, string job, string jobId, int attempt, string code, string detail);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Job '{Job}/{JobId}' is waiting ({Code}): {Detail}")]
    private partial void LogWaiting(string job, string jobId, string code, string detail);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Job '{Job}/{JobId}' has failed ({Code}): {Detail} Retry or cancel it.")]
    private partial void LogFailed(string job, string jobId, string code, string detail);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' was cancelled while it ran, and has still succeeded. Pass its cancellation token on.")]
    private partial void LogNotCancelled(string job, string jobId);
}
