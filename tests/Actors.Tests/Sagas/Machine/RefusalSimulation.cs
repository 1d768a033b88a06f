using Actors.Attempts;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>
/// Drives a saga that charges an entity until a signal arrives. Calls are declined, lose their reply, or arrive at any later time. Between
/// any two decisions the silo can crash, lack the definition, get the signal, or be paused.
/// </summary>
internal sealed class RefusalSimulation(int seed) : ISagaHost
{
    private static readonly SagaOptions Options = new() { TakeOversMax = 1000 };

    private static readonly SagaBlueprint[] Blueprints =
    [
        .. from first in new[] { "", "{'name':'open','class':'pivot','do':{'entity':'log','id':'a','command':'open'}}," }
           from seconds in new[] { 1, 86400 }
           from until in new[] { "", "'until':{'name':'paid','signal':{}}," }
           select RefusalDefinitionTests.Read(
               $"{first}{{'name':'charge','class':'{(first == "" ? "pivot" : "retriable")}',{until}'continueOn':['declined'],"
               + $"'retry':{{'attempts':3,'delaySeconds':{seconds},'retriedCodes':['declined']}},"
               + "'do':{'entity':'card','id':'a','command':'charge'}},"
               + "{'name':'end','class':'retriable','do':{'entity':'log','id':'a','command':'end'}}"),
    ];

    private readonly Random _random = new(seed);
    private readonly SagaBlueprint _blueprint = Blueprints[seed % Blueprints.Length];
    private readonly Dictionary<string, CommandReply> _receipts = [];
    private readonly List<CommandCall> _late = [];
    private RecordImage<SagaState> _image = new(null, 0);
    private Moment _now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);

    internal int Charges { get; private set; }

    /// <summary>The request ids of the charges.</summary>
    internal HashSet<string> Sent { get; } = [];

    /// <summary>How many of them were sent when a signal came while the saga rested without a doubt; null if none did.</summary>
    internal int? SentBeforeSignal { get; private set; }

    string ISagaHost.Process => "silo";

    private SagaState State => _image.State!;

    private SagaPlan Plan => _blueprint.Plan;

    internal async Task<SagaState> RunAsync()
    {
        var calls = new SagaCalls(new StepSender(this, new OpenRound(() => _image), TimeProvider.System) { IsDebugged = () => false });
        var start = new StartSaga { Input = "{}" };
        var action = Apply(SagaMachine.Start(At(_image, Plan, _now, Options), start, "hash", new SagaOrigin(AttemptKeys.NonceOf(seed))));
        for (var turns = 0; !State.IsFinal(); turns++)
        {
            Assert.True(turns < 1000, "The saga does not end.");
            if (_late.Count > 0 && Happens(0.2)) Execute(_late[_random.Next(_late.Count)]);
            action = Disturb() ?? action switch
            {
                SagaAction.Call call => await CallAsync(calls, call.Attempt),
                SagaAction.Delay => SagaRounds.Next(State, Plan),
                _ => Wake(),
            };
        }

        foreach (var call in _late) Execute(call);
        return State;
    }

    Task<CommandReply> ISagaHost.SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        if (call.Command != "charge") return Task.FromResult<CommandReply>(new CommandReply.Done("{}", 1, Replayed: false));

        Sent.Add(call.RequestId!);
        if (Happens(0.1))
        {
            return Task.FromResult<CommandReply>(new CommandReply.Refused(new Refusal(ActorsErrorCode.Unavailable, "Later.")));
        }

        if (Happens(0.7)) return Task.FromResult(Execute(call));

        _late.Add(call);
        return Task.FromException<CommandReply>(new TimeoutException());
    }

    bool ISagaHost.HasEnded(string process) => true;

    void ISagaHost.Deactivate() => Assert.Fail("Only a driver deactivates.");

    /// <summary>Does what an entity does: it keeps a refusal unless the caller retries it under the same id.</summary>
    private CommandReply Execute(CommandCall call)
    {
        if (_receipts.TryGetValue(call.RequestId!, out var receipt)) return receipt;
        if (Happens(0.25))
        {
            Charges++;
            return _receipts[call.RequestId!] = new CommandReply.Done("{}", 1, Replayed: false);
        }

        var declined = new CommandReply.Refused(new Refusal(ActorsErrorCode.CommandRefused, "No.") { Reason = "declined" });
        if (!call.RetriedCodes.Intersect([CommandCall.AnyCode, "declined"]).Any()) _receipts[call.RequestId!] = declined;
        return declined;
    }

    private async Task<SagaAction> CallAsync(SagaCalls calls, SagaAttempt attempt)
    {
        var outcome = await calls.AttemptAsync(new StepCall("1", _blueprint, State, attempt, _now.Utc), CancellationToken.None);
        if (Disturb() is { } instead) return instead;
        return Apply(SagaRoundMachine.Decide(At(_image, Plan, _now), [new EndedAttempt(attempt, outcome)], jitter: 0));
    }

    /// <summary>Returns the next action, or null if the driver continues as it would have.</summary>
    private SagaAction? Disturb()
    {
        var (signals, deployments) = (State.Status == SagaStatus.Waiting ? 0.5 : 0.04, State.RetryAt is null ? 0.02 : 0.2);
        if (Plan.Signals.Any() && Happens(signals) && Signal() is var resumed and not SagaAction.None) return resumed;
        if (Happens(0.03)) return Apply(SagaMachine.TakeOver(At(_image, Plan, _now, Options, "other"), driverEnded: true));
        if (Happens(deployments)) return Apply(SagaMachine.AwaitBuild(At(_image, plan: null, _now, Options), NotHere));
        return Happens(0.02) ? Act(SagaVerb.Pause) : null;
    }

    private SagaAction Signal()
    {
        var rests = State.RetryAt is not null || State.Status is SagaStatus.Stuck or SagaStatus.Paused;
        if (rests && !State.Round.IsAnyInDoubt) SentBeforeSignal ??= Sent.Count;
        return Apply(SagaSignalMachine.Signal(At(_image, Plan, _now, Options), new SignalSaga("paid", "{}")));
    }

    private SagaAction Wake()
    {
        if (State.Status is SagaStatus.Stuck or SagaStatus.Paused)
        {
            return Act(State.Status == SagaStatus.Stuck ? SagaVerb.Retry : SagaVerb.Resume);
        }

        if (State.RetryAt > _now.Utc) _now = new Moment(TimeSpan.Zero, State.RetryAt.Value);
        return Apply(SagaMachine.TakeOver(At(_image, Plan, _now, Options), driverEnded: false));
    }

    private SagaAction Act(SagaVerb verb)
        => Apply(SagaOperatorMachine.Act(At(_image, Plan, _now, Options), new ActOnSaga { Verb = verb, RequestId = $"{_random.Next()}" }));

    private bool Happens(double chance) => _random.NextDouble() < chance;

    private SagaAction Apply(Decision<SagaState, MachineReply> decision)
    {
        _image = _image.Commit(decision, Plan, _now);
        return decision.Reply.Action;
    }
}
