using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Leaders.Partitions;

/// <summary>
/// The decisions of a partition group, as pure functions. Ownerships begin and are renewed only by writes to the group's record, so an
/// activation that was replaced can do neither. See README.md in the parent folder.
/// </summary>
internal static class PartitionMachine
{
    /// <summary>Joins, or renews.</summary>
    internal static Decision<PartitionState, PartitionReply> Heartbeat(
        RecordImage<PartitionState> image, MemberHeartbeat command, Moment now, PartitionOptions options, CalledBy by = default)
    {
        if (PartitionRules.Validate(command) is { } invalid) return Refuse(invalid);
        var draft = new PartitionDraft(image, now, options);
        var member = draft.Find(command.Member);
        if (command.Membership is { } former && image.IsVoid(former)) return Refuse(Restored(command.Member, former));
        if (command.Membership is { } expected && member?.Lease.Token != expected) return Refuse(NotMember(command.Member, expected));
        if (!by.Owns(member?.Lease.By)) return Refuse(LeaseMachine.NotYours);
        if (member is not null && image.IsVoid(member.Lease.Token)) return Refuse(StillVoid(member, now));
        if (command.Membership is null && member is not null && member.Instance != command.Instance) return Refuse(NameInUse(member, now));
        if (draft.MemberCount == 0 && command.Partitions is { } first) draft.Resize(first);
        if (draft.PartitionCount == 0) return Refuse(Invalid("The group has no partitions yet. Its first member must set 'partitions'."));
        if (command.Partitions is { } told && told != draft.PartitionCount) return Refuse(Differ(told, draft.PartitionCount));
        if (member is null && draft.MemberCount >= options.MembersMax) return Refuse(TooMany(options.MembersMax));
        if (ValidateReleased(command.Released, draft) is { } wrong) return Refuse(wrong);
        if (member is null) draft.Join(command, by.Name);
        else draft.Renew(member, command);
        foreach (var released in command.Released) draft.Release(command.Member, released);
        draft.Settle();
        var next = draft.Next();
        return draft.Write<PartitionReply>(next, Joined(next, draft.Find(command.Member)!, now));
    }

    /// <summary>Ends a membership and frees its partitions.</summary>
    internal static Decision<PartitionState, PartitionReply> Leave(
        RecordImage<PartitionState> image, LeaveGroup command, Moment now, PartitionOptions options, CalledBy by = default)
    {
        if (PartitionRules.ValidateMember(command.Member) is { } invalid) return Refuse(invalid);
        var draft = new PartitionDraft(image, now, options);
        var member = draft.Find(command.Member);
        if (member is null || (command.Membership ?? member.Lease.Token) != member.Lease.Token) return Keep(new PartitionReply.Left(Ended: false));
        if (!by.Owns(member.Lease.By)) return Refuse(LeaseMachine.NotYours);
        draft.Remove(member, PartitionEvents.MemberLeft);
        draft.Settle();
        return draft.Write<PartitionReply>(draft.Next(), new PartitionReply.Left(Ended: true));
    }

    /// <summary>
    /// Removes the members whose leases have expired, and assigns partitions if it is time. Returns whether anything changed.
    /// </summary>
    internal static Decision<PartitionState, bool> Settle(RecordImage<PartitionState> image, Moment now, PartitionOptions options)
    {
        if (image.State is null) return Decide.Keep<PartitionState, bool>(false);
        var draft = new PartitionDraft(image, now, options);
        draft.Settle();
        return draft.Changed ? draft.Write(draft.Next(), true) : Decide.Keep<PartitionState, bool>(false);
    }

    /// <summary>
    /// Handles the record's due time: does what <see cref="Settle"/> does, removes an idle group, or sets the next due time.
    /// </summary>
    internal static Decision<PartitionState, bool> Wake(RecordImage<PartitionState> image, Moment now, PartitionOptions options)
    {
        if (Settle(image, now, options) is { Writes: true } settled) return settled;
        if (image.State is not { } state) return Decide.Keep<PartitionState, bool>(false);
        var idle = state.Members.IsEmpty ? now.Utc - state.ChangedAt : TimeSpan.Zero;
        return idle >= options.IdleRetention
            ? Decide.Remove<PartitionState, bool>(true)
            : Decide.Write(state, false, due: DueChange.In(options.IdleRetention - idle));
    }

    /// <summary>Returns the time until <see cref="Settle"/> has something to do without a command; null if never.</summary>
    internal static TimeSpan? Next(PartitionState? state, Moment now, PartitionOptions options)
    {
        if (state is null || state.Members.IsEmpty) return null;
        var next = state.Members.Min(member => LeaseMachine.Remaining(member.Lease, now));
        var settles = Recovery.NextCheck(now) ?? options.RebalanceDelay - (now.Elapsed - state.UnbalancedAt);
        return !state.Unbalanced || settles > next ? next : settles > TimeSpan.Zero ? settles : TimeSpan.Zero;
    }

    private static PartitionReply.Joined Joined(PartitionState state, PartitionMember member, Moment now) => new()
    {
        Membership = member.Lease.Token,
        Generation = state.Revision,
        ExpiresAt = LeaseMachine.ExpiresAt(member.Lease, now),
        Assigned = Owned(state, member.Lease.Owner, revoking: false),
        Revoking = Owned(state, member.Lease.Owner, revoking: true),
    };

    private static ImmutableArray<PartitionTerm> Owned(PartitionState state, string member, bool revoking) =>
    [
        .. state.Partitions.Select((slot, partition) => (slot, partition))
            .Where(one => one.slot.Owner == member && one.slot.Revoking == revoking)
            .Select(one => new PartitionTerm(one.partition, one.slot.Term)),
    ];

    private static Refusal? ValidateReleased(ImmutableArray<PartitionTerm> released, PartitionDraft draft)
    {
        foreach (var (partition, term) in released)
        {
            if (partition < 0 || partition >= draft.PartitionCount)
            {
                return Invalid($"'released' contains partition {partition}. The group has the partitions 0 to {draft.PartitionCount - 1}.");
            }

            if (term < 1 || term > draft.LastTerm) return Invalid($"'released' contains term {term} of partition {partition}, which does not exist.");
        }

        return null;
    }

    private static Decision<PartitionState, PartitionReply> Keep(PartitionReply reply) => Decide.Keep<PartitionState, PartitionReply>(reply);

    private static Decision<PartitionState, PartitionReply> Refuse(Refusal refusal) => Keep(new PartitionReply.Refused(refusal));

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);

    private static Refusal NotMember(string member, long expected) => new(
        ActorsErrorCode.NotMember, $"Membership {expected} of '{member}' has ended. Stop its work for the group, and join again.");

    private static Refusal Restored(string member, long membership) => new(
        ActorsErrorCode.NotMember,
        $"{Recovery.Reason} That has ended membership {membership} of '{member}'. Stop its work for the group, and join again.");

    private static Refusal StillVoid(PartitionMember member, Moment now) => new Refusal(
        ActorsErrorCode.NotMember,
        $"{Recovery.Reason} That has ended the membership of '{member.Lease.Owner}'. "
        + "Stop its work for the group. Then leave and join again, or retry when its lease has expired.")
        .With("retryAfterSeconds", LeaseMachine.RetryAfterSeconds(member.Lease, now));

    private static Refusal NameInUse(PartitionMember member, Moment now) => new Refusal(
        ActorsErrorCode.NotMember,
        $"Another process uses the member id '{member.Lease.Owner}'. Use another id, or, if that process has ended, retry when its lease has expired.")
        .With("retryAfterSeconds", LeaseMachine.RetryAfterSeconds(member.Lease, now));

    private static Refusal Differ(int told, int has)
    {
        var refusal = new Refusal(
            ActorsErrorCode.PartitionsDiffer, $"'partitions' is {told}, but the group has {has}. The number can only change while the group has no members.");
        return refusal.With("partitions", has);
    }

    private static Refusal TooMany(int membersMax) => new Refusal(
        ActorsErrorCode.TooManyMembers, $"The group is full ({membersMax} members). Try again later.").With("retryAfterSeconds", "5");
}
