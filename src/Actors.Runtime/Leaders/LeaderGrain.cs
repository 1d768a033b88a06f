using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Leaders;

/// <summary>Runs <see cref="LeaderMachine"/>. The leaders are in the record; candidates and observers are in memory.</summary>
[Reentrant, GrainType(GrainTypes.Role)]
internal sealed partial class LeaderGrain(IOptions<LeaderOptions> options, ILogger<LeaderGrain> logger)
    : WatchedGrain<LeaderState>(LeaderState.Type), ILeaderGrain
{
    private readonly LeaderOptions _options = options.Value;
    private LeaderQueue _queue = LeaderQueue.Empty;

    protected override bool HasWaiters => !_queue.Candidates.IsEmpty;

    public async Task<LeaderReply> CampaignAsync(Campaign command, CancellationToken cancellationToken)
    {
        if (!Cell.Image.Exists) RequireRoom();
        var by = CalledBy.Current;
        var reply = await AnswerAsync((image, now) => LeaderMachine.Campaign(image, _queue, command, now, _options, by));
        LeaderInstruments.Answered(reply);
        return reply;
    }

    public Task<LeaderReply> ResignAsync(Resign command, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        return AnswerAsync((image, now) => LeaderMachine.Resign(image, _queue, command, now, _options, by));
    }

    public Task<LeaderReply> BreakAsync(BreakTerm command, CancellationToken cancellationToken)
        => AnswerAsync((image, now) => LeaderMachine.Break(image, _queue, command, now, _options));

    public Task<LeaderReply> HandOverAsync(HandOver command, CancellationToken cancellationToken)
        => AnswerAsync((image, now) => LeaderMachine.HandOver(image, _queue, command, now, _options));

    public Task<LeaderReply> ProclaimAsync(Proclaim command, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        return AnswerAsync((image, now) => LeaderMachine.Proclaim(image, _queue, command, now, _options, by));
    }

    public Task<LeaderReply> SetPolicyAsync(LeaderPolicy policy, CancellationToken cancellationToken)
        => AnswerAsync((image, now) => LeaderMachine.SetPolicy(image, _queue, policy, now, _options));

    public async Task<LeaderDescription> ObserveAsync(ObserveRole request, CancellationToken cancellationToken)
    {
        var changed = Changed;
        var seen = await DescribeAsync(cancellationToken);
        if (request.SeenVersion != seen.Version || request.Wait <= TimeSpan.Zero) return seen;
        var wait = request.Wait < ObserveRole.WaitMax ? request.Wait : ObserveRole.WaitMax;
        var mayWait = request.Instance is null || _queue.Candidates.Exists(candidate => candidate.Instance == request.Instance);
        if (mayWait) await WaitAsync(changed, wait, cancellationToken);
        return await Cell.ExecuteAsync((image, now) => Decide.Keep<LeaderState, LeaderDescription>(Describe(image, now)));
    }

    public Task<LeaderDescription> DescribeAsync(CancellationToken cancellationToken) => Cell.ReadAsync(Describe);

    public override Task WakeAsync(CancellationToken cancellationToken)
        => ExecuteAsync((image, now) => LeaderMachine.Wake(image, _queue, now, _options));

    protected override TimeSpan? NextDue(Moment now)
    {
        // Expiries can wait for this check, because nobody is elected during the hold.
        if (HasWaiters && Recovery.NextCheck(now) is { } check) return check;
        if (Cell.Image.State is not { Leaders: { IsEmpty: false } leaders }) return null;
        return leaders.Min(seat => LeaseMachine.Remaining(seat.Lease, now));
    }

    protected override TimeSpan WitnessedTtl(LeaderState state) => LeaseMachine.LongestTtl(state.Leaders.Select(seat => seat.Lease));

    protected override Task SettleAsync() => ExecuteAsync((image, now) => LeaderMachine.Expire(image, _queue, now, _options));

    private LeaderDescription Describe(RecordImage<LeaderState> image, Moment now)
        => LeaderDescriptions.Of(Key.Key, image.State, _queue, now) with { Version = LeaderDescriptions.VersionOf(image) };

    private async Task<LeaderReply> AnswerAsync(Func<RecordImage<LeaderState>, Moment, LeaderOutcome<LeaderReply>> decide)
    {
        var reply = await ExecuteAsync(decide);

        // These replies rest on memory alone, so an activation that was replaced must not send them.
        if (reply is LeaderReply.Left { EndedTerm: null }) await ConfirmAsync(CreateRecord);
        else if (reply is LeaderReply.Refused or LeaderReply.Asked or LeaderReply.Proclaimed or LeaderReply.PolicySet) await ConfirmAsync();

        return reply;
    }

    /// <summary>Creates the record of a new role, so that a replaced activation cannot create it with a candidate that has left.</summary>
    private Decision<LeaderState, bool> CreateRecord(RecordImage<LeaderState> image)
        => Decide.Write(LeaderState.New(image.Version), true, due: DueChange.In(_options.IdleRetention));

    private async Task<TReply> ExecuteAsync<TReply>(Func<RecordImage<LeaderState>, Moment, LeaderOutcome<TReply>> decide)
    {
        Decision<LeaderState, TReply> decision = default;
        long? revisionBefore = null;
        var reply = await Cell.ExecuteAsync((image, now) =>
        {
            revisionBefore = image.State?.Revision;
            (decision, _queue) = decide(image, now);
            return decision;
        });
        Arm();
        if (!decision.Writes) return reply;
        if (decision.Next?.Revision != revisionBefore) Signal();
        foreach (var happened in decision.Events)
        {
            if (happened.Data is not LeaderEventData data) continue;
            LeaderInstruments.Happened(happened.Type);
            LogHappened(Key.Key, happened.Type, data.Leader, data.Term);
        }

        return reply;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Role '{Role}': {Event}, leader '{Leader}', term {Term}.")]
    private partial void LogHappened(string role, string @event, string leader, long term);
}
