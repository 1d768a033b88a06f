using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Jobs;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Schedules;

/// <summary>Decides whether a schedule that a registration has stored is still registered by any silo. It changes nothing.</summary>
internal sealed class ScheduleOrphans(
    IEnumerable<DeclaredSchedule> declared,
    SiloCalls<IScheduleBuildService> calls,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    JobSilos silos,
    TimeProvider time)
{
    /// <summary>A deployment may stop all workers before it starts the new ones.</summary>
    internal static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <summary>A silo that does not answer would otherwise delay every description.</summary>
    private static readonly TimeSpan AskPause = TimeSpan.FromMinutes(1);

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private readonly HashSet<string> _own = [.. declared.Select(schedule => schedule.Name)];
    private readonly ConcurrentDictionary<SiloAddress, Answer> _answers = [];
    private readonly ConcurrentDictionary<string, long> _missingSince = [];

    internal async Task<ScheduleDescription> DescribeAsync(string name, ScheduleState state, CancellationToken cancellationToken)
        => state.Describe(name) with { IsOrphaned = await IsOrphanedAsync(name, state.RegisteredAt, cancellationToken) };

    /// <summary>Whether a registration has stored the schedule, and this build lacks it.</summary>
    internal bool IsOfOtherBuild(string name, DateTimeOffset? registeredAt) => registeredAt is not null && !_own.Contains(name);

    internal async Task<bool> IsOrphanedAsync(string name, DateTimeOffset? registeredAt, CancellationToken cancellationToken)
    {
        if (!IsOfOtherBuild(name, registeredAt) || await MayBeRegisteredAsync(name, cancellationToken))
        {
            _missingSince.TryRemove(name, out _);
            return false;
        }

        // A later registration is that of the node which replaces this one, on the same store.
        if (silos.IsAlone && registeredAt <= _startedAt) return true;
        return time.GetElapsedTime(_missingSince.GetOrAdd(name, time.GetTimestamp())) >= Grace;
    }

    /// <summary>A silo that does not answer may have any schedule.</summary>
    private async Task<bool> MayBeRegisteredAsync(string name, CancellationToken cancellationToken)
    {
        var others = membership.CurrentSnapshot.Members.Values
            .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(local.SiloAddress))
            .Select(silo => silo.SiloAddress)
            .ToList();
        foreach (var gone in _answers.Keys.Except(others)) _answers.TryRemove(gone, out _);

        var answers = await Task.WhenAll(others.Select(silo => AskAsync(silo, cancellationToken)));
        return answers.Any(answer => answer.Names is not { } names || names.Contains(name));
    }

    /// <summary>The build of a silo never changes, so one that has answered is not asked again.</summary>
    private async Task<Answer> AskAsync(SiloAddress silo, CancellationToken cancellationToken)
    {
        var known = _answers.GetValueOrDefault(silo);
        if (known is not null && (known.Names is not null || time.GetElapsedTime(known.AskedAt) < AskPause)) return known;

        var reply = await calls.AskAsync([silo], service => service.ListAsync(), cancellationToken);
        return _answers[silo] = new Answer(reply.IsComplete ? reply.Answers[0] : null, time.GetTimestamp());
    }

    /// <summary>The schedules that a silo registers; null if it has not told them.</summary>
    private sealed record Answer(ImmutableArray<string>? Names, long AskedAt);
}

/// <summary>Tells other silos the schedules that this one registers.</summary>
[Alias("Actors.Schedules.IScheduleBuildService")]
internal interface IScheduleBuildService : IGrainService
{
    [Alias("List")]
    Task<ImmutableArray<string>> ListAsync();
}

/// <inheritdoc cref="IScheduleBuildService"/>
internal sealed class ScheduleBuildService(GrainId id, Silo silo, ILoggerFactory loggers, IEnumerable<DeclaredSchedule> declared)
    : GrainService(id, silo, loggers), IScheduleBuildService
{
    public Task<ImmutableArray<string>> ListAsync() => Task.FromResult(declared.Select(schedule => schedule.Name).ToImmutableArray());
}
