using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>
/// Knows which silos were lost lately. Only the membership table says how a silo has ended, so it is read once after each death. No
/// request waits for that.
/// </summary>
internal sealed partial class LostSiloWatch(IClusterMembershipService membership, IServiceProvider services, ILogger<LostSiloWatch> logger)
    : BackgroundService
{
    private const int ShownMax = 10;
    private static readonly TimeSpan ShownFor = TimeSpan.FromHours(24);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private volatile MembershipEntry[] _members = [];

    /// <summary>The times in the membership table are real ones, also in a test with a clock of its own.</summary>
    internal ImmutableArray<LostSilo> Recent => Find(_members, TimeProvider.System.GetUtcNow());

    internal static ImmutableArray<LostSilo> Find(IEnumerable<MembershipEntry> members, DateTimeOffset now) =>
    [
        .. members.Where(WasLost)
            .Select(Describe)
            .Where(silo => now - silo.LostAt < ShownFor)
            .OrderByDescending(silo => silo.LostAt)
            .Take(ShownMax),
    ];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        HashSet<SiloAddress> known = [];
        await foreach (var snapshot in membership.MembershipUpdates.WithCancellation(stoppingToken))
        {
            var dead = snapshot.Members.Values.Where(member => member.Status == SiloStatus.Dead).Select(member => member.SiloAddress);
            if (known.IsSupersetOf(dead)) continue;

            while (!await TryReadAsync(stoppingToken)) await Task.Delay(RetryDelay, TimeProvider.System, stoppingToken);
            known = [.. dead];
        }
    }

    /// <summary>A silo that shuts down declares itself dead, and Orleans notes that as its own vote.</summary>
    private static bool WasLost(MembershipEntry member)
    {
        if (member is not { Status: SiloStatus.Dead, SuspectTimes: { Count: > 0 } votes }) return false;
        return !votes.Exists(vote => vote.Item1.Equals(member.SiloAddress));
    }

    private static LostSilo Describe(MembershipEntry member)
    {
        var lastVote = DateTime.SpecifyKind(member.SuspectTimes!.Max(vote => vote.Item2), DateTimeKind.Utc);
        return new LostSilo(member.SiloAddress.ToString(), member.HostName, lastVote);
    }

    private async Task<bool> TryReadAsync(CancellationToken stopping)
    {
        try
        {
            if (services.GetService<IMembershipTable>() is not { } table) return true;
            _members = [.. (await table.ReadAllAsync(stopping)).Members.Select(member => member.Item1)];
            return true;
        }
        catch (Exception exception)
        {
            stopping.ThrowIfCancellationRequested();
            LogUnread(exception);
            return false;
        }
    }

    // Orleans reports the outage of the table.
    [LoggerMessage(Level = LogLevel.Debug, Message = "The membership table cannot be read, so a lost silo is shown later.")]
    private partial void LogUnread(Exception exception);
}
