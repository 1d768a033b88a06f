using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Locks;

/// <summary>Calls the record that has made a claim, whether it has a grain or not.</summary>
internal sealed class Claimants(IGrainFactory grains, IGrainlessRecords grainless)
{
    /// <inheritdoc cref="IClaimantGrain.NotifyAsync"/>
    internal async Task<bool> NotifyAsync(LockLease lease)
    {
        var key = KeyOf(lease);
        return await grainless.IncludesAsync(key, CancellationToken.None)
            ? await grainless.NotifyAsync(key, lease.Id, CancellationToken.None)
            : await GrainOf(key).NotifyAsync(lease.Id, CancellationToken.None);
    }

    /// <inheritdoc cref="IClaimantGrain.LoseAsync"/>
    internal async Task<Refusal?> LoseAsync(LockLease lease, string reason, CancellationToken cancellationToken)
    {
        var key = KeyOf(lease);
        if (!await grainless.IncludesAsync(key, cancellationToken))
        {
            return await GrainOf(key).LoseAsync(lease.Id, reason, cancellationToken);
        }

        await grainless.LoseAsync(key, lease.Id, cancellationToken);
        return null;
    }

    private static RecordKey KeyOf(LockLease lease)
    {
        var holder = ClaimMachine.HolderOf(lease);
        return RecordKey.Create(holder.Kind, holder.Key);
    }

    private IClaimantGrain GrainOf(RecordKey key) => grains.GetRecordGrain<IClaimantGrain>(key.Kind, key.Key);
}
