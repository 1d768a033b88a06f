using Actors.Commands;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>
/// Waits for the method of a job beyond its timeout, so that the job keeps its slot and its lock. It runs on the grain's scheduler.
/// </summary>
internal sealed class JobOverrun(SagaCommitter committer, SagaLog log, TimeProvider time)
{
    /// <summary>A method that obeys its token has ended by then. It passes also while a test holds the silo's clock.</summary>
    private static readonly TimeSpan Reaction = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReminderPeriod = TimeSpan.FromHours(1);

    /// <summary>Returns the reply of a method that has ended after its timeout has signalled its token.</summary>
    /// <exception cref="TimeoutException">The method has thrown.</exception>
    /// <exception cref="ReturnedLateException">The method has returned.</exception>
    internal static async Task<CommandReply> ReplyOfAsync(Task<CommandReply> method)
    {
        var thrown = method.Exception?.InnerException;
        if (!method.IsCompletedSuccessfully && thrown is not JobFailedException) throw new TimeoutException(message: null, thrown);
        var reply = await method;
        return reply is CommandReply.Done ? throw new ReturnedLateException() : reply;
    }

    /// <summary>Returns when a signalled method has ended. Meanwhile the job, the log and a metric show that it runs.</summary>
    internal async Task WaitAsync(Task method, TimeSpan timeout, CancellationToken stopping)
    {
        if (await EndsAsync(method, Reaction, TimeProvider.System, stopping)) return;

        var started = time.GetTimestamp();
        await ShowAsync(timeout);
        do
        {
            log.Overruns(committer.Saga!);
            SagaInstruments.Postponed(committer.Saga!.Definition, time.GetElapsedTime(started));
        }
        while (!await EndsAsync(method, ReminderPeriod, time, stopping));
    }

    private static async Task<bool> EndsAsync(Task method, TimeSpan wait, TimeProvider clock, CancellationToken stopping)
    {
        await method.WaitAsync(wait, clock, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (method.IsCompleted) return true;
        stopping.ThrowIfCancellationRequested();
        return false;
    }

    private async Task ShowAsync(TimeSpan timeout)
    {
        try
        {
            await committer.CommitAsync(context => JobMachine.NoteOverrun(context, timeout));
        }
        catch (RecordFaultException exception)
        {
            log.Interrupted(exception);
        }
    }
}

/// <summary>A job has returned after its timeout has signalled its token. Nothing tells whether it has done all its work.</summary>
internal sealed class ReturnedLateException : Exception;
