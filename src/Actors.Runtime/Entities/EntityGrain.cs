using Actors.Commands;
using Actors.Contracts;
using Actors.Entities.Queries;
using Actors.Erasure;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Actors.Sweeping;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Entities;

/// <summary>Owns one entity: executes its commands, and replies when their changes are durable.</summary>
[Reentrant, GrainType(GrainTypes.Entity)]
internal sealed partial class EntityGrain(
    IndexCatalog indexes, EntityRegistry registry, ISendTargets targets, IOptions<EntityOptions> options, ILogger<EntityGrain> logger)
    : RecordGrain<EntityState>(EntityState.Type), IEntityGrain, IClearedGrain, ITimerGrain
{
    private readonly EntityOptions _options = options.Value;

    // The requests that are being undone. Each task completes when the undo has ended, and never fails.
    private readonly Dictionary<string, Task> _undoing = [];

    private BatchClaims? _batches;
    private EntitySends? _sends;
    private DueAlarm? _alarm;

    // A caller's token is read before it may renew a lease.
    protected override bool IsEssential => SecurityEntities.Contains(TypeName);

    protected override RecordType<EntityState> RecordType => indexes.RecordTypeOf(Key.Kind);

    protected override bool IsSpent => Cell.Image.State is not { } state || (!state.IsLive(Cell.Now.Utc) && state.Sends is null);

    /// <summary>Null while the entity has no sends, as most never have.</summary>
    private EntitySends? Sends
        => Cell.Image.State?.Sends is null ? null : _sends ??= new EntitySends(Key, Cell, targets, logger, SiloEnding);

    private DueAlarm Alarm
        => _alarm ??= new DueAlarm(this, Key, () => Cell.Now, WakeAsync, ServiceProvider.GetRequiredService<AlarmLimits>(), logger);

    private string TypeName => Key.Kind[EntityAttribute.KindPrefix.Length..];

    public async Task<CommandReply> ExecuteAsync(CommandCall call, CancellationToken cancellationToken)
    {
        if (registry.Find(TypeName) is not { } type) return new CommandReply.Refused(registry.RefuseUnknown(TypeName));
        if (!await Memory.WaitForRoomAsync() && !IsEssential) throw RecordFaults.NoMemory();
        var started = Time.GetTimestamp();
        var reply = EntityRules.Validate(call) is { } wrong ? new CommandReply.Refused(wrong) : await ReadAndExecuteAsync(type, call);
        Sends?.Deliver();
        SetAlarm();
        RetireIfSpent();
        EntityInstruments.Executed(type.Name, OutcomeOf(reply), Time.GetElapsedTime(started));
        return UnreadableStates.For(call, reply);
    }

    public async Task<EntityReply> DescribeAsync(CancellationToken cancellationToken)
    {
        if (registry.Find(TypeName) is null) return new EntityReply.Refused(registry.RefuseUnknown(TypeName));
        var (image, now) = await Cell.ReadAsync(static (image, now) => (image, now));
        RetireIfSpent();
        if (image.State is { } state && state.IsLive(now.Utc)) return new EntityReply.Found(EntityDescriptions.Of(Key, state));
        return new EntityReply.Refused(new Refusal(ActorsErrorCode.NotFound, $"The {TypeName} '{Key.Key}' does not exist."))
        {
            Sends = [.. (image.State?.Sends ?? []).Select(send => send.Describe())],
        };
    }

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

    public async Task<CommandReply> ActOnTimerAsync(ActOnTimer action, CancellationToken cancellationToken)
    {
        if (registry.Find(TypeName) is null) return new CommandReply.Refused(registry.RefuseUnknown(TypeName));

        // No command can have this name, so the receipts cannot be confused.
        var command = $"timer/{action.Verb}";
        var call = new CommandCall { Command = command, Body = ActorsJson.Write(action.Timer), RequestId = action.RequestId };
        if ((EntityRules.Validate(call) ?? TimerMachine.Validate(action)) is { } wrong) return new CommandReply.Refused(wrong);
        try
        {
            var reply = await CommitAsync(call, (image, now) => TimerMachine.Act(image, action, now));
            if (reply is CommandReply.Done && action.Verb == TimerVerb.Retry) await FireTimersAsync();
            Sends?.Wake();
            return reply;
        }
        catch (RequestIdReusedException exception)
        {
            return new CommandReply.Refused(new Refusal(ActorsErrorCode.RequestIdReused, exception.Message));
        }
    }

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

    private async Task<CommandReply> ReadAndExecuteAsync(EntityType type, CommandCall call)
    {
        try
        {
            if (LegacyStepIds.IsLegacy(call))
            {
                if (await LegacyStepIds.FindReceiptAsync(Cell, call.RequestId) is { } receipt) return EntityReceipts.Read(receipt);
                if (await LegacyStepIds.FindReceiptAsync(Cell, call.Undoes) is { } step) call = call with { Undoes = step.RequestId };
            }

            if (call.RequestId is { } id && _undoing.TryGetValue(id, out var undone)) await undone;
            return await HandleAsync(type, call);
        }
        catch (RequestIdReusedException exception)
        {
            return new CommandReply.Refused(new Refusal(ActorsErrorCode.RequestIdReused, exception.Message));
        }
    }

    private async Task<CommandReply> HandleAsync(EntityType type, CommandCall call)
    {
        try
        {
            var command = type.Read(call.Command, call.Body, out var refusal, call.IsStored);
            if (command is null) return await RefuseAsync(call, refusal!);

            var request = RequestOf(type, call, command);
            if (call.Undoes is { } undoes) return await UndoAsync(call, undoes, request);
            Decision<EntityState, CommandReply> own = default;
            var reply = await CommitAsync(call, (image, now) => own = EntityMachine.Execute(image, request, now));

            // A reply from a receipt, or from a copy of the call, was not checked against the claim of this call's batch.
            if (call.Following is null || reply is not CommandReply.Done done || !ReferenceEquals(reply, own.Reply)) return reply;
            return done with { Following = await ExecuteFollowingAsync(type, call) };
        }
        catch (RecordTooLargeException exception)
        {
            return await RefuseAsync(call, new Refusal(ActorsErrorCode.TooLarge, $"{exception.Message} Nothing was changed.")
                .With("bytes", exception.Bytes)
                .With("bytesMax", exception.BytesMax));
        }
        catch (Exception exception) when (exception is not (RecordFaultException or RequestIdReusedException))
        {
            // An earlier attempt may have been executed, and have left the state on which the handler throws. Its receipt answers then.
            var reply = await RefuseAsync(call, HandlerFailures.Refuse(call.Command, exception, type.HasSecrets(call.Command)));
            if (reply is not CommandReply.Refused { Refusal.Code: ActorsErrorCode.HandlerFailed }) return reply;

            LogCommandFailed(exception, Key, call.Command);
            if (call.KnowsHandlerFailures) return reply;
            throw;
        }
    }

    /// <summary>Returns the replies to the commands that were executed. The first call has succeeded, so only a doubt is thrown.</summary>
    private async Task<CommandReply[]> ExecuteFollowingAsync(EntityType type, CommandCall first)
    {
        var started = Time.GetTimestamp();
        var following = new FollowingCommands(
            first, type, RecordType, (call, command) => RequestOf(type, call, command), _options.RequestRetention);
        try
        {
            var replies = await Cell.ExecuteAsync(following.Execute);
            foreach (var reply in replies) EntityInstruments.Executed(type.Name, OutcomeOf(reply), Time.GetElapsedTime(started));
            return replies;
        }
        catch (Exception exception) when (exception is not RecordFaultException { Code: ActorsErrorCode.OutcomeUnknown })
        {
            // Nothing was written. The caller sends the next command alone, and learns the reason if it lasts.
            return [];
        }
    }

    private EntityRequest RequestOf(EntityType type, CommandCall call, EntityCommand command) => new()
    {
        Id = Key.Key,
        Command = command,
        Lifetime = type.Lifetime,
        IfVersion = call.IfVersion,
        IfExists = call.IfExists,
        Fence = call.Fence,
        Chain = ChainOf(CalledBy.Current),
        Targets = targets,
    };

    /// <summary>Makes a decision durable, with a receipt of the reply if the call has a request id.</summary>
    private async Task<CommandReply> CommitAsync(CommandCall call, Func<RecordImage<EntityState>, Moment, Decision<EntityState, CommandReply>> decide)
    {
        return BatchItemId.Parse(call.RequestId) is { } item
            ? await (_batches ??= new BatchClaims(Cell, _options.RequestRetention)).CommitAsync(item, call.Batch, CommitWith)
            : (await CommitWith(claim: null)).Reply;

        Task<(CommandReply Reply, bool IsWritten)> CommitWith(NewReceipt? claim) => CommitAsync(call, claim, decide);
    }

    private async Task<(CommandReply Reply, bool IsWritten)> CommitAsync(
        CommandCall call, NewReceipt? claim, Func<RecordImage<EntityState>, Moment, Decision<EntityState, CommandReply>> decide)
    {
        var identity = CommandIdentities.Of(call, registry.Find(TypeName), RetentionOf(call));
        if (claim is { } guard) identity = identity! with { Guard = guard.RequestId };

        CommandReply? written = null;
        var reply = await Cell.ExecuteAsync(
            (image, now) =>
            {
                var decision = EntityReceipts.Settle(call, decide(image, now), image, RetentionOf(call), now);
                written = decision.Writes ? decision.Reply : null;

                // Alone, because two batches with one key must not write it in the same commit.
                return claim is { } bar ? decision with { Bars = decision.Bars.Add(bar), CommitsAlone = true } : decision;
            },
            identity);

        // A command that changes nothing is a linearizable read. With a request id the cell has already asked the store for the receipt.
        if (written is null && call.RequestId is null) await Cell.ConfirmAsync();

        // If a receipt has answered, the write was dropped.
        return (reply, ReferenceEquals(reply, written));
    }

    /// <summary>
    /// Refuses a command that this build cannot execute, unless an earlier attempt has a receipt. Another build could accept the same
    /// request, so the refusal is final only when it is stored.
    /// </summary>
    private async Task<CommandReply> RefuseAsync(CommandCall call, Refusal refusal)
    {
        var refused = new CommandReply.Refused(refusal);
        return call.RequestId is null ? refused : await CommitAsync(call, (_, _) => Decide.Keep<EntityState, CommandReply>(refused));
    }

    /// <summary>
    /// Undoes a request, or bars it if it has no receipt. The README explains why the request cannot be executed in between.
    /// </summary>
    private async Task<CommandReply> UndoAsync(CommandCall call, string undoes, EntityRequest request)
    {
        while (_undoing.TryGetValue(undoes, out var other)) await other;
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _undoing.Add(undoes, ended.Task);
        try
        {
            await Cell.WhenSettledAsync(undoes);
            if (await Cell.FindReceiptAsync(undoes) is not { } receipt) return await BarAsync(call, undoes);
            return EntityReceipts.HasChanged(receipt)
                ? await CommitAsync(call, (image, now) => EntityMachine.Execute(image, request, now))
                : await CommitAsync(call, (image, _) => Decide.Keep<EntityState, CommandReply>(EntityMachine.NothingUndone(image)));
        }
        finally
        {
            _undoing.Remove(undoes);
            ended.SetResult();
        }
    }

    private async Task<CommandReply> BarAsync(CommandCall call, string undoes)
    {
        var reply = await CommitAsync(call, (image, now) => EntityMachine.Bar(image, EntityReceipts.Bar(undoes, RetentionOf(call)), now));
        LogBarred(undoes, Key);
        return reply;
    }

    private TimeSpan RetentionOf(CommandCall call) => call.ReceiptRetention ?? _options.RequestRetention;

    private static SendChain ChainOf(CalledBy caller) => new(caller.Hops, caller.Width, caller.Path);

    private static string OutcomeOf(CommandReply reply) => reply switch
    {
        CommandReply.Done { Replayed: true } => "replayed",
        CommandReply.Done => "done",
        _ when UnreadableStates.IsRefusal(reply) => "unreadable",
        _ => "refused",
    };

    [LoggerMessage(Level = LogLevel.Information, Message = "Request '{RequestId}' of '{Key}' was undone before it arrived. If it arrives later, it is refused.")]
    private partial void LogBarred(string requestId, Storage.RecordKey key);

    [LoggerMessage(Level = LogLevel.Error, Message = "The command '{Command}' of '{Key}' failed. Nothing was changed.")]
    private partial void LogCommandFailed(Exception exception, Storage.RecordKey key, string command);
}
