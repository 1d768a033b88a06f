using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Clustering;

/// <summary>Spares a silent silo for a while if its process still exists. README.md in this folder has the argument.</summary>
internal sealed partial class SlowSiloGrace(
    IOptions<FailoverOptions> options,
    IOptions<ClusterMembershipOptions> membership,
    ILocalSiloDetails local,
    TimeProvider time,
    ILogger<SlowSiloGrace> logger)
{
    // Orleans votes after each probe of a silent silo, and not within two probes of a message from it.
    private readonly TimeSpan _pauseMin = membership.Value.MaxProbeTimeout * 2;
    private readonly TimeSpan _timeout = options.Value.SlowSiloTimeout;
    private readonly Lock _gate = new();
    private readonly Dictionary<SiloAddress, Suspicion> _suspicions = [];

    /// <summary>Returns whether a change of a row is a vote of this silo that should not be written yet.</summary>
    internal async Task<bool> SparesAsync(MembershipEntry entry)
    {
        var isOwnVote = entry.SuspectTimes?.Exists(vote => vote.Item1.Equals(local.SiloAddress)) is true;
        if (!isOwnVote || entry.SiloAddress.Endpoint.Equals(local.SiloAddress.Endpoint)) return false;

        var suspicion = Note(entry);
        if (time.GetElapsedTime(suspicion.HeartbeatSince) >= _timeout) return false;
        if (time.GetElapsedTime(suspicion.VotesSince) >= _timeout) return false;
        if (!await PortProbe.IsOpenAsync(entry.SiloAddress.Endpoint).ConfigureAwait(false)) return false;

        if (suspicion.VotesSince == suspicion.LastVote) LogSpared(entry.SiloAddress, _timeout.TotalSeconds);
        return true;
    }

    private Suspicion Note(MembershipEntry entry)
    {
        var now = time.GetTimestamp();
        lock (_gate)
        {
            var suspicion = _suspicions.GetValueOrDefault(entry.SiloAddress) ?? new Suspicion(entry.IAmAliveTime, now, now, now);
            var hasNewHeartbeat = suspicion.Heartbeat != entry.IAmAliveTime;
            if (hasNewHeartbeat) suspicion = suspicion with { Heartbeat = entry.IAmAliveTime, HeartbeatSince = now };
            if (time.GetElapsedTime(suspicion.LastVote) > _pauseMin) suspicion = suspicion with { VotesSince = now };

            foreach (var (silo, old) in _suspicions)
            {
                if (time.GetElapsedTime(old.LastVote) > TimeSpan.FromHours(1)) _suspicions.Remove(silo);
            }

            return _suspicions[entry.SiloAddress] = suspicion with { LastVote = now };
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Silo {Silo} does not answer, but its process exists. It is probably overloaded. It is declared dead if it stays silent "
            + "for another {Seconds} s (Actors:Clustering:SlowSiloTimeout).")]
    private partial void LogSpared(SiloAddress silo, double seconds);

    /// <param name="Heartbeat">The suspect's latest heartbeat in the table. It is only compared for equality.</param>
    /// <param name="HeartbeatSince">The first vote that saw this heartbeat.</param>
    /// <param name="VotesSince">The first vote after the last pause.</param>
    /// <param name="LastVote">The latest vote.</param>
    private sealed record Suspicion(DateTime Heartbeat, long HeartbeatSince, long VotesSince, long LastVote);
}
