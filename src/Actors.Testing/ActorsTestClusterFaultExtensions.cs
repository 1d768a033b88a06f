using Actors.Testing.Crashes;

namespace Orleans.TestingHost;

/// <summary>Crashes and freezes the silos of a test cluster that was built with <c>AddActors</c>.</summary>
public static class ActorsTestClusterFaultExtensions
{
    /// <summary>
    /// Ends a silo as if its process was killed. Its connections close, and it sends, writes, releases and hands over nothing more.
    /// Returns at once, so the other silos have yet to find that out by their probes. The silo leaves <c>cluster.Silos</c>.
    /// </summary>
    /// <remarks>
    /// A second crash of a silo does nothing. The tokens of its jobs and leader services are signalled, but a method that ignores its token
    /// runs on, and still reaches your own databases and services.
    /// </remarks>
    /// <param name="cluster">The cluster.</param>
    /// <param name="silo">One of its silos, which may be frozen.</param>
    /// <exception cref="InvalidOperationException">The cluster was built without <c>AddActors</c>.</exception>
    /// <exception cref="ArgumentException">The silo was stopped, or belongs to another cluster.</exception>
    public static Task CrashSiloAsync(this InProcessTestCluster cluster, InProcessSiloHandle silo)
    {
        var host = HostOf(cluster, silo);
        host.Gate.Crash();
        return cluster.Silos.Contains(silo) ? cluster.KillSiloAsync(silo) : Task.CompletedTask;
    }

    /// <summary>
    /// Freezes a silo, as a long pause or a lost network does. Its connections stay open, but it sends, receives and writes nothing. The
    /// other silos find that out by their probes, and declare it dead.
    /// </summary>
    /// <remarks>
    /// Its threads and its clock go on: your code stops at its next call of a grain or of Actors, and still reaches your own databases and
    /// services. A silo that is stopped or disposed while it is frozen crashes.
    /// </remarks>
    /// <param name="cluster">The cluster.</param>
    /// <param name="silo">One of its silos.</param>
    /// <returns>
    /// Dispose it to thaw the silo, whose messages and writes then arrive late. If it was declared dead, it ends and leaves
    /// <c>cluster.Silos</c>. Otherwise it goes on.
    /// </returns>
    /// <exception cref="InvalidOperationException">
    /// The silo is frozen or has crashed, or the cluster was built without <c>AddActors</c>.
    /// </exception>
    /// <exception cref="ArgumentException">The silo was stopped, or belongs to another cluster.</exception>
    public static IAsyncDisposable FreezeSilo(this InProcessTestCluster cluster, InProcessSiloHandle silo)
    {
        var host = HostOf(cluster, silo);
        if (host.Gate.TryFreeze()) return new SiloFreeze(cluster, silo, host);
        throw new InvalidOperationException(host.Gate.HasCrashed
            ? $"{silo.Name} has crashed, so it cannot be frozen. Choose one of cluster.Silos."
            : $"{silo.Name} is frozen already. To thaw it, dispose the result of the first FreezeSilo.");
    }

    private static GatedHost HostOf(InProcessTestCluster cluster, InProcessSiloHandle silo)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(silo);
        if (silo.SiloHost is not GatedHost host)
        {
            throw new InvalidOperationException(
                $"{silo.Name} cannot be crashed or frozen. Call AddActors on the InProcessTestClusterBuilder itself, not in ConfigureSilo, "
                + "and keep the default container of services.");
        }

        if (host.Gate.HasCrashed || (silo.IsActive && cluster.Silos.Contains(silo))) return host;
        throw new ArgumentException($"{silo.Name} was stopped, or belongs to another cluster. Choose one of cluster.Silos.", nameof(silo));
    }
}
