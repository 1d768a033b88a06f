using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Hosting;

namespace Actors.Cluster;

/// <summary>Metrics of the cluster, as a silo sees it. The meter is "Actors.Cluster".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class ClusterInstruments
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Actors.Cluster";
}

/// <summary>Connects the gauges of the cluster to the membership that this silo sees.</summary>
internal sealed class ClusterGauges(IClusterMembershipService membership) : LifecycleService, IDisposable
{
    private static readonly SiloStatus[] Statuses = [SiloStatus.Joining, SiloStatus.Active, SiloStatus.ShuttingDown, SiloStatus.Stopping];

    // Not static: a gauge lives as long as its meter, and would keep the whole silo in memory after it has stopped.
    private readonly Meter _meter = new(ClusterInstruments.MeterName);

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _meter.CreateObservableGauge(
            "actors.cluster.silos", Count, "{silo}", "Silos of the cluster by status, as this one sees them, without dead ones.");
        return Task.CompletedTask;
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<int>> Count()
    {
        var members = membership.CurrentSnapshot.Members.Values;
        return Statuses.Select(status => new Measurement<int>(
            members.Count(member => member.Status == status), new KeyValuePair<string, object?>("status", WireNames.Of(status))));
    }
}
