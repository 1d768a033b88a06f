using System.Text;
using Actors.Attempts;
using Actors.Hosting;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>Reads an enqueue on the caller's thread, and commits it on the <see cref="JobLoop"/>.</summary>
internal sealed partial class JobIntake(
    JobLoop loop,
    JobCells cells,
    JobRunner runner,
    JobOwners owners,
    JobReader reader,
    JobPauses pauses,
    JobClasses classes,
    JobSilos silos,
    JobInputTypes inputTypes,
    KeyContexts keyContexts,
    SagaRegistry sagas,
    MemoryGuard memory,
    IOptions<SagaOptions> options,
    TimeProvider time,
    [FromKeyedServices(Clocks.Real)] TimeProvider realTime,
    ILogger<JobIntake> logger)
{
    private readonly Dictionary<string, LogThrottle> _missingClasses = [];

    internal async Task<JobReply> EnqueueAsync(EnqueueJob command)
    {
        var job = classes.Find(command.Name);
        if (Check(command, job) is { } wrong) return JobReply.Refuse(wrong);
        if (!await memory.WaitForRoomAsync()) throw RecordFaults.NoMemory();

        var (enqueued, unfit) = Read(command, job);
        if (command.Key is not { } key) return await loop.RunAsync(() => EnqueueOnceAsync(command, enqueued, unfit));
        return unfit is null ? await loop.RunAsync(() => EnqueueByKeyAsync(command, key, enqueued)) : JobReply.Refuse(unfit);
    }

    /// <summary>
    /// In a cluster, a job from .NET is stored without its class, because the caller's serializer has marked its secrets. A name from HTTP
    /// may be misspelt, and nothing could mark the secrets.
    /// </summary>
    private Refusal? Check(EnqueueJob command, JobClass? job)
    {
        var mayWaitForClass = command.IsTyped && !silos.IsAlone && !sagas.Names.Contains(command.Name);
        if (job is null && !mayWaitForClass) return classes.RefuseUnknown(command.Name);
        return SagaRules.ValidateTags(command.Tags) ?? inputTypes.Check(command.Name, command.InputType);
    }

    /// <summary>Returns the job, and why no new job can have its input, or null.</summary>
    private (NewJob Job, Refusal? Unfit) Read(EnqueueJob command, JobClass? job)
    {
        var (input, unfit) = job?.ReadInput(command.Input) ?? (command.Input, null);
        if (Encoding.UTF8.GetByteCount(input) > JobState.InputBytesMax) unfit ??= JobErrors.InputTooLarge;

        var context = ActorsContext.Current;
        var enqueued = new NewJob
        {
            Input = new JsonText(input),
            SentHash = input == command.Input ? null : WorkInputs.HashOf(command.Input),
            Nonce = AttemptKeys.NonceOf(command.Nonce ?? AttemptKeys.NewNonce()),
            DueAt = command.DueAt,
            Metadata = Metadata.Of(AttemptTrace.Current, context),
            Tags = context.Count > 0 ? [.. command.Tags.Union(context.Tags)] : command.Tags,
            Lane = unfit is null ? job?.FindLock(command.Id, input, context, command.DueAt ?? time.GetUtcNow()).Lock : null,
        };

        // Each run of a key has an idempotency key of its own, also with the same input.
        var isKeptLong = job?.Settings.Retention >= WorkInputs.DerivedRetentionMin;
        if (command.Key is not null || !isKeptLong || options.Value.KeySecret is not { Length: > 0 } secret) return (enqueued, unfit);

        var derived = WorkInputs.DeriveNonce(secret, command.Name, command.Id, WorkInputs.HashOf(command.Input));
        return (enqueued with { Nonce = derived, CallerNonce = enqueued.Nonce }, unfit);
    }

    private async Task<JobReply> EnqueueOnceAsync(EnqueueJob command, NewJob enqueued, Refusal? unfit)
    {
        using var cell = cells.Open(command.Name, command.Id);
        var result = await CommitAsync(cell, enqueued, (job, claims) => cell.CreateAsync(at => Decide(at, job, claims)));

        var isOfOneTenant = result.Job?.Context.Tenant is { } owner && owner == enqueued.Context.Tenant;
        if (result.HasOtherContext && !isOfOneTenant)
        {
            LogOtherContext(cell.Key, result.Job!.Context.ToString(), enqueued.Context.ToString());
        }

        return await reader.ReplyAsync(cell, result);

        JobDecision Decide(JobImage at, NewJob job, bool claims)
        {
            // The input of a repeat is only compared. It can come from another build than that of the first call.
            if (at.Job is null) return unfit is null ? JobMachine.Enqueue(at, job, claims) : JobDecisions.Refuse(at, unfit);
            var isOtherForm = cell.Class?.IsFormOf(command.Input, at.Job.InputHash) is true;
            return JobMachine.Enqueue(at, isOtherForm ? job with { SentHash = at.Job.InputHash } : job, claims);
        }
    }

    private async Task<JobReply> EnqueueByKeyAsync(EnqueueJob command, KeyRequest key, NewJob enqueued)
    {
        using var cell = cells.Open(command.Name, await reader.FindIdOfKeyAsync(command));
        var identity = JobReceipts.Of(key, command.Input);
        try
        {
            var result = await CommitAsync(
                cell,
                enqueued,
                (job, claims) => owners.DecideAsync(cell, at => KeyMachine.Enqueue(at, job, key.Replaces, claims), identity));
            if (result.HasOtherContext) keyContexts.WarnOfMerge(command.Name, cell.Id);
            return await reader.ReplyAsync(cell, result);
        }
        catch (RequestIdReusedException)
        {
            var detail = $"The request id '{key.RequestId}' was already used with another input for this key. Use a new id.";
            return JobReply.Refuse(new Refusal(ActorsErrorCode.RequestIdReused, detail));
        }
    }

    /// <summary>Commits an enqueue. If this silo has room, the same write claims a new job, and its run begins.</summary>
    private async Task<JobResult> CommitAsync(JobCell cell, NewJob enqueued, Func<NewJob, bool, Task<JobResult>> commit)
    {
        var mayBegin = !(enqueued.DueAt > time.GetUtcNow()) && await pauses.ReadAsync(cell.Name) != ClassMode.Paused;
        var run = mayBegin ? runner.TryAdmit(cell) : null;
        if (run is null) enqueued = enqueued with { Wait = cell.Class is { } job ? runner.ExplainWait(job) : JobErrors.NoClass(cell.Name) };

        JobResult result;
        try
        {
            result = await commit(enqueued, run is not null);
        }
        catch (Exception exception)
        {
            // After an unknown outcome, the run reads the row, and may find its claim.
            if (exception is RecordFaultException { Code: ActorsErrorCode.OutcomeUnknown }) run?.Start(claimed: null);
            else run?.Abandon();
            throw;
        }

        if (run is not null && result is { HasWritten: true, Before: null, Job.Claim: not null })
        {
            run.Start(result.Job);
            return result;
        }

        run?.Abandon();

        // A merge with a run that waits would send the queue's cursor back over the whole backlog.
        var hasStayed = result.Before?.Place is { } place && place == result.Job?.Place;
        if (!hasStayed) runner.Follow(cell, result);
        if (cell.Class is null && result.HasStarted) WarnOfMissingClass(cell);
        return result;
    }

    private void WarnOfMissingClass(JobCell cell)
    {
        if (!_missingClasses.TryGetValue(cell.Name, out var warnings)) _missingClasses[cell.Name] = warnings = new LogThrottle(realTime);
        if (warnings.TryPass()) LogMissingClass(cell.Name, cell.Id);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' waits, because no silo has its class. Register the class with AddJob or AddJobs, "
            + "or start the silos that have it.")]
    private partial void LogMissingClass(string job, string jobId);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The job '{Key}' belongs to the context {Owner}, so a call with its id in the context {Caller} has started nothing. "
            + "If they are two tenants, declare the tenant with ActorsContext.SetTenant.")]
    private partial void LogOtherContext(RecordKey key, string owner, string caller);
}
