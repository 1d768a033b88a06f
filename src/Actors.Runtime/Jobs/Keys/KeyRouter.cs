using Actors.Erasure;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>
/// Leads a call that names a key to the job of its tenant. It runs in the grain of the bare key, so every caller takes the same way.
/// The README has the rules.
/// </summary>
internal sealed class KeyRouter(RecordKey key, SagaCommitter committer, SagaReplies replies, IGrainFactory grains, StoreListings store)
{
    private static readonly Refusal SeveralTenants = new(
        ActorsErrorCode.OtherTenant,
        "Several tenants have a job with this key, and this call has no tenant. Nothing was read or changed. "
        + "Set the tenant with ActorsContext.SetTenant, or use the id that the list of jobs shows.");

    /// <summary>Returns the grain that has the caller's job with this key; null if it is this one.</summary>
    internal IKeyedJobGrain? FindScoped()
        => FindScopedId(Tenants.Current) is { } id ? grains.GetRecordGrain<IKeyedJobGrain>(key.Kind, id) : null;

    /// <summary>Describes the job that the caller means by this key; null if that is the one of this grain.</summary>
    internal async Task<SagaReply?> DescribeScopedAsync(CancellationToken cancellationToken)
    {
        var tenant = Tenants.Current;
        if (tenant is null) return await DescribeOfOnlyTenantAsync(cancellationToken);
        if (FindScopedId(tenant) is not { } id) return null;

        var scoped = await DescribeAsync(id, cancellationToken);
        if (scoped is SagaReply.Done) return scoped;

        // Another tenant's key is not in the way, as its id would be.
        var isOthersKey = committer.Saga is { Job.Key: not null } job && Tenants.IsForeign(job.Context.Tenant, tenant);
        return isOthersKey ? await replies.RefuseMissingAsync(cancellationToken) : null;
    }

    private string? FindScopedId(string? tenant)
    {
        if (tenant is null || ScopedKeys.IsScoped(key.Key)) return null;
        return committer.Saga?.Context.Tenant == tenant ? null : ScopedKeys.IdOf(key.Key, tenant);
    }

    private async Task<SagaReply?> DescribeOfOnlyTenantAsync(CancellationToken cancellationToken)
    {
        if (committer.Saga is not null || ScopedKeys.IsScoped(key.Key)) return null;

        var query = new RecordQuery { Kind = key.Kind, KeyPrefix = ScopedKeys.PrefixOf(key.Key), Limit = 2, EmptiesUndecryptable = true };
        var purged = SagaFacets.TagOfUser(ClearingMachine.PurgedTag);
        var jobs = RecordScans.ByKey(store, query, cancellationToken).Where(row => !row.Tags.Contains(purged));
        return await jobs.Take(2).ToListAsync(cancellationToken) switch
        {
            [] => null,
            [var only] => await DescribeAsync(only.Key.Key, cancellationToken),
            _ => new SagaReply.Refused(SeveralTenants),
        };
    }

    private Task<SagaReply> DescribeAsync(string id, CancellationToken cancellationToken)
        => grains.GetRecordGrain<ISagaGrain>(key.Kind, id).DescribeAsync(cancellationToken);
}
