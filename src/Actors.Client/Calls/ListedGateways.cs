using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Messaging;

namespace Actors.Calls;

/// <summary>The gateways that the membership table of an Orleans client lists.</summary>
internal sealed class ListedGateways(IServiceProvider services)
{
    /// <summary>What a list has in place of a silo's start if it is fixed, such as that of <c>UseStaticClustering</c>.</summary>
    private const int AnyGeneration = 0;

    private volatile HashSet<Uri> _last = [];

    internal async Task<HashSet<Uri>> ReadAsync(CancellationToken cancellationToken)
    {
        var provider = services.GetRequiredService<IGatewayListProvider>();
        return _last = [.. await provider.GetGatewaysAsync(cancellationToken).ConfigureAwait(false)];
    }

    /// <summary>Whether the table has the silo that has answered at an address, and not only an earlier one at that address.</summary>
    internal async Task<bool> HasAsync(EndPoint? address, SiloAddress silo, CancellationToken cancellationToken)
    {
        // The last list comes first, so that a client can reconnect while the table's server is down.
        return Has(_last, address, silo) || Has(await ReadAsync(cancellationToken).ConfigureAwait(false), address, silo);
    }

    private static bool Has(HashSet<Uri> listed, EndPoint? address, SiloAddress silo)
    {
        var all = listed.Select(uri => (Address: uri.ToIPEndPoint(), Generation: GenerationOf(uri))).ToList();
        var atAddress = all.FindAll(gateway => Equals(gateway.Address, address));

        // A transport other than TCP has addresses of its own.
        var candidates = atAddress.Count > 0 ? atAddress : all;
        return candidates.Exists(gateway => gateway.Generation == silo.Generation || gateway.Generation == AnyGeneration);
    }

    // Orleans writes gwy.tcp://ADDRESS:PORT/GENERATION.
    private static int GenerationOf(Uri gateway)
        => int.TryParse(gateway.AbsolutePath.Trim('/'), out var generation) ? generation : AnyGeneration;
}
