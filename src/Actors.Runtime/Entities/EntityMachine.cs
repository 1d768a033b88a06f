using System.Collections.Immutable;
using Actors.Commands;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>Decides what commands and time do to an entity. Pure: the cell makes its decisions durable.</summary>
internal static class EntityMachine
{
    internal const string ExpiredEvent = "expired";

    // An event can only be written with its row. If a refusal finds none, it creates an empty one for this long.
    private static readonly TimeSpan EmptyRowRetention = TimeSpan.FromDays(1);

    /// <summary>Executes a command.</summary>
    internal static Decision<EntityState, CommandReply> Execute(RecordImage<EntityState> image, EntityRequest request, Moment now)
    {
        var live = image.State?.IsLive(now.Utc) is true ? image.State : null;
        var refusal = SendMachine.ValidateTarget(image.State, request.SentAt)
            ?? EntityFences.Validate(image.State?.Fences, request.Fence)
            ?? ValidatePrecondition(live?.Version ?? 0, request);
        if (refusal is not null) return Refuse(refusal);
        return Handle(image, live, request, now);
    }

    /// <summary>Calls the handler, and decides what its result writes.</summary>
    /// <param name="image">The record.</param>
    /// <param name="live">The entity that the handler sees; null if there is none.</param>
    /// <param name="request">The command.</param>
    /// <param name="now">The current time.</param>
    internal static Decision<EntityState, CommandReply> Handle(
        RecordImage<EntityState> image, EntityState? live, EntityRequest request, Moment now)
    {
        // A command can be applied again in the flow of another one.
        using var context = (request.Metadata?.Context ?? ActorsContext.Empty).EnterScope();
        if (request.Command.Validate(live?.State) is { } unreadable) return Refuse(unreadable);
        var (result, state, body) = request.Command.Handle(request.Id, live?.State, now.Utc, live?.Timers);
        var fences = EntityFences.Add(image.State?.Fences, request.Fence);
        if (result.Change == HandlerChange.Keep || (result.Change == HandlerChange.Remove && live is null && result.Sends.IsEmpty))
        {
            var unchanged = ReplyOf(result, body, live?.Version ?? 0, unchanged: true);
            ImmutableArray<RecordEvent> ofRefusal = result.Refusal is null ? [] : [.. EventsOf(result)];
            if (fences != image.State?.Fences) return WriteFences(image, fences, unchanged, ofRefusal, now.Utc);
            if (ofRefusal.IsEmpty) return Decide.Keep<EntityState, CommandReply>(unchanged);
            return WriteReceipt(image, unchanged, EmptyRowRetention, now) with { Events = ofRefusal };
        }

        var reply = ReplyOf(result, body, image.VersionAfter(), unchanged: false);
        var events = EventsOf(image.State, live, result);
        var (sends, unsendable) = SendList.Add(image.State?.Sends, result.Sends, request, image.VersionAfter(), now);
        if (unsendable is not null) return Refuse(unsendable);
        var tenant = EntityOwners.After(live, request);
        if (result.Change == HandlerChange.Remove) return Remove(image.State, fences, sends, reply, events, now.Utc, tenant);
        if (TimerList.Validate(result.Timers, now.Utc) is { } wrong) return Refuse(wrong);
        if (TimerList.ValidateCount(live?.Timers, result.Timers) is { } tooMany) return Refuse(tooMany);
        var timers = TimerList.Apply(live?.Timers, result.Timers, now, request.Timer, request.Metadata);
        var changed = Next(live, result, request.Lifetime, now) with
        {
            State = state,
            Tenant = tenant,
            Fences = fences,
            Timers = timers,
            Sends = sends,
            PurgedAt = image.State?.PurgedAt,
            Version = image.VersionAfter(),
            DueAt = image.State?.DueAt,
        };
        if (EntityOwners.ValidateTags(changed) is { } foreignTag) return Refuse(foreignTag);
        var (next, due) = Due(image.State, changed, now.Utc);
        return Decide.Write(next, reply, events, due);
    }

    /// <summary>
    /// Writes a reply that changes nothing, so that its receipt is stored. A receipt can only be written with the row. If there is no row,
    /// an empty one is created, and deleted when the receipt expires.
    /// </summary>
    internal static Decision<EntityState, CommandReply> WriteReceipt(RecordImage<EntityState> image, CommandReply reply, TimeSpan retention, Moment now)
    {
        if (image.State is { } state) return Decide.Write(state, reply);
        var (absent, due) = Absent(retention, now.Utc);
        return Decide.Write(absent, reply, due: due);
    }

    /// <summary>Bars a request that was undone before it arrived: its receipt is a refusal.</summary>
    internal static Decision<EntityState, CommandReply> Bar(RecordImage<EntityState> image, NewReceipt bar, Moment now)
        => WriteReceipt(image, NothingUndone(image), bar.Retention, now) with { Bars = [bar] };

    /// <summary>The reply to an undo that had nothing to undo.</summary>
    internal static CommandReply NothingUndone(RecordImage<EntityState> image)
        => new CommandReply.Done("null", image.State?.Version ?? 0, Replayed: false, Unchanged: true);

    /// <summary>
    /// Handles a due row: the entity has expired, or the due time is too early and is corrected. It is corrected even if the row is only
    /// due by the database's clock, for example after a clock jump: otherwise every sweep would find the row first. Replies whether the
    /// entity or its row expired.
    /// </summary>
    internal static Decision<EntityState, bool> Wake(RecordImage<EntityState> image, Moment now)
    {
        if (image.State is not { } state) return Decide.Keep<EntityState, bool>(false);
        if (state.DueAt > now.Utc) return Decide.Write(state, false, due: DueChange.In(state.DueAt.Value - now.Utc));
        if (state is { State: null, Sends: not null }) return Decide.Keep<EntityState, bool>(false);
        if (state.State is null) return Decide.Remove<EntityState, bool>(true);
        if (!state.IsLive(now.Utc)) return Remove(state, state.Fences, state.Sends, true, [Expired(state)], now.Utc);

        // The result of a send sets the next due time.
        if (state.DueAt is null || SendMachine.Due(state, now).Any()) return Decide.Keep<EntityState, bool>(false);
        var (next, due) = state.DueNext(now.Utc);
        return Decide.Write(next, false, due: due);
    }

    /// <summary>The columns that the row is listed by.</summary>
    internal static Facets Facets(EntityState state)
        => new(state.State is null ? EntityState.Absent : EntityState.Present, TagsOf(state));

    /// <summary>
    /// Deletes the entity. Its row is kept until its sends are delivered, and then for a while if it has fences or was purged, because
    /// a stale holder or an earlier send may still write.
    /// </summary>
    internal static Decision<EntityState, TReply> Remove<TReply>(
        EntityState? stored,
        ImmutableSortedDictionary<string, long>? fences,
        ImmutableList<StoredSend>? sends,
        TReply reply,
        ImmutableArray<RecordEvent> events,
        DateTimeOffset now,
        string? tenant = null)
    {
        var purgedAt = stored?.PurgedAt + SendMachine.PurgeMemory > now ? stored?.PurgedAt : null;
        if (fences is null && sends is null && purgedAt is null) return Decide.Remove<EntityState, TReply>(reply, events);
        var absent = new EntityState { CreatedAt = now, UpdatedAt = now, Fences = fences, Sends = sends, PurgedAt = purgedAt };
        if (sends is not null) absent = absent with { Tenant = tenant ?? stored?.Tenant };
        var retention = purgedAt is null ? EntityFences.Retention : SendMachine.PurgeMemory;
        var (next, due) = absent.DueOn(absent.NextDueAt ?? now + retention, now);
        return Decide.Write(next, reply, events, due);
    }

    private static ImmutableArray<string> TagsOf(EntityState state)
    {
        var hasFailed = state.TimersAndSends.Any(timer => timer.Failure is not null);
        var tags = EntityOwners.TagsOf(state);
        return hasFailed && !tags.Contains(TimerMachine.FailedTag) ? tags.Add(TimerMachine.FailedTag) : tags;
    }

    private static Decision<EntityState, CommandReply> Refuse(Refusal refusal)
        => Decide.Keep<EntityState, CommandReply>(new CommandReply.Refused(refusal));

    /// <summary>
    /// Stores the fencing token of a command that changes nothing else. Its sender may act on the reply, so lower tokens must be refused
    /// from now on.
    /// </summary>
    private static Decision<EntityState, CommandReply> WriteFences(
        RecordImage<EntityState> image,
        ImmutableSortedDictionary<string, long>? fences,
        CommandReply reply,
        ImmutableArray<RecordEvent> events,
        DateTimeOffset now)
        => image.State is { State: not null } stored
            ? Decide.Write(stored with { Fences = fences }, reply, events)
            : Remove(image.State, fences, image.State?.Sends, reply, events, now);

    private static (EntityState State, DueChange Due) Absent(TimeSpan retention, DateTimeOffset now)
        => new EntityState { CreatedAt = now, UpdatedAt = now }.DueOn(now + retention, now);

    private static Refusal? ValidatePrecondition(long version, EntityRequest request)
    {
        var detail = (request.IfVersion, version) switch
        {
            (0, > 0) => $"The entity already exists and has version {version}.",
            ({ } expected, 0) when expected != 0 => $"The entity does not exist, but the request expects version {expected}.",
            ({ } expected, _) when expected != version => $"The entity has version {version}, but the request expects version {expected}.",
            (null, 0) when request.IfExists => "The entity does not exist.",
            _ => null,
        };
        return detail is null
            ? null
            : new Refusal(ActorsErrorCode.PreconditionFailed, $"{detail} Nothing was changed. Read the entity and decide again.").With("version", version);
    }

    private static EntityState Next(EntityState? live, HandlerResult result, EntityLifetime lifetime, Moment now)
    {
        var created = live?.CreatedAt ?? now.Latest;
        var own = result.Ttl ?? live?.OwnTtl;
        DateTimeOffset? expires = (result.Ttl, own, lifetime) switch
        {
            _ when own == Timeout.InfiniteTimeSpan => null,
            ({ } given, _, _) => now.Latest + given,
            (null, not null, { Sliding: false }) => live!.ExpiresAt,
            (null, { } kept, _) => now.Latest + kept,
            (null, null, { Ttl: { } ttl }) => (lifetime.Sliding ? now.Latest : created) + ttl,
            _ => null,
        };
        return new EntityState
        {
            Tags = result.Tags ?? live?.Tags ?? [],
            CreatedAt = created,
            UpdatedAt = created > now.Utc ? created : now.Utc,
            ExpiresAt = expires,
            OwnTtl = own,
        };
    }

    private static (EntityState Next, DueChange Due) Due(EntityState? stored, EntityState next, DateTimeOffset now)
    {
        // A new row always sets its due time: it may replace a row in the same commit that had another one.
        if (stored is null) return next.DueNext(now);

        // A due time that is too early is kept, which saves an index write.
        return next.NextDueAt is { } at && !(stored.DueAt <= at) ? next.DueOn(at, now) : (next, DueChange.Keep);
    }

    private static ImmutableArray<RecordEvent> EventsOf(EntityState? stored, EntityState? live, HandlerResult result)
    {
        var events = EventsOf(result);
        return stored is { State: not null } && live is null ? [Expired(stored), .. events] : [.. events];
    }

    private static IEnumerable<RecordEvent> EventsOf(HandlerResult result)
        => result.Events.Select(each => new RecordEvent(each.Type, each.Data, each.LatestOnly));

    private static RecordEvent Expired(EntityState state) => new(ExpiredEvent, new EntityExpired(state.ExpiresAt!.Value), IsDue: true);

    private static CommandReply ReplyOf(HandlerResult result, string body, long version, bool unchanged) => result.Refusal is { } refusal
        ? new CommandReply.Refused(new Refusal(ActorsErrorCode.CommandRefused, refusal.Detail) { Reason = refusal.Code })
        : new CommandReply.Done(body, version, Replayed: false, unchanged);
}

/// <summary>A command with everything that the machine needs to execute it.</summary>
internal sealed record EntityRequest
{
    public required string Id { get; init; }

    public required EntityCommand Command { get; init; }

    public required EntityLifetime Lifetime { get; init; }

    /// <inheritdoc cref="EntityAttribute.Shared"/>
    public bool IsShared { get; init; }

    public long? IfVersion { get; init; }

    public bool IfExists { get; init; }

    public Fence? Fence { get; init; }

    /// <summary>The timer that sends the command; null if a caller does.</summary>
    public StoredTimer? Timer { get; init; }

    /// <inheritdoc cref="CommandCall.SentAt"/>
    public DateTimeOffset? SentAt { get; init; }

    /// <summary>The kind and id of the entity whose send the command is, such as "entity/order/7"; otherwise null.</summary>
    public string? Sender { get; init; }

    /// <summary>The sends that have led to the command.</summary>
    public CausalChain Chain { get; init; }

    /// <summary>The trace and the context that the handler's sends and timers keep, or null.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>What the handler can send to.</summary>
    public ISendTargets? Targets { get; init; }
}

/// <summary>The data of the event "expired".</summary>
internal sealed record EntityExpired(DateTimeOffset ExpiredAt);
