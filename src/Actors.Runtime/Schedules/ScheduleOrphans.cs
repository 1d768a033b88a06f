using System.Collections.Concurrent;
using System.Collections.Immutable;
using Actors.Cluster;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Schedules;

/// <summary>Finds out whether a schedule that a registration has stored is still registered by any silo. It changes nothing.</summary>
internal sealed class ScheduleOrphans(
    IEnumerable<DeclaredSchedule> declared,
    SiloCalls<IScheduleBuildService> calls,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    TimeProvider time)
{
    /// <summary>A silo that does not answer would otherwise delay every description.</summary>
    private static readonly TimeSpan AskPause = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _own = [.. declared.Select(schedule => schedule.Name)];
    private readonly ConcurrentDictionary<SiloAddress, Answer> _answers = [];

    /// <summary>Reports an orphan only if every silo has answered.</summary>
    internal async Task<ScheduleDescription> DescribeAsync(string name, ScheduleState state, CancellationToken cancellationToken)
    {
        var description = state.Describe(name);
        if (!IsOfOtherBuild(name, state)) return description;

        var answers = await AskOthersAsync(AskPause, cancellationToken);
        var isOrphaned = answers.All(answer => answer.Names?.Contains(name) is false);
        return isOrphaned ? description with { IsOrphaned = true, Next = [] } : description;
    }

    /// <summary>Whether the schedule needs no registration, or an active silo confirms that it has one.</summary>
    internal async Task<bool> MayRunAsync(string name, ScheduleState state, CancellationToken cancellationToken)
    {
        if (!IsOfOtherBuild(name, state)) return true;
        var answers = await AskOthersAsync(askPause: TimeSpan.Zero, cancellationToken);
        return answers.Any(answer => answer.Names?.Contains(name) is true);
    }

    private bool IsOfOtherBuild(string name, ScheduleState state) => state.RegisteredAt is not null && !_own.Contains(name);

    private Task<Answer[]> AskOthersAsync(TimeSpan askPause, CancellationToken cancellationToken)
    {
        var others = membership.CurrentSnapshot.Members.Values
            .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(local.SiloAddress))
            .Select(silo => silo.SiloAddress)
            .ToList();
        foreach (var gone in _answers.Keys.Except(others)) _answers.TryRemove(gone, out _);
        return Task.WhenAll(others.Select(silo => AskAsync(silo, askPause, cancellationToken)));
    }

    /// <summary>The build of a silo never changes, so one that has answered is not asked again.</summary>
    private async Task<Answer> AskAsync(SiloAddress silo, TimeSpan askPause, CancellationToken cancellationToken)
    {
        var known = _answers.GetValueOrDefault(silo);
        if (known is not null && (known.Names is not null || time.GetElapsedTime(known.AskedAt) < askPause)) return known;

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
