using System.Collections.Concurrent;

namespace Actors.Testing.Crashes;

/// <summary>Knows which silos of one test cluster are lost. Only those can be declared dead, however busy the machine is.</summary>
#pragma warning disable CA1001 // The semaphore has no wait handle.
internal sealed class ClusterFaults
#pragma warning restore CA1001
{
    private readonly ConcurrentDictionary<SiloAddress, GatedHost> _silos = new();

    // A vote and a thaw exclude each other.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>The silos that the test has crashed or frozen.</summary>
    internal IEnumerable<SiloAddress> Lost => _silos.Where(silo => !silo.Value.Gate.IsOpen).Select(silo => silo.Key);

    internal void Add(SiloAddress address, GatedHost host) => _silos[address] = host;

    /// <summary>Forgets a silo that has ended without a fault, so that its host can be collected.</summary>
    internal void Remove(SiloAddress address) => _silos.TryRemove(address, out _);

    /// <summary>Writes a change of another silo's row, unless that silo runs. Orleans would repeat a vote that seems to fail.</summary>
    internal async Task<bool> VoteAsync(SiloAddress suspect, Func<Task<bool>> write)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        try
        {
            return Runs(suspect) || await write().ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Opens a gate. After that, its silo is either dead already or stays a member.</summary>
    internal async Task ThawAsync(SiloGate gate)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        gate.Thaw();
        _turn.Release();
    }

    /// <summary>
    /// Declares the lost silos dead for a silo that starts or stops, if no other member is left to do that. It would wait for them. In
    /// production, a silo is restarted at its address, which ends its predecessor, but a test's new silo has another one.
    /// </summary>
    internal async Task BuryIfNoneRunsAsync(IMembershipTable table, SiloAddress own, CancellationToken cancellationToken)
    {
        while (Lost.Any())
        {
            var read = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
            var members = read.Members
                .Where(member => member.Item1.Status == SiloStatus.Active && !member.Item1.SiloAddress.Equals(own))
                .ToList();
            if (members.Count == 0 || members.Exists(member => !Lost.Contains(member.Item1.SiloAddress))) return;
            var (entry, etag) = members[0];
            entry.Status = SiloStatus.Dead;
            entry.AddSuspector(own, TimeProvider.System.GetUtcNow().UtcDateTime);
            await VoteAsync(entry.SiloAddress, () => table.UpdateRowAsync(entry, etag, read.Version.Next(), cancellationToken))
                .ConfigureAwait(false);
        }
    }

    private bool Runs(SiloAddress silo) => _silos.TryGetValue(silo, out var host) && host.Gate.IsOpen;
}
