using System.Collections.Immutable;
using Actors.Entities;
using Actors.Erasure;
using Actors.Schedules;

namespace Actors.Upgrades;

/// <summary>
/// 0.3.0 stored no local time with the next occurrence. If it has found that occurrence too early, as at a clock change in Ireland or by
/// other rules of the zone, the right one would run as well.
/// </summary>
internal static class LegacySchedules
{
    private static readonly TimeSpan ShiftMax = TimeSpan.FromHours(2);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Moves the next time to the occurrence after it, unless another one is as near.</summary>
    internal static ScheduleState Upgrade(ScheduleState state)
    {
        // One that is not after the start is left from former times.
        if (state is not { Schedule.TimeZone: not null, NextLocal: null, NextAt: { } stored } || stored <= state.Start) return state;
        if (Timetable.Read(state.Schedule, state.Start, out _) is not { } timetable) return state;
        if (timetable.After(stored - Second) is not { } next || next - stored > ShiftMax) return state;

        var isNearest = timetable.After(stored - (next - stored) - Second) == next;
        return isNearest ? state.MoveTo(next, timetable) : state;
    }

    /// <summary>Whether a purge must remove the messages of its runs. Those that 0.3.0 has stored do not name their entity.</summary>
    internal static bool MayQuote(ScheduleState state, ImmutableArray<PurgeTarget> records)
        => state.Schedule.Target is { EntityType: { } type, EntityId: { } id }
            && records.Contains(new PurgeTarget(EntityAttribute.KindOf(type), id));
}
