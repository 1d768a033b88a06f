using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// The invariants of README.md, checked on each write. They judge only what the write changes, so a row that any release has stored stays
/// writable. Each method returns the violated one, or null.
/// </summary>
internal static class EntityInvariants
{
    internal static string? FindBreach(Transition<EntityState> change)
    {
        var before = change.Before.State;
        var after = change.After.State;
        return OfVersion(change) ?? OfFences(before, after, change.Now) ?? OfSends(before, after) ?? OfDueTime(before, after);
    }

    private static string? OfVersion(Transition<EntityState> change)
    {
        if (change.After.State is not { State: not null } after) return null;
        if (IsUnchanged(change.Before.State, after)) return null;
        if (after.Version <= change.Before.Version) return "an entity changes without a new version";
        if (after.Version > change.After.Version) return "an entity's version is above that of its row";
        return null;
    }

    private static string? OfFences(EntityState? before, EntityState? after, Moment now)
    {
        if (before?.Fences is not { } fences || ReferenceEquals(fences, after?.Fences)) return null;
        if (after is null)
        {
            var mustStay = before.State is not null || before.DueAt > now.Utc;
            return mustStay ? "fencing tokens are forgotten early" : null;
        }

        foreach (var (name, token) in fences)
        {
            if (after.Fences is null || !after.Fences.TryGetValue(name, out var kept)) return "fencing tokens are forgotten early";
            if (kept < token) return "a fencing token falls";
        }

        return null;
    }

    private static string? OfSends(EntityState? before, EntityState? after)
    {
        if (before?.Sends is not { } pending || ReferenceEquals(pending, after?.Sends)) return null;

        // A purge removes the entity together with all of its sends.
        if (after is null or { State: null, Sends: null }) return null;

        var next = after.Sends ?? [];
        var kept = CountKept(pending, next);
        if (kept == pending.Count) return null;
        if (kept < next.Count) return "a pending send is changed or overtaken";
        if (kept < pending.Count - 1) return "several sends end at once";
        if (after.State is not null && !IsUnchanged(before, after)) return "a command drops a pending send";
        return null;
    }

    private static string? OfDueTime(EntityState? before, EntityState? after)
    {
        if (after is null || !IsDueLate(after)) return null;
        if (before is not null && IsDueLate(before)) return null;
        return "a row is due later than its timer, send or expiry";
    }

    /// <summary>A write of only a receipt, a fence, a timer or a send keeps the very object, so no state needs to be compared.</summary>
    private static bool IsUnchanged(EntityState? before, EntityState after)
        => before is not null && before.Version == after.Version && ReferenceEquals(before.State, after.State);

    /// <summary>Counts the sends at the start of the next list that were pending, in this order and as the same requests.</summary>
    private static int CountKept(ImmutableList<StoredSend> pending, ImmutableList<StoredSend> next)
    {
        var kept = 0;
        using var candidates = next.GetEnumerator();
        var hasCandidate = candidates.MoveNext();
        foreach (var send in pending)
        {
            if (!hasCandidate) break;
            if (!IsSameRequest(send, candidates.Current)) continue;
            kept++;
            hasCandidate = candidates.MoveNext();
        }

        return kept;
    }

    private static bool IsSameRequest(StoredSend before, StoredSend after)
    {
        if (ReferenceEquals(before, after)) return true;
        return (before.Name, before.DueAt, before.Kind, before.Key, before.Command, before.Body)
            == (after.Name, after.DueAt, after.Kind, after.Key, after.Command, after.Body);
    }

    /// <summary>Of the sends it looks only at the oldest, because finding the oldest one to each target would slow every write.</summary>
    private static bool IsDueLate(EntityState state)
    {
        var dueAt = state.DueAt ?? DateTimeOffset.MaxValue;
        if (state.OwnDueAt < dueAt) return true;
        return state.Sends is [var oldest, ..] && oldest.NextAt < dueAt;
    }
}
