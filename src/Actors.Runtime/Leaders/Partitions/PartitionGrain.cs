using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Actors.Subscriptions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Leaders.Partitions;

/// <summary>Runs <see cref="PartitionMachine"/>. The plan is in the record; observers are in memory.</summary>
[Reentrant, GrainType(GrainTypes.PartitionGroup)]
internal sealed partial class PartitionGrain(IOptions<PartitionOptions> options, ILogger<PartitionGrain> logger)
    : WatchedGrain<PartitionState>(PartitionState.Type), IPartitionGrain
{
    private readonly PartitionOptions _options = options.Value;

    public async Task<PartitionReply> HeartbeatAsync(MemberHeartbeat command, CancellationToken cancellationToken)
    {
        if (!Cell.Image.Exists) RequireRoom();
        var by = CalledBy.Current;
        var reply = await AnswerAsync((image, now) => PartitionMachine.Heartbeat(image, command, now, _options, by));
        PartitionInstruments.Answered(reply);
        return reply;
    }

    public Task<PartitionReply> LeaveAsync(LeaveGroup command, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        return AnswerAsync((image, now) => PartitionMachine.Leave(image, command, now, _options, by));
    }

    public async Task<GroupDescription> ObserveAsync(ObserveGroup request, CancellationToken cancellationToken)
    {
        var changed = Changed;
        var seen = await DescribeAsync(cancellationToken);
        if (request.SeenGeneration != seen.Generation || request.Wait <= TimeSpan.Zero) return seen;
        var wait = request.Wait < ObserveGroup.WaitMax ? request.Wait : ObserveGroup.WaitMax;
        await WaitAsync(changed, wait, cancellationToken);
        return await Cell.ExecuteAsync((image, now)
            => Decide.Keep<PartitionState, GroupDescription>(PartitionDescriptions.Of(Key.Key, image.State, now)));
    }

    public Task<GroupDescription> DescribeAsync(CancellationToken cancellationToken)
        => Cell.ReadAsync((image, now) => PartitionDescriptions.Of(Key.Key, image.State, now));

    public override Task WakeAsync(CancellationToken cancellationToken)
        => ExecuteAsync((image, now) => PartitionMachine.Wake(image, now, _options));

    protected override TimeSpan? NextDue(Moment now) => PartitionMachine.Next(Cell.Image.State, now, _options);

    protected override TimeSpan WitnessedTtl(PartitionState state) => LeaseMachine.LongestTtl(state.Members.Select(member => member.Lease));

    protected override Task SettleAsync() => ExecuteAsync((image, now) => PartitionMachine.Settle(image, now, _options));

    private async Task<PartitionReply> AnswerAsync(Func<RecordImage<PartitionState>, Moment, Decision<PartitionState, PartitionReply>> decide)
    {
        var reply = await ExecuteAsync(decide);

        // These replies rest on memory alone, so an activation that was replaced must not send them.
        if (reply is PartitionReply.Left { Ended: false }) await ConfirmAsync(CreateRecord);
        else if (reply is PartitionReply.Refused) await ConfirmAsync();

        return reply;
    }

    /// <summary>Creates the record of a new group, so that a replaced activation cannot create it with a member that has left.</summary>
    private Decision<PartitionState, bool> CreateRecord(RecordImage<PartitionState> image) => Decide.Write(
        new PartitionState { LastTerm = image.Version, Revision = 0, ChangedAt = Cell.Now.Utc }, true, due: DueChange.In(_options.IdleRetention));

    private async Task<TReply> ExecuteAsync<TReply>(Func<RecordImage<PartitionState>, Moment, Decision<PartitionState, TReply>> decide)
    {
        Decision<PartitionState, TReply> decision = default;
        long? revisionBefore = null;
        var reply = await Cell.ExecuteAsync((image, now) =>
        {
            revisionBefore = image.State?.Revision;
            decision = decide(image, now);
            return decision;
        });
        Arm();
        if (!decision.Writes) return reply;
        if (decision.Next?.Revision != revisionBefore) Signal();
        foreach (var happened in decision.Events)
        {
            PartitionInstruments.Happened(happened.Type, happened.Data);
            var level = LevelOf(happened.Type);
            if (happened.Data is MemberEventData member) LogMember(level, Key.Key, happened.Type, member.Member, member.Membership);
            else if (happened.Data is PlanEventData plan) LogPlan(level, Key.Key, happened.Type, plan.Partitions.Count);
        }

        return reply;
    }

    /// <summary>The groups of subscriptions are ours. Their users only need to know of a process that was lost.</summary>
    private LogLevel LevelOf(string @event)
    {
        var isOfSubscription = Key.Key.StartsWith(SubscriptionRules.GroupPrefix, StringComparison.Ordinal);
        return isOfSubscription && @event != PartitionEvents.MemberExpired ? LogLevel.Debug : LogLevel.Information;
    }

    [LoggerMessage(Message = "Partition group '{Group}': {Event}, member '{Member}', membership {Membership}.")]
    private partial void LogMember(LogLevel level, string group, string @event, string member, long membership);

    [LoggerMessage(Message = "Partition group '{Group}': {Event}, {Count} partitions.")]
    private partial void LogPlan(LogLevel level, string group, string @event, int count);
}
