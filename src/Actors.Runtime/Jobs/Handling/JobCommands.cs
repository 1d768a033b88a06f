using System.Diagnostics;
using Actors.Attempts;
using Actors.Erasure;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Executes the commands that have reached this silo. Its methods can be called on any thread.</summary>
internal sealed class JobCommands(
    JobLoop loop, JobCells cells, JobRunner runner, JobIntake intake, JobReader reader, JobOwners owners, JobPauses pauses, BadJobs bad)
{
    private static readonly Refusal NoSuchHold = new(ActorsErrorCode.NotFound, "The job has given up this request for the lock.");

    /// <exception cref="RecordFaultException">The command was not executed, or that is unknown.</exception>
    internal async Task<JobReply> ExecuteAsync(JobCommand command, CancellationToken cancellationToken)
    {
        // Locks are shared, so their calls also come from the work of other tenants.
        if (command is WakeJob or NotifyJob or LoseHold) ActorsContext.Empty.Enter();
        try
        {
            return await (command switch
            {
                EnqueueJob enqueue => intake.EnqueueAsync(enqueue),
                FindJob => loop.RunAsync(() => reader.FindAsync(command, cancellationToken)),
                ObserveJob observe => loop.RunAsync(() => reader.ObserveAsync(observe, cancellationToken)),
                AwaitDeadlock => loop.RunAsync(() => reader.AwaitDeadlockAsync(command, cancellationToken)),
                ActOnJob act => UseAsync(command, cell => ActAsync(cell, act.Action)),
                WakeJob => UseAsync(command, WakeAsync),
                NotifyJob notify => UseAsync(command, cell => NotifyAsync(cell, notify.HoldId)),
                LoseHold lose => UseAsync(command, cell => LoseAsync(cell, lose.HoldId)),
                _ => throw new UnreachableException($"Unknown command {command.GetType().Name}."),
            });
        }
        catch (OtherTenantException)
        {
            return JobReply.Refuse(Tenants.OtherTenant);
        }
    }

    /// <summary>Empties a job that has ended, for a purge.</summary>
    internal Task<Clearing> ClearAsync(RecordKey key, ClearRecord request) => loop.RunAsync(async () =>
    {
        using var cell = cells.Open(JobRules.NameOf(key.Kind), key.Key);
        await runner.ReleaseAsync(cell, (await cell.AnswerAsync(JobDecisions.Keep)).Job);
        return await cell.ClearAsync(request);
    });

    /// <summary>Writes a job as it is, which gives the row of an earlier release the current format and its place in the queue.</summary>
    internal Task RewriteAsync(RecordKey key) => loop.RunAsync(async () =>
    {
        using var cell = cells.Open(JobRules.NameOf(key.Kind), key.Key);
        var result = await cell.WriteAsync(JobMachine.Rewrite);
        await runner.FollowAsync(cell, result);
        return result;
    });

    private Task<JobReply> UseAsync(JobCommand command, Func<JobCell, Task<JobReply>> use) => loop.RunAsync(async () =>
    {
        using var cell = cells.Open(command.Name, command.Id);
        return await use(cell);
    });

    private async Task<JobReply> ActAsync(JobCell cell, JobAction action)
    {
        if (action.Validate() is { } invalid) return JobReply.Refuse(invalid);
        try
        {
            return await ActOnRowAsync(cell, action);
        }
        catch (RecordFaultException fault) when (fault.IsPermanent && action.Verb == JobVerb.Cancel)
        {
            if (await bad.CancelAsync(cell, action, CalledBy.Current.Name, fault) is not { } result) throw;
            return await reader.ReplyAsync(cell, result);
        }
    }

    private async Task<JobReply> ActOnRowAsync(JobCell cell, JobAction action)
    {
        if ((await cell.AnswerAsync(JobDecisions.Keep)).Job is not { } job) return JobReply.Refuse(JobReader.RefuseMissing(cell));

        var by = CalledBy.Current.Name;
        var identity = JobReceipts.Of(action, job);
        JobResult result;
        try
        {
            // The commit would find the receipt too. But until then, the run would see a state in which the action was applied again.
            if (await cell.HasReceiptAsync(identity)) return await reader.DescribeAsync(cell);

            var (edited, lane, refusal) = await Task.Run(() => ReadInput(cell, job, action.Input));
            if (refusal is not null) return JobReply.Refuse(refusal);
            result = await owners.DecideAsync(cell, at => Act(cell, at, action with { Input = edited }, lane, by), identity);
        }
        catch (RequestIdReusedException)
        {
            var detail = $"The request id '{action.RequestId}' was already used for another action on this job. Use a new id.";
            return JobReply.Refuse(new Refusal(ActorsErrorCode.RequestIdReused, detail));
        }

        runner.Follow(cell, result);
        return await reader.ReplyAsync(cell, result);
    }

    private JobDecision Act(JobCell cell, JobImage at, JobAction action, string? lane, string? by)
    {
        if (at.Job is null) return JobDecisions.Refuse(at, JobReader.RefuseMissing(cell));
        if (action.Verb == JobVerb.Retry) return OperatorMachine.Retry(at, action, lane);

        var isInFlight = at.Job.Claim is not null && runner.Find(cell.Key)?.Execution is not null;
        return OperatorMachine.Cancel(at, action, by, isInFlight);
    }

    /// <summary>Returns an operator's input as it is stored, with the lock that it needs; or why it is refused.</summary>
    private static (string? Input, string? Lane, Refusal? Refusal) ReadInput(JobCell cell, JobState job, string? edited)
    {
        if (edited is null || cell.Class is not { } known) return (edited, null, null);

        var (whole, unmatched) = WorkInputs.KeepSecrets(job.Input.Text, edited);
        if (unmatched is not null) return (null, null, unmatched);

        var (input, refusal) = known.ReadInput(whole);
        return refusal is null ? (input, known.FindLock(cell.Id, input, job.Context, job.FirstDueAt).Lock, null) : (null, null, refusal);
    }

    private async Task<JobReply> WakeAsync(JobCell cell)
    {
        var mayBePulled = await MayBePulledAsync(cell);
        var result = await owners.DecideAsync(cell, Wake);
        await runner.FollowAsync(cell, result);
        return new JobReply { Owner = result.Owner };

        JobDecision Wake(JobImage at) => JobMachine.Wake(at, at.FateOfClaim(hasRun: runner.Find(cell.Key) is not null), mayBePulled);
    }

    private async Task<JobReply> NotifyAsync(JobCell cell, string holdId)
    {
        var mayBePulled = await MayBePulledAsync(cell);
        var result = await owners.DecideAsync(cell, at =>
        {
            // In the decision, so that the run either has the news before it joins the line, or has joined it before this.
            runner.Find(cell.Key)?.NoteLockNews();
            return HoldMachine.Notify(at, holdId, mayBePulled);
        });

        // The lock waits for this reply, so the reply must not wait for a release.
        runner.Follow(cell, result);
        return result.Owner is not null || result.Job?.Hold?.Id == holdId
            ? new JobReply { Owner = result.Owner }
            : JobReply.Refuse(NoSuchHold);
    }

    private async Task<JobReply> LoseAsync(JobCell cell, string holdId)
    {
        var result = await owners.DecideAsync(cell, at => HoldMachine.Lose(at, holdId));
        runner.Follow(cell, result);
        return new JobReply { Owner = result.Owner };
    }

    /// <summary>The router has chosen this silo, so no other has the class if this one lacks it.</summary>
    private async Task<bool> MayBePulledAsync(JobCell cell)
        => cell.Class is not null && await pauses.ReadAsync(cell.Name) != ClassMode.Paused;
}
