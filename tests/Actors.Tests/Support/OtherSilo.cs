using System.Net;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Tests.Support;

/// <summary>Makes the only silo look like another one, of this release or of 0.2.0. Nothing connects to the address.</summary>
internal sealed class OtherSilo : ISiloMetadataCache, ILocalSiloDetails
{
    private ISiloMetadataCache _own = null!;

    public Func<bool> IsLegacy { get; set; } = () => false;

    public string Name => "other";

    public string ClusterId => "other";

    public string DnsHostName => "other";

    public SiloAddress SiloAddress { get; } = SiloAddress.New(IPAddress.Loopback, 0, 1);

    public SiloAddress GatewayAddress => SiloAddress;

    public SiloMetadata GetSiloMetadata(SiloAddress siloAddress) => IsLegacy() ? SiloMetadata.Empty : _own.GetSiloMetadata(siloAddress);

    internal ClusterRelease CreateRelease(IServiceProvider services)
    {
        _own = services.GetRequiredService<ISiloMetadataCache>();
        return new ClusterRelease(services.GetRequiredService<IClusterMembershipService>(), this, this);
    }
}
