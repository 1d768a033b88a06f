using Actors.Attempts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Security;
using Actors.Storage;

namespace Actors.Erasure;

/// <summary>Decides whether a purge can begin. Once it has, it cannot be refused.</summary>
internal sealed class PurgeCheck(StoreListings store, StoreAdministration administration, EntityRegistry entities, IGrainFactory grains)
{
    /// <summary>Returns the request with the stored id of its job, if its target is the key of a tenant's job.</summary>
    internal async Task<PurgeRequest> ResolveKeyAsync(PurgeRequest request, CancellationToken cancellationToken)
    {
        if (PurgeRules.Validate(request) is not null || request.Target is not { } target || IsEntity(target)) return request;

        // A row that cannot be read cannot be described.
        if (await FindRowAsync(target, cancellationToken) is { } row && !UnreadableRecords.CanRead(store, row)) return request;

        var find = new FindJob { Name = JobRules.NameOf(target.Kind), Id = target.Key };
        var reply = await grains.GetJobs().ExecuteAsync(find, cancellationToken);
        return reply.Job is { } job ? request with { Target = target with { Key = job.StoredId } } : request;
    }

    internal async Task<Refusal?> ValidateAsync(PurgeRequest request, CancellationToken cancellationToken)
    {
        if (PurgeRules.Validate(request) is { } invalid) return invalid;
        if (await administration.AskAsync(one => one.Growth.FindRestAsync(cancellationToken)) is null)
        {
            return new Refusal(
                ActorsErrorCode.StoreChangeRefused,
                "Slots are moving between databases. Nothing was changed. Purge when their plan has ended, or run 'actors store cancel'.");
        }

        if (request.Tag is { } tag) return IsOfOtherTenant(tag) ? Tenants.RefuseUseOf("The removal of another tenant") : null;
        if (request.Target is not { } target) return await ValidateFilterAsync(request.Sagas!, cancellationToken);
        return IsEntity(target)
            ? await ValidateEntityAsync(target, cancellationToken)
            : await ValidateSagaAsync(target, cancellationToken);
    }

    private static bool IsEntity(PurgeTarget target) => target.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal);

    private static bool IsOfOtherTenant(string tag) => Tenants.IsForeign(Tenants.OfTag(tag), Tenants.Current);

    private static Refusal? Validate(JobState job)
    {
        if (JobState.Type.IsForeign(job, Tenants.Current)) return Tenants.OtherTenant;
        if (job.IsFinal) return null;

        var detail = $"The job is {WireNames.Of(job.Status)}, and needs its data until it has ended. Nothing was changed. "
            + "Wait for its end, or cancel it.";
        return new Refusal(ActorsErrorCode.SagaNotEnded, detail).With("sagaStatus", WireNames.Of(JobFacets.SharedStatusOf(job)));
    }

    private async Task<StoredRecord?> FindRowAsync(PurgeTarget target, CancellationToken cancellationToken)
    {
        // The key itself is the first with this prefix.
        var query = new RecordQuery { Kind = target.Kind, KeyPrefix = target.Key, Limit = 1, EmptiesUndecryptable = true };
        var page = await store.AskAsync(one => one.PageAsync(query, cancellationToken));
        return page.Records.FirstOrDefault(row => row.Key.Key == target.Key);
    }

    /// <summary>Looks at the tags of the row, because its state may not be readable.</summary>
    private async Task<bool> IsForeignEntityAsync(PurgeTarget entity, CancellationToken cancellationToken)
    {
        if (Tenants.Current is not { } tenant || entities.IsShared(entity.Kind)) return false;
        return await FindRowAsync(entity, cancellationToken) is { } row && Tenants.IsForeign(EntityOwners.OfTags(row.Tags), tenant);
    }

    private async Task<Refusal?> ValidateEntityAsync(PurgeTarget entity, CancellationToken cancellationToken)
    {
        // Purging a used token would let it be used again.
        var type = entity.Kind[EntityAttribute.KindPrefix.Length..];
        if (SecurityEntities.Contains(type)) return entities.RefuseUnknown(type);
        if (await IsForeignEntityAsync(entity, cancellationToken)) return Tenants.OtherTenant;

        // The class of a stored entity may be gone, but a misspelled type must not look purged.
        return entities.Find(type) is not null || await HasRecordsAsync(entity.Kind, cancellationToken)
            ? null
            : entities.RefuseUnknown(type);
    }

    private async Task<Refusal?> ValidateSagaAsync(PurgeTarget saga, CancellationToken cancellationToken)
    {
        if (await FindRowAsync(saga, cancellationToken) is not { } row)
        {
            return new Refusal(
                ActorsErrorCode.NotFound,
                "The saga does not exist. Nothing was purged. If its retention has ended, purge by its tag, or the entities of its steps.");
        }

        if (!UnreadableRecords.CanRead(store, row)) return UnreadableRecords.ValidatePurge(row);
        if (WorkRows.IsJob(row)) return Validate(JobState.Type.Read(row));
        if (SagaState.Type.IsForeign(SagaState.Type.Read(row), Tenants.Current)) return Tenants.OtherTenant;
        if (SagaFacets.IsFinal(row.Status)) return null;

        var detail = $"The saga is {row.Status}, and needs its data until it has ended. Nothing was changed. "
            + "Wait for its end, or cancel or terminate it.";
        return new Refusal(ActorsErrorCode.SagaNotEnded, detail).With("sagaStatus", row.Status);
    }

    private async Task<Refusal?> ValidateFilterAsync(ListSagas filter, CancellationToken cancellationToken)
    {
        var index = grains.GetRecordGrain<ISagaIndexGrain>(GrainTypes.SagaIndex, "0");
        if ((await index.ListAsync(filter with { Limit = 1, IsSummary = true }, cancellationToken)).Refusal is { } invalid) return invalid;
        if (filter.Definition is not { } name || await HasRecordsAsync(SagaKeys.Kind(name), cancellationToken)) return null;

        var known = await index.ListDefinitionsAsync(cancellationToken);
        if (known.Items.Any(definition => definition.Plan.Definition == name)) return null;
        return new Refusal(ActorsErrorCode.UnknownSagaDefinition, $"Unknown saga definition '{name}'. Nothing was purged. Check its name.");
    }

    private async Task<bool> HasRecordsAsync(string kind, CancellationToken cancellationToken)
        => await store.AskAsync(one => one.CountAsync(new RecordQuery { Kind = kind, CountMax = 1 }, cancellationToken)) > 0;
}
