using System.ComponentModel;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;

namespace Actors.Cluster;

/// <summary>Metrics of the cluster, as a silo sees it. The meter is "Actors.Cluster".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Cluster";

    private static readonly Meter Meter = new(MeterName);

    internal static void Observe(Func<IEnumerable<Measurement<int>>> silos)
        => Meter.CreateObservableGauge("actors.cluster.silos", silos, "{silo}", "Silos of the cluster by status, as this one sees them, without dead ones.");

    internal static Measurement<int> Silos(SiloStatus status, int count)
        => new(count, new KeyValuePair<string, object?>("status", WireNames.Of(status)));
}

/// <summary>Connects the gauges of the cluster to the membership that this silo sees.</summary>
internal sealed class ClusterGauges(IClusterMembershipService membership) : IHostedService
{
    private static readonly SiloStatus[] Statuses = [SiloStatus.Joining, SiloStatus.Active, SiloStatus.ShuttingDown, SiloStatus.Stopping];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        ClusterInstruments.Observe(Count);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private IEnumerable<Measurement<int>> Count()
    {
        var members = membership.CurrentSnapshot.Members.Values;
        return Statuses.Select(status => ClusterInstruments.Silos(status, members.Count(member => member.Status == status)));
    }
}
