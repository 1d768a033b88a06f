using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

[StatelessWorker, GrainType(GrainTypes.Cluster)]
internal sealed class ClusterGrain(
    IClusterMembershipService membership,
    StoreAdministration store,
    IOptions<ClusterOptions> options,
    ISiloMetadataCache metadata,
    LostSiloWatch lostSilos)
    : WorkerGrain, IClusterGrain
{
    public async Task<ClusterDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        await store.AskAsync(one => one.PingAsync(cancellationToken));
        return new ClusterDescription(
            options.Value.ClusterId,
            [
                .. membership.CurrentSnapshot.Members.Values
                    .Where(member => member.Status != SiloStatus.Dead)
                    .OrderBy(member => member.SiloAddress.ToString(), StringComparer.Ordinal)
                    .Select(member => SiloMetadataItems.Describe(member, metadata.GetSiloMetadata(member.SiloAddress))),
            ])
        { LostSilos = lostSilos.Recent };
    }
}
