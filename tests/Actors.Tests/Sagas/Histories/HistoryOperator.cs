using Actors.Sagas;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Starts the sagas of a history, signals them and repairs them. It says "not executed" only if that is true.</summary>
internal sealed class HistoryOperator(
    HistorySilo silo, HistoryStore store, HistoryNetwork network, HistoryTargets targets, Transcript transcript)
{
    private const int RepairsMax = 12;

    private readonly Dictionary<RecordKey, int> _repairs = [];
    private int _actions;

    /// <summary>Whether an action has been sent after which the books need not balance, such as a termination.</summary>
    internal bool HasOverruled { get; private set; }

    internal void Start(string definition, string id, int number, long nonce)
    {
        var start = new StartSaga { Input = ActorsJson.Write(new HistorySagas.Terms(number)), Nonce = nonce };
        Call(RecordKey.Create(SagaKeys.Kind(definition), id), "start", saga => saga.StartAsync(start, CancellationToken.None));
    }

    internal void Signal(RecordKey key)
    {
        var signal = new SignalSaga(HistorySagas.Signal, """{"step":"signal"}""");
        Call(key, "signal", saga => saga.SignalAsync(signal, CancellationToken.None));
    }

    internal void Act(RecordKey key, SagaVerb verb, string? notExecuted = null)
    {
        HasOverruled |= verb is SagaVerb.MarkDone or SagaVerb.Compensate or SagaVerb.Terminate;
        var needsResult = verb == SagaVerb.MarkDone && store.Read(key).Direction == SagaDirection.Forward;
        var result = needsResult ? """{"step":"operator"}""" : null;
        var action = new ActOnSaga { Verb = verb, RequestId = $"{++_actions}", NotExecuted = notExecuted, Result = result };
        Call(key, $"{verb} {notExecuted}", saga => saga.ActAsync(action, CancellationToken.None));
    }

    /// <summary>Tries any action that a paused or stuck saga can take, whether or not it is the right one.</summary>
    internal void Repair(RecordKey key, Random random)
    {
        var saga = store.Read(key);
        var verb = random.Next(10) switch
        {
            0 => SagaVerb.MarkDone,
            1 => SagaVerb.Compensate,
            2 when random.Next(3) == 0 => SagaVerb.Terminate,
            _ => saga.Status == SagaStatus.Paused ? SagaVerb.Resume : SagaVerb.Retry,
        };
        var asksTarget = random.Next(4) == 0 && verb == SagaVerb.Retry;
        Act(key, verb, asksTarget && IsNotExecuted(key, saga) ? saga.Step : null);
    }

    /// <summary>Lets one paused or stuck saga go on, as the manual says. Returns false if there is none.</summary>
    internal bool HelpOne()
    {
        if (store.Rows.FirstOrDefault(row => row.Status is "paused" or "stuck")?.Key is not { } key) return false;

        var saga = store.Read(key);
        if (saga.Status == SagaStatus.Paused) Act(key, SagaVerb.Resume);
        else HelpStuck(key, saga, _repairs[key] = _repairs.GetValueOrDefault(key) + 1);
        return true;
    }

    private void HelpStuck(RecordKey key, SagaState saga, int repairs)
    {
        if (repairs > RepairsMax) Act(key, SagaVerb.Terminate);
        else if (repairs % 2 == 1) Act(key, SagaVerb.Retry);
        else if (IsNotExecuted(key, saga)) Act(key, SagaVerb.Retry, saga.Step);
        else Act(key, SagaVerb.MarkDone);
    }

    /// <summary>Whether no open request of the current step has had an effect, and none can still arrive.</summary>
    private bool IsNotExecuted(RecordKey key, SagaState saga)
    {
        if (network.Messages.Exists(message => message.Name.Contains($"/{key.Key}/", StringComparison.Ordinal))) return false;
        if (saga.Step is not { } step || saga.HasChildren) return false;

        var isUndoOfResult = saga.Direction == SagaDirection.Backward && saga.ResultOf(step) is not null;
        if (isUndoOfResult) return saga.LoopOf(step) is null && HasEffect(step);

        // The answer counts for all open requests of a group or a batch.
        var open = SagaLoops.Batch(saga).Select(item => $"{step}[{item}]").DefaultIfEmpty(step);
        var group = saga.Direction == SagaDirection.Forward ? HistorySagas.GroupOf(step) : [];
        open = open.Concat(group.Where(member => saga.ResultOf(member) is null));
        return !open.Any(HasEffect);

        bool HasEffect(string request) => targets.Balances.ContainsKey($"{key.Key}/{request}");
    }

    private void Call(RecordKey key, string name, Func<SagaGrain, Task<SagaReply>> call)
    {
        transcript.Add(Transcript.Call, $"({name} {key.Key})");
        _ = silo.CallAsync(key, async saga =>
        {
            var reply = await call(saga);

            // During a short delay, 0.5.0 refuses a retry, and this build accepts it without a change.
            if (name.StartsWith(nameof(SagaVerb.Retry), StringComparison.Ordinal)) return reply;
            if (reply is SagaReply.Refused refused) transcript.Add(Transcript.Call, $"{name} {key.Key} is refused: {refused.Refusal.Code}");
            return reply;
        });
    }
}
