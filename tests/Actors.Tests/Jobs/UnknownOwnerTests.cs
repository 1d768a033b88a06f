using System.Collections.Immutable;
using System.Net;
using Actors.Jobs;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>A claim names a silo that this silo's copy of the membership table lacks.</summary>
public sealed class UnknownOwnerTests
{
    private static readonly SiloAddress Owner = SiloAddress.New(IPAddress.Loopback, 2, 1);

    [Theory]
    [InlineData(SiloStatus.Joining, false)]
    [InlineData(SiloStatus.Active, false)]
    [InlineData(SiloStatus.Dead, true)]
    [InlineData(SiloStatus.None, true)]
    public async Task Only_the_table_itself_says_that_it_has_ended(SiloStatus inTable, bool hasEnded)
    {
        await using var services = new ServiceCollection().AddOptions().BuildServiceProvider();
        var membership = new StaleMembership(inTable);
        var silos = new JobSilos(classes: null!, calls: null!, membership, membership, services);

        Assert.False(silos.HasEnded(Owner));
        Assert.Equal(hasEnded, await silos.ConfirmEndAsync(Owner));
        Assert.Equal(hasEnded, silos.HasEnded(Owner));
    }

    /// <summary>Learns of the owner when it is refreshed. Nothing connects to the addresses.</summary>
    private sealed class StaleMembership(SiloStatus inTable) : IClusterMembershipService, ILocalSiloDetails
    {
        public ClusterMembershipSnapshot CurrentSnapshot { get; private set; } = new([], default);

        public IAsyncEnumerable<ClusterMembershipSnapshot> MembershipUpdates => throw new NotSupportedException();

        public string Name => "own";

        public string ClusterId => "cluster";

        public string DnsHostName => "own";

        public SiloAddress SiloAddress { get; } = SiloAddress.New(IPAddress.Loopback, 1, 1);

        public SiloAddress GatewayAddress => SiloAddress;

        public ValueTask Refresh(MembershipVersion minimumVersion = default, CancellationToken cancellationToken = default)
        {
            if (inTable == SiloStatus.None) return default;

            var members = ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(Owner, new ClusterMember(Owner, inTable, "owner"));
            CurrentSnapshot = new ClusterMembershipSnapshot(members, new MembershipVersion(1));
            return default;
        }

        public Task<bool> TryKill(SiloAddress siloAddress) => throw new NotSupportedException();
    }
}
