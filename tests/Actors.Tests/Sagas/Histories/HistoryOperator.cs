using Actors.Sagas;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Starts the sagas of a history, signals them and repairs them.</summary>
internal sealed class HistoryOperator(HistorySilo silo, HistoryStore store, Transcript transcript)
{
    private const int RetriesMax = 3;

    private readonly Dictionary<RecordKey, int> _retries = [];
    private int _actions;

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
        var action = new ActOnSaga { Verb = verb, RequestId = $"{++_actions}", NotExecuted = notExecuted };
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
        Act(key, verb, verb == SagaVerb.Retry && random.Next(4) == 0 ? saga.Step : null);
    }

    /// <summary>Lets one paused or stuck saga go on, and terminates one that stays stuck. Returns false if there is none.</summary>
    internal bool HelpOne()
    {
        if (store.Rows.FirstOrDefault(row => row.Status is "paused" or "stuck") is not { Key: var key, Status: var status }) return false;
        if (status == "paused")
        {
            Act(key, SagaVerb.Resume);
            return true;
        }

        _retries[key] = _retries.GetValueOrDefault(key) + 1;
        Act(key, _retries[key] > RetriesMax ? SagaVerb.Terminate : SagaVerb.Retry);
        return true;
    }

    private void Call(RecordKey key, string name, Func<SagaGrain, Task<SagaReply>> call)
    {
        transcript.Add(Transcript.Call, $"({name} {key.Key})");
        _ = silo.CallAsync(key, async saga =>
        {
            var reply = await call(saga);
            if (reply is SagaReply.Refused refused) transcript.Add(Transcript.Call, $"{name} {key.Key} is refused: {refused.Refusal.Code}");
            return reply;
        });
    }
}
