using Actors.Attempts;
using Actors.Erasure;
using Actors.Hosting;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// Finds the job that a caller means by an id or a key, describes it, and waits for its changes. The README has the rules for the keys of
/// tenants. Use it only on the <see cref="JobLoop"/>.
/// </summary>
internal sealed class JobReader(
    JobCells cells,
    JobWatchers watchers,
    JobRunner runner,
    JobOwners owners,
    JobPauses pauses,
    StoreListings store,
    SiloEnding ending,
    TimeProvider time)
{
    private static readonly Refusal SeveralTenants = new(
        ActorsErrorCode.OtherTenant,
        "Several tenants have a job with this key, and this call has no tenant. Nothing was read or changed. "
        + "Set the tenant with ActorsContext.SetTenant, or use the id that the list of jobs shows.");

    internal static Refusal RefuseMissing(JobCell cell) => cell.Peek() is { Record.IsTaken: true }
        ? JobErrors.IsSaga(cell.Name, cell.Id)
        : JobErrors.Missing(cell.Name, cell.Id, hasClass: cell.Class is not null);

    /// <summary>Returns the reply to a decision. That to a repeat has the job as it is now.</summary>
    internal async ValueTask<JobReply> ReplyAsync(JobCell cell, JobResult result)
    {
        if (result.Owner is not null || result.Refusal is not null) return new JobReply { Owner = result.Owner, Refusal = result.Refusal };

        var job = result.Job ?? (await cell.AnswerAsync(JobDecisions.Keep)).Job;
        var description = job is null ? null : Describe(cell, job, pauses.Peek(cell.Name));
        return new JobReply { Job = description, IsCreated = result.IsCreated, HasOtherContext = result.HasOtherContext };
    }

    /// <summary>Reads the job of a cell.</summary>
    internal async Task<JobReply> DescribeAsync(JobCell cell)
    {
        if ((await cell.AnswerAsync(JobDecisions.Keep)).Job is not { } job) return JobReply.Refuse(RefuseMissing(cell));
        return await ReplyWithAsync(cell, job);
    }

    /// <summary>Returns the id of the row that has a key for the caller's tenant.</summary>
    internal async ValueTask<string> FindIdOfKeyAsync(JobCommand command)
    {
        if (ScopedIdOf(command) is not { } scoped) return command.Id;

        // A tenant's key from before tenants had their own has the bare row.
        using var bare = cells.Open(command.Name, command.Id);
        return (await ReadAnyAsync(bare))?.Context.Tenant == Tenants.Current ? command.Id : scoped;
    }

    /// <inheritdoc cref="FindJob"/>
    internal async Task<JobReply> FindAsync(JobCommand command, CancellationToken cancellationToken)
    {
        using var bare = cells.Open(command.Name, command.Id);
        var job = await ReadAnyAsync(bare);
        var tenant = Tenants.Current;
        if (job is not null && (tenant is null || job.Context.Tenant == tenant)) return await ReplyWithAsync(bare, job);

        if (ScopedIdOf(command) is { } id)
        {
            using var scoped = cells.Open(command.Name, id);
            if (await DescribeAsync(scoped) is { Job: not null } own) return own;
        }

        if (job is null) return await FindOfOnlyTenantAsync(bare, cancellationToken) ?? JobReply.Refuse(RefuseMissing(bare));
        if (!Tenants.IsForeign(job.Context.Tenant, tenant)) return await ReplyWithAsync(bare, job);

        // Another tenant's key is not in the way, as its id would be.
        return JobReply.Refuse(job.Key is not null && !ScopedKeys.IsScoped(bare.Id) ? RefuseMissing(bare) : Tenants.OtherTenant);
    }

    /// <inheritdoc cref="ObserveJob"/>
    internal async Task<JobReply> ObserveAsync(ObserveJob command, CancellationToken cancellationToken)
    {
        // Until the job exists, it is unknown whether the caller means an id or its tenant's key.
        using var bare = cells.Open(command.Name, command.Id);
        using var scoped = command.Seen == 0 && ScopedIdOf(command) is { } id ? cells.Open(command.Name, id) : null;

        var started = time.GetTimestamp();
        JobState? committed = null;
        while (true)
        {
            using var watch = watchers.Watch(bare.Key);
            using var scopedWatch = scoped is null ? null : watchers.Watch(scoped.Key);

            var isKnown = command.Seen > 0 && committed?.Revision > command.Seen
                && !Tenants.IsForeign(committed.Context.Tenant, Tenants.Current);
            var reply = isKnown ? await ReplyWithAsync(bare, committed!) : await FindAsync(command, cancellationToken);
            var isAbsent = reply.Refusal is { Code: ActorsErrorCode.NotFound };
            if (isAbsent ? command.Seen != 0 : reply.Job?.Revision != command.Seen) return reply;

            watch.RowVersion = bare.RowVersion;
            scopedWatch?.RowVersion = scoped!.RowVersion;
            var changed = scopedWatch is null ? watch.Changed : Task.WhenAny(watch.Changed, scopedWatch.Changed);
            if (!await WaitAsync(changed, ObserveRecord.Wait - time.GetElapsedTime(started), cancellationToken)) return JobReply.Empty;
            committed = watch.Committed;
        }
    }

    /// <inheritdoc cref="AwaitDeadlock"/>
    internal async Task<JobReply> AwaitDeadlockAsync(JobCommand command, CancellationToken cancellationToken)
    {
        using var cell = cells.Open(command.Name, command.Id);
        using var watch = watchers.Watch(cell.Key);
        var found = await owners.DecideAsync(cell, JobDecisions.Keep);
        if (found.Owner is not null) return new JobReply { Owner = found.Owner };

        watch.RowVersion = cell.RowVersion;
        using var waiter = WaitingGrain.Current is { } grain ? runner.Find(cell.Key)?.Deadlocks.BeginWait(grain) : null;
        await WaitAsync(
            waiter is null ? watch.Changed : Task.WhenAny(watch.Changed, waiter.Released), ObserveRecord.Wait, cancellationToken);
        return new JobReply { Refusal = waiter?.Report() };
    }

    private static string? ScopedIdOf(JobCommand command)
        => Tenants.Current is { } tenant && !ScopedKeys.IsScoped(command.Id) ? ScopedKeys.IdOf(command.Id, tenant) : null;

    /// <summary>Reads a job, whichever tenant has it.</summary>
    private static async Task<JobState?> ReadAnyAsync(JobCell cell)
    {
        using var none = ActorsContext.Empty.EnterScope();
        return (await cell.AnswerAsync(JobDecisions.Keep)).Job;
    }

    private static JobDescription Describe(JobCell cell, JobState job, ClassMode mode)
    {
        // The router has chosen this silo, so no other has the class if this one lacks it.
        var facts = new ClassFacts(IsPaused: mode == ClassMode.Paused, IsMissing: cell.Class is null);
        return JobDescriptions.Of(cell.Name, cell.Id, job, facts, cell.Peek()?.Now.Latest);
    }

    private async ValueTask<JobReply> ReplyWithAsync(JobCell cell, JobState job)
    {
        var waits = job.Status is JobStatus.Scheduled or JobStatus.Retrying;
        return new JobReply { Job = Describe(cell, job, waits ? await pauses.ReadAsync(cell.Name) : ClassMode.Running) };
    }

    /// <summary>Describes the job of the only tenant that has a key, for a caller without a tenant. Returns null if none has it.</summary>
    private async Task<JobReply?> FindOfOnlyTenantAsync(JobCell bare, CancellationToken cancellationToken)
    {
        if (Tenants.Current is not null || ScopedKeys.IsScoped(bare.Id)) return null;

        var prefix = ScopedKeys.PrefixOf(bare.Id);
        var query = new RecordQuery { Kind = bare.Key.Kind, KeyPrefix = prefix, Limit = 2, EmptiesUndecryptable = true };
        var purged = WorkRows.TagOfUser(ClearingMachine.PurgedTag);
        var rows = RecordScans.ByKey(store, query, cancellationToken).Where(row => !row.Tags.Contains(purged));

        var found = await rows.Take(2).ToListAsync(cancellationToken);
        if (found is not [var only]) return found.Count == 0 ? null : JobReply.Refuse(SeveralTenants);
        using var cell = cells.Open(bare.Name, only.Key.Key);
        return await DescribeAsync(cell);
    }

    /// <summary>Returns whether a task has completed in time.</summary>
    /// <exception cref="RecordFaultException">The silo stops, so the caller must ask another.</exception>
    private async Task<bool> WaitAsync(Task awaited, TimeSpan wait, CancellationToken cancellationToken)
    {
        if (wait <= TimeSpan.Zero) return false;

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ending.Begun);
        await awaited.WaitAsync(wait, time, over.Token).ConfigureAwait(Waits.Quiet);
        if (awaited.IsCompleted) return true;
        return ending.Begun.IsCancellationRequested
            ? throw new RecordFaultException(ActorsErrorCode.Fenced, "The silo stops. Retry.")
            : false;
    }
}
