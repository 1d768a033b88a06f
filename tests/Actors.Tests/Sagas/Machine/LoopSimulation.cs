using System.Collections.Immutable;
using Actors.Records;
using Actors.Sagas;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>
/// Drives the machines of one saga as the driver does. Calls fail at random, and between any two decisions the silo can crash, time can
/// pass, or an operator can act. It keeps its own account of each call, such as "pin[3]".
/// </summary>
internal sealed class LoopSimulation
{
    private static readonly SagaOptions Options = new() { TakeOversMax = 3 };
    private static readonly CallOutcome.Failed No = new(FailureKind.Refused, "no", "No.");
    private static readonly CallOutcome.Failed Busy = new(FailureKind.Transient, "unavailable", "Later.");
    private static readonly CallOutcome.Failed Timeout = new(FailureKind.Unanswered, "timeout", "No reply.");
    private static readonly SagaVerb[] Verbs = [SagaVerb.Cancel, SagaVerb.Pause, SagaVerb.Resume, SagaVerb.Retry, SagaVerb.MarkDone];

    private readonly Random _random;
    private readonly double _failures;
    private readonly double _disturbances;
    private RecordImage<SagaState> _image = new(null, 0);
    private Moment _now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);

    internal LoopSimulation(int seed)
    {
        _random = new Random(seed);
        Count = _random.Next(0, 9);
        BatchSize = _random.Next(1, 5);
        _failures = Pick(0, 0.1, 0.4);
        _disturbances = Pick(0, 0, 0.05, 0.2);
        var delay = TimeSpan.FromSeconds(Pick(0.1, 20));
        var retry = new SagaRetry { Attempts = 3, Delay = delay, DelayMax = delay };
        var steps = SeatsSaga.Plan.Steps.Select(
            step => step with { Parallelism = step.Parallelism is null ? null : BatchSize, Retry = retry, UndoRetry = retry });
        Plan = SeatsSaga.Plan with { Steps = [.. steps], Deadline = TimeSpan.FromSeconds(Pick(30, 100_000)) };
    }

    internal SagaPlan Plan { get; }

    /// <summary>The number of items of each loop.</summary>
    internal int Count { get; }

    internal int BatchSize { get; }

    /// <summary>Whether the silo has crashed or an operator has acted, so that a call that was never sent can be in doubt.</summary>
    internal bool WasDisturbed { get; private set; }

    internal HashSet<string> Sent { get; } = [];

    /// <summary>The calls that were executed, or whose caller cannot know that they were not.</summary>
    internal HashSet<string> MayHaveRun { get; } = [];

    internal HashSet<string> Executed { get; } = [];

    /// <summary>The calls whose undo was sent, in the order of the first attempts.</summary>
    internal List<string> UndoSent { get; } = [];

    internal HashSet<string> Undone { get; } = [];

    private SagaState State => _image.State!;

    internal SagaState Run()
    {
        var start = new StartSaga { Input = "{}" };
        var action = Apply(SagaMachine.Start(At(_image, Plan, _now, Options), start, "hash", new SagaOrigin(Nonce: 1)));
        for (var turns = 0; !State.IsFinal(); turns++)
        {
            Assert.True(turns < 5000, "The saga does not end.");
            action = action switch
            {
                SagaAction.Call call => Call(call.Attempt),
                SagaAction.Delay => Disturb() ? TakeOver() : SagaRounds.Next(_image.State, Plan),
                _ => Continue(),
            };
        }

        return State;
    }

    private SagaAction Call(SagaAttempt attempt)
    {
        if (Plan.Steps[attempt.Step].Parallelism is not null && attempt.Item is null)
        {
            ImmutableArray<LoopItem> items = [.. Enumerable.Range(0, Count).Select(index => new LoopItem(index, "0"))];
            return Disturb() ? TakeOver() : Apply(SagaLoopMachine.Start(At(_image, Plan, _now), attempt, items));
        }

        var attempts = SagaRounds.NextAttempts(State, Plan).ToList();
        Assert.InRange(attempts.Count, 1, BatchSize);
        var round = attempts.ConvertAll(one => new EndedAttempt(one, (CallOutcome?)Send(one) ?? new CallOutcome.Done($"{one.Item ?? 0}")));
        return Disturb() ? TakeOver() : Apply(SagaRoundMachine.Decide(At(_image, Plan, _now), round, jitter: 0));
    }

    private CallOutcome.Failed? Send(SagaAttempt attempt)
    {
        var call = attempt.NameOf(Plan.Steps[attempt.Step]);
        var effects = attempt.Undo ? Undone : Executed;
        Assert.False(effects.Contains(call) && !attempt.InDoubt, $"{call} is repeated, but not as a call in doubt.");
        if (!attempt.Undo) Sent.Add(call);
        else if (!UndoSent.Contains(call)) UndoSent.Add(call);

        CallOutcome.Failed? failure = _random.NextDouble() < _failures ? Pick(No, Busy, Timeout, Timeout) : null;

        // A target answers a repeat from its receipt.
        if (failure == No && effects.Contains(call)) failure = null;
        if (failure is null || (failure == Timeout && Pick(true, false))) effects.Add(call);
        if (!attempt.Undo && failure?.Kind.MayHaveRun() is not false) MayHaveRun.Add(call);
        return failure;
    }

    /// <summary>Lets operators act. Returns whether the silo crashes.</summary>
    private bool Disturb()
    {
        _now = _now with { Utc = _now.Utc.AddSeconds(1) };
        while (_random.NextDouble() < _disturbances)
        {
            WasDisturbed = true;
            if (_random.Next(3) == 0) return true;
            Act(Pick(Verbs));
        }

        return false;
    }

    private SagaAction Continue()
    {
        if (State.Status == SagaStatus.Paused) return Act(Pick(SagaVerb.Resume, SagaVerb.MarkDone, SagaVerb.Cancel));
        if (State.Status == SagaStatus.Stuck) return Act(Pick(SagaVerb.Retry, SagaVerb.MarkDone, SagaVerb.Cancel));
        Assert.NotNull(State.RetryAt);
        _now = _now with { Utc = State.RetryAt.Value };
        return TakeOver();
    }

    private SagaAction TakeOver() => Apply(SagaMachine.TakeOver(At(_image, Plan, _now, Options), State.Driver is not null));

    private SagaAction Act(SagaVerb verb)
    {
        var before = State;
        var request = new ActOnSaga { Verb = verb, RequestId = $"{_image.Version}" };
        var decision = SagaOperatorMachine.Act(At(_image, Plan, _now, Options), request);
        if (verb == SagaVerb.MarkDone && decision.Writes) DoByHand(before);
        return Apply(decision);
    }

    private void DoByHand(SagaState saga)
    {
        var item = SagaDescriptions.Of("id", saga).Items?.Current;
        if (item is null && SagaPath.StepOf(Plan, saga.Step!).Parallelism is not null) return;
        var call = item is null ? saga.Step! : $"{saga.Step}[{item}]";
        (saga.Direction == SagaDirection.Forward ? Executed : Undone).Add(call);
    }

    private SagaAction Apply(Decision<SagaState, MachineReply> decision)
    {
        _image = _image.Commit(decision, Plan, _now);
        return decision.Reply.Action;
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
