using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>The decisions of a subscription, as pure functions. See Actors.Client/Subscriptions/Lanes/README.md.</summary>
internal static class SubscriptionMachine
{
    /// <summary>Creates the subscription, or replaces the selection of its events and its destination.</summary>
    /// <param name="image">The record.</param>
    /// <param name="command">The command.</param>
    /// <param name="start">The cursor at which a new subscription starts.</param>
    /// <param name="now">The current time.</param>
    /// <param name="describe">Describes the new state.</param>
    /// <param name="keySalt">The salt of a new subscription's signing key.</param>
    /// <param name="gapUntil">The time of the oldest event, if a new subscription asks for earlier ones that were deleted.</param>
    internal static Decision<SubscriptionState, SubscriptionReply> Open(
        RecordImage<SubscriptionState> image,
        OpenSubscription command,
        string start,
        Moment now,
        Func<SubscriptionState, SubscriptionDescription> describe,
        string? keySalt = null,
        DateTimeOffset? gapUntil = null)
    {
        if (SubscriptionRules.Validate(command) is { } invalid) return Refuse(invalid);
        if (image.State is not { } state)
        {
            if (command.IfVersion is { } missing) return Refuse(OtherVersion(missing, 0));
            var created = New(command, start, image, now) with { KeySalt = keySalt, GapUntil = gapUntil };
            return Decide.Write<SubscriptionState, SubscriptionReply>(created, new SubscriptionReply.Done(describe(created), Created: true), EventOf(SubscriptionEvents.Created));
        }

        if ((state.To is null) != (command.To is null)) return Refuse(OtherOwner(state));

        // Also if the version differs: the request may be a repeat.
        if (IsUnchanged(state, command))
        {
            return Decide.Keep<SubscriptionState, SubscriptionReply>(new SubscriptionReply.Done(describe(state)));
        }

        if (command.IfVersion is { } version && version != state.Revision) return Refuse(OtherVersion(version, state.Revision));
        var next = state with
        {
            Events = command.Events,
            Filters = command.Filters,
            To = command.To,
            SelectedSince = LateRegistration.AddsEvents(state, command) ? now.Latest : state.SelectedSince,
            Revision = image.VersionAfter(),
            Lanes = [.. state.Lanes.Select(lane => Reconfigure(lane, now))],
        };
        return Decide.Write<SubscriptionState, SubscriptionReply>(next, new SubscriptionReply.Done(describe(next)), EventOf(SubscriptionEvents.Changed));

        // Subscribers in .NET are code, and no deeds of operators.
        ImmutableArray<RecordEvent> EventOf(RecordEvent deed) => command.To is null ? [] : [deed];
    }

    /// <summary>Applies the report of a lane's owner.</summary>
    internal static Decision<SubscriptionState, SubscriptionReply> Sync(RecordImage<SubscriptionState> image, SyncLane command, Moment now)
    {
        // An owner from before a restore has read events that are lost. Its position, or its fault, would stop the subscription.
        if (image.IsVoid(command.Term)) return Refuse(Restored(command));
        if (image.State is not { } state) return Refuse(NotFound());
        var lane = state.Lanes[command.Lane];
        if (command.Term < lane.Term) return Refuse(Stale(command, lane));
        var next = command.Term > lane.Term ? lane with { Term = command.Term } : lane;
        var isCurrent = command.Epoch == state.Epoch && command.Reports == lane.Reports;
        if (isCurrent) next = Advance(next, command, now);
        var changed = ReferenceEquals(next, lane) ? state : state with { Lanes = state.Lanes.SetItem(command.Lane, next) };
        var events = SubscriptionEvents.DeadLetters(lane, next).ToImmutableArray();
        if (command.Fault is { } fault && isCurrent && state.Status != SubscriptionStatus.Stopped)
        {
            changed = changed with { Status = SubscriptionStatus.Stopped, Reason = fault, Revision = image.VersionAfter() };
            events = events.Add(SubscriptionEvents.Stopped(fault));
        }

        var reply = new SubscriptionReply.Synced(new LaneProgress
        {
            Epoch = changed.Epoch,
            IsActive = changed.Status == SubscriptionStatus.Active,
            Position = next.Position,
            Failed = next.Failed,
            Now = now.Utc,
            Reports = next.Reports,
            Configuration = changed.Configuration,
        });
        return ReferenceEquals(changed, state)
            ? Decide.Keep<SubscriptionState, SubscriptionReply>(reply)
            : Decide.Write<SubscriptionState, SubscriptionReply>(changed, reply, events);
    }

    /// <summary>Carries out an operator's action.</summary>
    /// <param name="image">The record.</param>
    /// <param name="command">The action.</param>
    /// <param name="to">The cursor of a <see cref="SubscriptionVerb.Seek"/>.</param>
    /// <param name="now">The current time.</param>
    /// <param name="describe">Describes the new state.</param>
    /// <param name="gapUntil">The time of the oldest event, if a seek has asked for earlier ones that are deleted.</param>
    internal static Decision<SubscriptionState, SubscriptionReply> Act(
        RecordImage<SubscriptionState> image,
        ActOnSubscription command,
        string to,
        Moment now,
        Func<SubscriptionState, SubscriptionDescription> describe,
        DateTimeOffset? gapUntil = null)
    {
        if (SubscriptionRules.Validate(command) is { } invalid) return Refuse(invalid);
        if (image.State is not { } state) return Refuse(NotFound());
        if (command.RequestId is { } id && id == state.LastAction)
        {
            return Decide.Keep<SubscriptionState, SubscriptionReply>(new SubscriptionReply.Done(describe(state)));
        }

        if (command.IfVersion is { } version && version != state.Revision) return Refuse(OtherVersion(version, state.Revision));
        var isRetry = command.Verb == SubscriptionVerb.Retry;
        if (isRetry && state.Status != SubscriptionStatus.Active) return Refuse(NotDelivering(state));
        var next = command.Verb switch
        {
            SubscriptionVerb.Pause => state with { Status = SubscriptionStatus.Paused, Reason = command.Reason },
            SubscriptionVerb.Resume when state.Status == SubscriptionStatus.Stopped => null,
            SubscriptionVerb.Resume => state with { Status = SubscriptionStatus.Active, Reason = null },
            SubscriptionVerb.Seek => Seek(state, to, image.VersionAfter()) with { GapUntil = gapUntil },
            SubscriptionVerb.Skip when state.Refused is { } refused && refused.LastId == command.EventId => state with { Refused = null },
            _ => Release(state, command, now),
        };
        if (next is null) return Refuse(Impossible(command));
        next = next with { Revision = image.VersionAfter() };
        var done = new SubscriptionReply.Done(describe(next)) { Retried = isRetry ? CountChosen(state, command) : null };
        return Decide.Write<SubscriptionState, SubscriptionReply>(next, done, [SubscriptionEvents.Of(command)]);
    }

    /// <summary>Forgets the subscription.</summary>
    internal static Decision<SubscriptionState, bool> Delete(RecordImage<SubscriptionState> image) => image.State is null
        ? Decide.Keep<SubscriptionState, bool>(false)
        : Decide.Remove<SubscriptionState, bool>(true, [SubscriptionEvents.Deleted]);

    private static bool IsUnchanged(SubscriptionState state, OpenSubscription command)
    {
        var hasSameFilters = command.Filters is null || command.Filters.SequenceEqual(state.Filters ?? []);
        return hasSameFilters && state.Events == command.Events && Normalize(state.To) == Normalize(command.To);
    }

    /// <summary>
    /// A body is compared by its values. Marked secrets make a difference, so that repeating a request encrypts an older body.
    /// </summary>
    private static Destination? Normalize(Destination? to)
    {
        if (to?.Command is not { Body: { } body } command) return to;

        var values = $"{RequestIdentity.HashOf("", body)}/{RequestIdentity.HashOf("", SecretJson.Hide(body))}";
        return to with { Command = command with { Body = values } };
    }

    /// <summary>The delays that the previous destination has caused do not apply to the next one.</summary>
    private static LaneState Reconfigure(LaneState lane, Moment now)
    {
        return lane with { IdleAt = null, Failed = [.. lane.Failed.Select(EndDelay)] };

        FailedEvent EndDelay(FailedEvent backlog)
            => backlog.RetryAt > now.Utc ? backlog with { RetryAt = now.Utc, Revision = backlog.Revision + 1 } : backlog;
    }

    private static SubscriptionState New(OpenSubscription command, string start, RecordImage<SubscriptionState> image, Moment now) => new()
    {
        Epoch = image.VersionAfter(),
        Revision = image.VersionAfter(),
        Events = command.Events,
        Filters = command.Filters,
        To = command.To,
        CreatedAt = now.Utc,
        SelectedSince = command.StartsWithHost ? now.Latest : null,
        Lanes = [.. Enumerable.Repeat(new LaneState { Position = start }, SubscriptionRules.Lanes)],
    };

    /// <summary>
    /// The position always moves together with the failed events, so that an event is either before the position, or is kept here, or waits behind one
    /// that is kept here.
    /// </summary>
    private static LaneState Advance(LaneState lane, SyncLane command, Moment now)
    {
        if (command.Position is null && command.Failed.IsEmpty && command.Resolved.IsEmpty) return lane;
        var failed = lane.Failed.RemoveAll(one => command.Resolved.Any(one.HasKeyOf));
        foreach (var reported in command.Failed)
        {
            var known = failed.FirstOrDefault(one => one.HasKeyOf(reported));
            if (known is null) failed = failed.Add(reported);
            else failed = failed.Replace(known, known.Revision == reported.Revision ? reported : Merge(known, reported));
        }

        var idleAt = command.IsIdle ? now.Utc : (DateTimeOffset?)null;
        return lane with { Reports = lane.Reports + 1, Position = command.Position ?? lane.Position, Failed = failed, IdleAt = idleAt };
    }

    /// <summary>An operator has decided since the subscriber read the failed event. That counts, but no waiting event may be forgotten.</summary>
    private static FailedEvent Merge(FailedEvent decided, FailedEvent reported)
    {
        var hasMovedOn = reported.Id != decided.Id || !reported.HasFailed;
        if (hasMovedOn) return reported with { Revision = decided.Revision };
        return reported.LastWaiting is null ? decided : decided with { LastWaiting = reported.LastWaiting, Waiting = reported.Waiting };
    }

    private static SubscriptionState Seek(SubscriptionState state, string to, long epoch) => state with
    {
        Epoch = epoch,
        Status = state.Status == SubscriptionStatus.Stopped ? SubscriptionStatus.Active : state.Status,
        Reason = state.Status == SubscriptionStatus.Stopped ? null : state.Reason,
        Lanes = [.. state.Lanes.Select(lane => lane with { Position = to, Failed = [], IdleAt = null })],
    };

    /// <summary>Retries failed events now, or skips one. Returns null if the event has not failed.</summary>
    private static SubscriptionState? Release(SubscriptionState state, ActOnSubscription command, Moment now)
    {
        if (command.EventId is not null && CountChosen(state, command) == 0) return null;
        return state with { Lanes = [.. state.Lanes.Select(lane => lane with { Failed = [.. lane.Failed.Select(Change)] })] };

        FailedEvent Change(FailedEvent one) => !IsChosen(one, command) ? one : one with
        {
            RetryAt = now.Utc,
            Attempts = 0,
            After = command.Verb == SubscriptionVerb.Skip ? one.Cursor : one.After,
            Revision = one.Revision + 1,
        };
    }

    private static bool IsChosen(FailedEvent backlog, ActOnSubscription command)
        => backlog.HasFailed && (command.EventId is null || command.EventId == backlog.Id);

    private static int CountChosen(SubscriptionState state, ActOnSubscription command)
        => state.Lanes.Sum(lane => lane.Failed.Count(backlog => IsChosen(backlog, command)));

    private static Refusal NotDelivering(SubscriptionState state) => state.Status == SubscriptionStatus.Stopped
        ? Stopped()
        : new Refusal(ActorsErrorCode.SubscriptionConflict, "The subscription is paused, so nothing was retried. Resume it first.");

    private static Refusal Stopped() => new(
        ActorsErrorCode.SubscriptionStopped,
        "The subscription has stopped because events were deleted. Use 'seek' to \"\" to continue at the oldest event that is kept.");

    private static Decision<SubscriptionState, SubscriptionReply> Refuse(Refusal refusal)
        => Decide.Keep<SubscriptionState, SubscriptionReply>(new SubscriptionReply.Refused(refusal));

    private static Refusal NotFound() => new(ActorsErrorCode.NotFound, "The subscription does not exist. Create it with PUT, or start its subscriber.");

    private static Refusal OtherVersion(long expected, long actual) => new Refusal(
        ActorsErrorCode.PreconditionFailed,
        actual == 0
            ? $"The subscription does not exist, but the request expects version {expected}."
            : $"The subscription has version {actual}, but the request expects version {expected}. Read it and decide again.").With("version", actual);

    private static Refusal OtherOwner(SubscriptionState state) => new(
        ActorsErrorCode.SubscriptionConflict,
        state.To is null
            ? "The events of this subscription are handled by a subscriber in .NET (AddSubscriber), so it cannot have a destination. Choose another name."
            : "The events of this subscription have a destination, so a subscriber in .NET (AddSubscriber) cannot handle them. Choose another name, or delete the subscription.");

    private static Refusal Stale(SyncLane command, LaneState lane) => new(
        ActorsErrorCode.StaleFencingToken, $"Another process handles lane {command.Lane} in term {lane.Term}. Stop the work of term {command.Term}.");

    private static Refusal Restored(SyncLane command) => new(
        ActorsErrorCode.StaleFencingToken,
        $"The store was restored from a backup. That has ended term {command.Term} of lane {command.Lane}. Stop its work, and join again.");

    private static Refusal Impossible(ActOnSubscription command) => command.Verb == SubscriptionVerb.Resume
        ? Stopped()
        : new Refusal(ActorsErrorCode.NotFound, $"Event {command.EventId} is not among the failed events. Read the subscription and choose one of 'failed'.");
}
