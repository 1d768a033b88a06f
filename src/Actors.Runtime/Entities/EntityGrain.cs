using Actors.Commands;
using Actors.Entities.Queries;
using Actors.Erasure;
using Actors.Records;
using Actors.Security;
using Actors.Sweeping;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Entities;

/// <summary>Owns one entity: passes calls to its inbox, and starts the sends and the alarm that they have made due.</summary>
[Reentrant, GrainType(GrainTypes.Entity)]
internal sealed class EntityGrain(
    IndexCatalog indexes, EntityRegistry registry, ISendTargets targets, IOptions<EntityOptions> options, ILogger<EntityGrain> logger)
    : RecordGrain<EntityState>(EntityState.Type), IEntityGrain, IObservedEntityGrain, IClearedGrain, ITimerGrain
{
    // Each waiting command is decided again after each delivery.
    private const int WaitingMax = 8;

    // Shorter than the time after which a client repeats its call.
    private static readonly TimeSpan BacklogWaitMax = TimeSpan.FromMilliseconds(750);

    // An entity that was called or will be due within this time stays in memory after a wake-up.
    private static readonly TimeSpan BusyTime = TimeSpan.FromMinutes(1);

    private long? _calledAt;
    private int _waiting;
    private CommandInbox? _inbox;
    private EntitySends? _sends;
    private DueAlarm? _alarm;

    // A caller's token is read before it may renew a lease.
    protected override bool IsEssential => SecurityEntities.Contains(TypeName);

    protected override RecordType<EntityState> RecordType => field ??= registry.IsShared(Key.Kind)
        ? indexes.RecordTypeOf(Key.Kind) with { OwnerOf = _ => null }
        : indexes.RecordTypeOf(Key.Kind);

    protected override bool IsSpent => Cell.Image.State is not { } state || IsGone(state) || !IsBusy(state);

    /// <summary>Null while the entity has no sends, as most never have.</summary>
    private EntitySends? Sends
        => Cell.Image.State?.Sends is null ? null : _sends ??= new EntitySends(Key, Cell, targets, logger, RetireIfSpent, SiloEnding);

    private DueAlarm Alarm
        => _alarm ??= new DueAlarm(this, Key, () => Cell.Now, WakeAsync, ServiceProvider.GetRequiredService<AlarmLimits>(), logger);

    private string TypeName => Key.Kind[EntityAttribute.KindPrefix.Length..];

    public async Task<CommandReply> ExecuteAsync(CommandCall call, CancellationToken cancellationToken)
    {
        if (registry.Find(TypeName) is not { } type) return new CommandReply.Refused(registry.RefuseUnknown(TypeName));
        if (!await Memory.WaitForRoomAsync() && !IsEssential) throw RecordFaults.NoMemory();
        var started = Time.GetTimestamp();
        _calledAt = started;
        var reply = EntityRules.Validate(call) is { } wrong ? new CommandReply.Refused(wrong) : await InboxOf(type).ExecuteAsync(call);
        while (reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.Overloaded })
        {
            if (!await WaitForDeliveryAsync(BacklogWaitMax - Time.GetElapsedTime(started), cancellationToken)) break;
            reply = await InboxOf(type).ExecuteAsync(call);
        }

        Sends?.Deliver();
        SetAlarm();
        RetireIfSpent();
        EntityInstruments.Executed(type.Name, reply, Time.GetElapsedTime(started));
        return reply;
    }

    public Task<EntityReply> DescribeAsync(CancellationToken cancellationToken)
        => ServeAsync(DescribeOwnAsync, refusal => new EntityReply.Refused(refusal));

    public Task<EntityReply?> ObserveAsync(ObserveRecord request, CancellationToken cancellationToken)
        => ServeAsync(() => ObserveOwnAsync(request, cancellationToken), refusal => new EntityReply.Refused(refusal));

    public Task<CommandReply> ActOnTimerAsync(ActOnTimer action, CancellationToken cancellationToken)
        => ServeAsync(() => ActOnOwnTimerAsync(action), refusal => new CommandReply.Refused(refusal));

    public Task<Clearing> ClearAsync(ClearRecord request, CancellationToken cancellationToken)
        => request.CommitAsync(Cell, ClearingMachine.Clear);

    public override async Task WakeAsync(CancellationToken cancellationToken)
    {
        if (Cell.Image.State?.DueAt is { } early && Alarm.IsNear(early))
        {
            SetAlarm();
            return;
        }

        if (!await FireTimersAsync()) await ExpireAsync();

        // A slow target must not delay the sweeper.
        Sends?.Wake();
        SetAlarm();
        RetireIfSpent();
    }

    private async Task<EntityReply> DescribeOwnAsync()
    {
        _calledAt = Time.GetTimestamp();
        if (registry.Find(TypeName) is null) return new EntityReply.Refused(registry.RefuseUnknown(TypeName));
        var (image, now) = await Cell.ReadAsync(static (image, now) => (image, now));
        RetireIfSpent();
        return Describe(image.State, now);
    }

    private async Task<EntityReply?> ObserveOwnAsync(ObserveRecord request, CancellationToken cancellationToken)
    {
        _calledAt = Time.GetTimestamp();
        if (registry.Find(TypeName) is null) return new EntityReply.Refused(registry.RefuseUnknown(TypeName));
        var change = await AwaitChangeAsync(request, ObservedVersionOf, cancellationToken);
        RetireIfSpent();
        if (change is not { } found) return null;
        if (!IsPurged(found.State)) return Describe(found.State, found.Now);

        var detail = $"The {TypeName} '{Key.Key}' was purged. Discard what you have of it. If it is created again, observe it again.";
        return new EntityReply.Refused(new Refusal(ActorsErrorCode.Purged, detail));
    }

    private async Task<CommandReply> ActOnOwnTimerAsync(ActOnTimer action)
    {
        _calledAt = Time.GetTimestamp();
        if (registry.Find(TypeName) is not { } type) return new CommandReply.Refused(registry.RefuseUnknown(TypeName));

        // No command can have this name, so the receipts cannot be confused.
        var command = $"timer/{action.Verb}";
        var call = new CommandCall { Command = command, Body = ActorsJson.Write(action.Timer), RequestId = action.RequestId };
        if ((EntityRules.Validate(call) ?? TimerMachine.Validate(action)) is { } wrong) return new CommandReply.Refused(wrong);
        try
        {
            var (reply, _) = await InboxOf(type).CommitAsync(call, (image, now) => TimerMachine.Act(image, action, now));
            if (reply is CommandReply.Done && action.Verb == TimerVerb.Retry) await FireTimersAsync();
            Sends?.Wake();
            return reply;
        }
        catch (RequestIdReusedException exception)
        {
            return CommandInbox.Refuse(call, exception);
        }
    }

    private static long ObservedVersionOf(EntityState? state, Moment now)
    {
        if (IsPurged(state)) return -1;
        return state?.IsLive(now.Utc) is true ? state.Version : 0;
    }

    // The time of a purge is also kept when the entity is created and deleted again.
    private static bool IsPurged(EntityState? state) => state is { State: null } && state.PurgedAt == state.UpdatedAt;

    private bool IsGone(EntityState state) => !state.IsLive(Cell.Now.Utc) && state.Sends is null;

    private bool IsBusy(EntityState state)
        => (_calledAt is { } called && Time.GetElapsedTime(called) < BusyTime) || state.DueAt - Cell.Now.Utc <= BusyTime;

    private EntityReply Describe(EntityState? state, Moment now)
    {
        if (state?.IsLive(now.Utc) is true) return new EntityReply.Found(EntityDescriptions.Of(Key, state));
        return new EntityReply.Refused(new Refusal(ActorsErrorCode.NotFound, $"The {TypeName} '{Key.Key}' does not exist."))
        {
            Sends = [.. (state?.Sends ?? []).Select(send => send.Describe())],
        };
    }

    /// <summary>Slows a caller down to the pace of the entity's sends. Returns whether its command should be decided again.</summary>
    private async Task<bool> WaitForDeliveryAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        if (wait <= TimeSpan.Zero || _waiting >= WaitingMax) return false;
        if (Sends is not { } sends) return true;

        var result = sends.NextResult;
        sends.Deliver();
        _waiting++;
        await WaitUpToAsync(result, wait, cancellationToken);
        _waiting--;
        return result.IsCompleted;
    }

    private CommandInbox InboxOf(EntityType type)
        => _inbox ??= new CommandInbox(
            Key, Cell, type, RecordType, targets, type.RequestRetention ?? options.Value.RequestRetention, Time, logger);

    // What was due already when it was written waits for a sweep, so that a handler which always sets such a timer cannot spin.
    private void SetAlarm()
    {
        if (IsDeactivating) return;
        if (Cell.Image.State is not { DueAt: { } at } state) _alarm?.Set(null);
        else if (at > state.UpdatedAt) Alarm.Set(at);
    }

    private Task<bool> FireTimersAsync() => new EntityTimers(Key, Cell, registry, targets, logger).FireDueAsync();

    private async Task ExpireAsync()
    {
        var version = Cell.Image.Version;
        if (await Cell.ExecuteAsync(EntityMachine.Wake)) EntityInstruments.Expired();

        // The row is due, but this activation knows of nothing. If another one has set a timer, this one must end.
        if (Cell.Image.Version == version) await Cell.ConfirmAsync();
    }
}
