using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// The timers of an entity, ordered by when they fire next, and then by when they were set. Null stands for none, so that the record of an
/// entity without timers is the same as in earlier releases.
/// </summary>
internal static class TimerList
{
    internal const int CountMax = 1000;

    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(3650);

    /// <summary>
    /// Returns what is wrong with the timers that a handler sets, or null. Their names and times often come from callers.
    /// </summary>
    internal static Refusal? Validate(ImmutableArray<HandlerTimer> changes, DateTimeOffset now)
    {
        foreach (var timer in changes)
        {
            if (timer.Command is null) continue;
            if (Names.Validate("timer name", timer.Name) is { } wrong) return wrong;
            var isInfinite = timer is { At: null } && timer.Delay == Timeout.InfiniteTimeSpan;
            if (!isInfinite && DelayOf(timer, now) <= DelayMax) continue;
            return new Refusal(
                ActorsErrorCode.InvalidRequest,
                $"The timer '{timer.Name}' is too far in the future. Use at most {DelayMax.TotalDays} days. Nothing was changed.");
        }

        return null;
    }

    /// <summary>Refuses changes that would leave too many timers, without writing any of them.</summary>
    internal static Refusal? ValidateCount(ImmutableList<StoredTimer>? timers, ImmutableArray<HandlerTimer> changes)
    {
        if ((timers?.Count ?? 0) + changes.Length <= CountMax) return null;
        var names = (timers ?? []).Select(timer => timer.Name).ToHashSet();
        foreach (var change in changes)
        {
            if (change.Command is null) names.Remove(change.Name);
            else names.Add(change.Name);
        }

        return names.Count > CountMax ? RefuseCount(names.Count) : null;
    }

    /// <summary>Sets and cancels timers. The last change of a name counts.</summary>
    internal static ImmutableList<StoredTimer>? Apply(
        ImmutableList<StoredTimer>? timers,
        ImmutableArray<HandlerTimer> changes,
        Moment now,
        StoredTimer? fired = null,
        Metadata? metadata = null)
    {
        if (changes.IsEmpty) return timers;
        var names = changes.Select(change => change.Name).ToHashSet();
        var next = timers?.RemoveAll(timer => names.Contains(timer.Name)) ?? [];
        foreach (var change in changes.Reverse().DistinctBy(change => change.Name).Reverse())
        {
            if (change.Command is { } command) next = Insert(next, Create(change, command, now, fired, metadata));
        }

        return next.IsEmpty ? null : next;
    }

    internal static StoredTimer? Find(ImmutableList<StoredTimer>? timers, string name) => timers?.Find(timer => timer.Name == name);

    internal static ImmutableList<StoredTimer> Set(ImmutableList<StoredTimer>? timers, StoredTimer timer)
        => Insert(Remove(timers, timer.Name) ?? [], timer);

    internal static ImmutableList<StoredTimer>? Remove(ImmutableList<StoredTimer>? timers, string name)
    {
        var others = timers?.RemoveAll(timer => timer.Name == name);
        return others is { IsEmpty: true } ? null : others;
    }

    /// <summary>What a handler sees of the timers.</summary>
    internal static IReadOnlyDictionary<string, DateTimeOffset> DueTimes(ImmutableList<StoredTimer>? timers)
    {
        if (timers is null) return ImmutableDictionary<string, DateTimeOffset>.Empty;
        return timers.ToDictionary(timer => timer.Name, timer => timer.DueAt);
    }

    private static Refusal RefuseCount(int count) => new Refusal(
        ActorsErrorCode.TooManyTimers,
        $"The entity would have {count} timers, but can have at most {CountMax}. Nothing was changed. Cancel some, or use more entities.")
        .With("timersMax", CountMax);

    private static ImmutableList<StoredTimer> Insert(ImmutableList<StoredTimer> others, StoredTimer timer)
        => others.Insert(others.FindLastIndex(other => other.NextAt <= timer.NextAt) + 1, timer);

    private static StoredTimer Create(HandlerTimer timer, object command, Moment now, StoredTimer? fired, Metadata? metadata) => new()
    {
        Name = timer.Name,
        Command = WireNames.Of(command.GetType()),
        Body = RequestJson.WriteChecked(command),
        DueAt = DueTimeOf(timer, now, fired),
        Metadata = metadata,
    };

    /// <summary>
    /// A timer that fires late sets a fixed time as it would have in time, so that an expiry in between does not overtake it.
    /// </summary>
    private static DateTimeOffset DueTimeOf(HandlerTimer timer, Moment now, StoredTimer? fired)
    {
        var delay = DelayOf(timer, now.Utc);
        if (delay > TimeSpan.Zero) return timer.At?.ToUniversalTime() ?? now.Latest + delay;
        if (fired is null || timer.At is not { } at) return now.Utc;
        if (at > fired.DueAt) return at.ToUniversalTime();

        // A timer that sets itself again without moving on would keep its entity from expiring.
        return timer.Name == fired.Name ? now.Utc : fired.DueAt;
    }

    private static TimeSpan DelayOf(HandlerTimer timer, DateTimeOffset now) => timer.At - now ?? timer.Delay;
}
