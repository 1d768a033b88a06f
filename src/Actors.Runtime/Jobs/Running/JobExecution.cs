using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Actors.Attempts;
using Actors.Calls;
using Actors.Leases;
using Actors.Records;
using Actors.Sagas;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Jobs;

/// <summary>
/// One call of a job's method, with its services, its token and its progress. The attempt lasts as long as the method: a timeout only
/// signals the token. The README has a table of the outcomes.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The method can outlive the attempt, and still reads its token.")]
internal sealed class JobExecution(RunServices silo, JobCell cell, JobState job, JobClaim claim, GrainDeadlocks deadlocks)
{
    private const string ReturnedLate = "It may have stopped halfway, or have finished. Retry the job if work is left, and otherwise "
        + "cancel it. A job must throw if it stops for its token. If it needs longer, raise its Timeout.";

    /// <summary>A method that obeys its token has ended by then.</summary>
    private static readonly TimeSpan Reaction = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromHours(1);
    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _signal = new();
    private Task<AttemptOutcome>? _method;
    private JobProgress? _progress;
    private StepMethodException? _deadlock;
    private int _isWritingProgress;
    private volatile bool _hasTimedOut;
    private volatile bool _isInterrupted;

    internal bool IsRunning => _method is { IsCompleted: false };

    /// <summary>Completes when the method has ended.</summary>
    internal Task Ended => _method!;

    /// <summary>The newest report of the method, or null.</summary>
    internal JobProgress? Progress => Volatile.Read(ref _progress);

    private JobClass Class => cell.Class!;

    /// <summary>Calls the method on the thread pool, and waits until it ends, or the process gives up. Call it on the loop.</summary>
    internal async Task<AttemptOutcome> RunAsync(AttemptDrain drain)
    {
        var started = silo.Time.GetTimestamp();
        _method = Task.Run(CallOrFailAsync);

        // A debugger's breakpoint would end every attempt.
        var timeout = Debugger.IsAttached ? Timeout.InfiniteTimeSpan : Class.Settings.Timeout;
        using var timer = silo.Time.CreateTimer(static own => ((JobExecution)own!).OnTimeout(), this, timeout, Timeout.InfiniteTimeSpan);
        using var ending = silo.Ending.Begun.UnsafeRegister(static own => ((JobExecution)own!).Interrupt(), this);

        var outcome = await drain.WaitAsync(_method) is { } time ? new AttemptOutcome.Interrupted(time) : await _method;
        Report(outcome, silo.Time.GetElapsedTime(started));
        return outcome;
    }

    /// <summary>Signals the token because the job was cancelled. It can be called on any thread.</summary>
    internal void Cancel() => _signal.CancelInBackground(silo.Journal.Logger);

    /// <summary>Signals the token because the silo stops, or has lost its claim. It can be called on any thread.</summary>
    internal void Interrupt()
    {
        _isInterrupted = true;
        Cancel();
    }

    /// <summary>Even an exception's message can throw. Without an outcome, the job would be repeated without using an attempt.</summary>
    private async Task<AttemptOutcome> CallOrFailAsync()
    {
        try
        {
            return await CallAsync().ConfigureAwait(false);
        }
        catch (Exception unexpected)
        {
            var detail = $"The attempt has failed, and describing its error has thrown a {unexpected.GetType().Name}.";
            return new AttemptOutcome.Failed(new JobError(SagaErrorCodes.CallFailed, detail), unexpected);
        }
    }

    private async Task<AttemptOutcome> CallAsync()
    {
        // Calls inside the method bypass the overload limits. The job has passed them already, and a refusal would use up its attempts.
        Admission.Exempt();
        job.Context.Enter();
        deadlocks.WatchCalls();
        using var inProgress = job.Tags.IsEmpty ? null : silo.Methods.Enter(cell.Key, job.Tags);

        object input;
        try
        {
            input = Class.ReadStored(job.Input.Text);
        }
        catch (SagaDataException unreadable)
        {
            return new AttemptOutcome.NeedsBuild(JobErrors.NeedsBuild(SagaErrorCodes.Unreadable, unreadable.Message));
        }
        catch (Exception exception)
        {
            return Fail(SagaErrorCodes.DefinitionFailed, MethodErrors.DetailOf(exception), exception, isFinal: true);
        }

        try
        {
            var scope = silo.Scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                var (services, context, token) = (scope.ServiceProvider, NewContext(), _signal.Token);
                var unsaved = await WorkMethods.RunAsync(services, Class.Class, isGrain: false, "job", CallMethodAsync, token)
                    .ConfigureAwait(false);

                // Another attempt would only repeat its effects.
                return unsaved is null ? Judge(thrown: null) : Judge(new JobFailedException(unsaved));

                Task CallMethodAsync() => Class.RunAsync(services, input, context, token);
            }
        }
        catch (Exception exception)
        {
            return Judge(exception);
        }
    }

    private JobContext NewContext()
    {
        var receiptKey = job.ReceiptKeyOf(cell.Name, cell.Id);
        return new JobContext
        {
            Id = ScopedKeys.KeyOf(cell.Id),
            IdempotencyKey = job.ServiceKeyOf(receiptKey),
            Attempt = job.Attempts + 1,
            DueAt = job.FirstDueAt,
            Context = job.Context,
            Invocation = new StepInvocation { IdempotencyKey = receiptKey, IsInDoubt = job.FirstAttemptAt is not null },
            OnProgress = OnProgress,
        };
    }

    /// <summary>Returns the outcome of a method that has just ended.</summary>
    private AttemptOutcome Judge(Exception? thrown)
    {
        // A method may return when it sees its token, so its return proves nothing.
        if (_isInterrupted) return new AttemptOutcome.Interrupted(StillRunsFor: null);

        var timeout = Class.Settings.Timeout;
        return thrown switch
        {
            JobFailedException => Fail(JobRules.FailedCode, thrown.Message, thrown, isFinal: true),
            null when !_hasTimedOut => AttemptOutcome.Returned.Instance,

            // A retry would repeat a job that is merely slow 200 times.
            null => Fail(
                SagaErrorCodes.Timeout, $"The job has returned after its timeout of {timeout}. {ReturnedLate}", null, isFinal: true),
            _ when _hasTimedOut && _deadlock is { InnerException: { } deadlock } => Threw(deadlock),
            _ when _hasTimedOut => Fail(SagaErrorCodes.Timeout, $"The job did not end within its timeout of {timeout}.", thrown),
            JobPostponedException postponed
                => new AttemptOutcome.Postponed(new JobError(JobRules.PostponedCode, postponed.Message), postponed.Delay),
            StepTargetException { IsMissing: true }
                => new AttemptOutcome.NeedsBuild(JobErrors.NeedsBuild(SagaErrorCodes.TargetMissing, thrown.Message)),
            StepTargetException => Fail(WireNames.Of(ActorsErrorCode.Unavailable), thrown.Message, thrown),
            StepRefusedException refused => Fail(refused.Code, refused.Message, thrown, isFinal: true),
            StepMethodException { InnerException: { } deadlock } => Threw(deadlock),
            _ => Threw(thrown),
        };

        static AttemptOutcome Threw(Exception exception) => Fail(SagaErrorCodes.CallFailed, MethodErrors.DetailOf(exception), exception);
    }

    /// <summary>An operator sees the cause of an exception too, which often says more.</summary>
    private static AttemptOutcome.Failed Fail(string code, string detail, Exception? thrown, bool isFinal = false)
    {
        if (thrown?.GetBaseException() is { Message: not null } cause && !detail.Contains(cause.Message, StringComparison.Ordinal))
        {
            detail = $"{MethodErrors.Cut(detail)} ---> {MethodErrors.DetailOf(cause)}";
        }

        return new AttemptOutcome.Failed(new JobError(code, MethodErrors.Cut(detail)), thrown, isFinal);
    }

    private void Report(AttemptOutcome outcome, TimeSpan elapsed)
    {
        if (outcome is AttemptOutcome.Interrupted)
        {
            if (silo.Shutdown.HasBegun) silo.Journal.CutOff(cell);
            else silo.Journal.LostClaim(cell);
            return;
        }

        var result = outcome switch
        {
            AttemptOutcome.Returned => CallResult.Done,
            AttemptOutcome.NeedsBuild => CallResult.Retryable,
            _ => CallResult.InDoubt,
        };
        SagaInstruments.Called(cell.Name, result, elapsed);
        if (result != CallResult.Done) SagaInstruments.Postponed(cell.Name, claim.At + elapsed - (job.FirstAttemptAt ?? claim.At));
    }

    private void OnTimeout()
    {
        if (!IsRunning) return;

        // Before the signal, which can end the method's calls.
        _deadlock = deadlocks.Resolve();
        _hasTimedOut = true;
        Cancel();
        _ = silo.Loop.Start(ShowOverrunAsync);
    }

    /// <summary>While a signalled method runs on, the job, the log and a metric show that.</summary>
    private async Task ShowOverrunAsync()
    {
        var givenUp = silo.Shutdown.GivenUp;
        await Ended.WaitAsync(Reaction, silo.RealTime, givenUp).ConfigureAwait(Waits.Quiet);
        if (!IsRunning || givenUp.IsCancellationRequested) return;

        var started = silo.Time.GetTimestamp();
        await TryWriteAsync(at => AttemptMachine.NoteOverrun(at, claim, Class.Settings.Timeout));
        using var scope = silo.Journal.BeginScope(cell, job);
        while (IsRunning && !givenUp.IsCancellationRequested)
        {
            silo.Journal.Overruns(cell);
            SagaInstruments.Postponed(cell.Name, silo.Time.GetElapsedTime(started));
            await Ended.WaitAsync(ReminderPeriod, silo.Time, givenUp).ConfigureAwait(Waits.Quiet);
        }
    }

    /// <summary>Can be called on any thread, and does not wait. The write of the outcome has the last report.</summary>
    private void OnProgress(JobProgress progress)
    {
        Volatile.Write(ref _progress, progress);
        if (Interlocked.Exchange(ref _isWritingProgress, 1) == 0) _ = silo.Loop.Start(WriteProgressAsync);
    }

    private async Task WriteProgressAsync()
    {
        if (!IsRunning) return;

        var progress = Progress!;
        var isStored = await TryWriteAsync(at => AttemptMachine.Report(at, claim, progress));
        await Task.Delay(ProgressPause, silo.RealTime);

        Volatile.Write(ref _isWritingProgress, 0);
        var isDue = !isStored || Progress != progress;
        if (isDue && Interlocked.Exchange(ref _isWritingProgress, 1) == 0) _ = silo.Loop.Start(WriteProgressAsync);
    }

    /// <summary>
    /// Returns false if the note should be written again. One that is lost does not end the attempt. But if the row no longer has the
    /// claim, the method must stop.
    /// </summary>
    private async Task<bool> TryWriteAsync(Func<JobImage, JobDecision> decide)
    {
        if (silo.Shutdown.GivenUp.IsCancellationRequested) return true;
        try
        {
            var result = await cell.WriteAsync(decide);
            if (result.Job?.Claim != claim && IsRunning) Interrupt();
            return true;
        }
        catch (RecordFaultException fault)
        {
            silo.Journal.NoteLost(cell, fault);
            return fault.IsPermanent;
        }
    }
}
