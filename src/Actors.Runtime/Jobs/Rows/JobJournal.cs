using Actors.Attempts;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Writes the log entries and the metrics of jobs.</summary>
internal sealed partial class JobJournal(JobRates rates, ILogger<JobJournal> logger)
{
    internal ILogger Logger => logger;

    /// <summary>Adds the job and its context to all entries, also those of the application, until it is disposed.</summary>
    internal IDisposable? BeginScope(JobCell cell, JobState job)
        => logger.BeginScope(new CallLogScope(job.Context, new("Job", cell.Name), new("JobId", cell.Id)));

    /// <summary>Counts and logs what a durable write has done.</summary>
    internal void Note(JobCell cell, JobResult result)
    {
        if (result.HasStarted) SagaInstruments.Started(cell.Name);
        if ((result.FormerRun ?? result.Job) is not { } job || result.Before is not { } before) return;

        if (job.Crashes > before.Crashes) SagaInstruments.TakenOver(cell.Name);
        if (job.Outcome is { } outcome && outcome != before.Outcome) NoteStop(cell, job, isSuperseded: result.FormerRun is not null);
        if (result.FormerRun is { IsFinal: false }) Log(cell, job, (name, id) => LogSuperseded(name, id, job.Error?.Code ?? ""));
    }

    /// <summary>Logs the outcome of an attempt after the job has decided what follows from it.</summary>
    /// <param name="cell">The job.</param>
    /// <param name="attempt">The number of the attempt.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="after">The run after that decision; null if it could not be stored.</param>
    internal void NoteOutcome(JobCell cell, int attempt, AttemptOutcome outcome, JobState? after)
    {
        if (outcome is AttemptOutcome.NeedsBuild(var why)) LogWaiting(cell.Name, cell.Id, why.Code, why.Detail);
        if (outcome is not AttemptOutcome.Failed failed) return;

        // To stop when asked to is no failure.
        if (after?.Outcome == JobStatus.Cancelled && failed.Exception is null or OperationCanceledException) return;
        var level = after?.Outcome == JobStatus.Failed ? LogLevel.Error : LogLevel.Warning;
        LogAttemptFailed(level, failed.Exception, cell.Name, cell.Id, attempt, failed.Error.Code, failed.Error.Detail);
    }

    internal void Overruns(JobCell cell) => LogOverruns(cell.Name, cell.Id);

    internal void CutOff(JobCell cell) => LogCutOff(cell.Name, cell.Id);

    internal void LostClaim(JobCell cell) => LogLostClaim(cell.Name, cell.Id);

    internal void NotStored(JobCell cell, Exception fault) => LogNotStored(cell.Name, cell.Id, fault.Message);

    internal void Suspected(JobCell cell, int processes) => LogSuspected(cell.Name, cell.Id, processes);

    internal void NoteLost(JobCell cell, Exception fault) => LogNoteLost(fault, cell.Name, cell.Id);

    internal void TextsNotStored(JobCell cell, Exception exception) => LogTextsNotStored(exception, cell.Name, cell.Id);

    internal void Broken(JobCell cell, Exception exception) => LogBroken(exception, cell.Name, cell.Id);

    internal void Breach(JobCell cell, Exception cause) => LogBreach(cause, cell.Key);

    private void NoteStop(JobCell cell, JobState job, bool isSuperseded)
    {
        SagaInstruments.Stopped(cell.Name, JobFacets.SharedStatusOf(job));
        rates.Note(cell.Name, job.Status);

        if (job is { Outcome: JobStatus.Succeeded, Cancellation: not null }) Log(cell, job, LogNotCancelled);
        if (job is { Outcome: JobStatus.Failed, Error: { } error } && !isSuperseded)
        {
            Log(cell, job, (name, id) => LogFailed(name, id, error.Code, error.Detail));
        }
    }

    private void Log(JobCell cell, JobState job, Action<string, string> write)
    {
        using var scope = BeginScope(cell, job);
        write(cell.Name, cell.Id);
    }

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
        Message = "Job '{Job}/{JobId}' is interrupted, because its silo no longer owns it. It may run again.")]
    private partial void LogLostClaim(string job, string jobId);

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

    [LoggerMessage(Level = LogLevel.Debug, Message = "Job '{Job}/{JobId}' goes on, but its progress or overrun was not stored.")]
    private partial void LogNoteLost(Exception exception, string job, string jobId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Job '{Job}/{JobId}': its outcome is stored without its error's text and progress.")]
    private partial void LogTextsNotStored(Exception exception, string job, string jobId);

    [LoggerMessage(Level = LogLevel.Error, Message = "Job '{Job}/{JobId}' has met an unexpected error. A silo will try it again.")]
    private partial void LogBroken(Exception exception, string job, string jobId);

    [LoggerMessage(Level = LogLevel.Error, Message = "A decision about '{Key}' broke an invariant, and was not written. Report this.")]
    private partial void LogBreach(Exception exception, RecordKey key);
}
