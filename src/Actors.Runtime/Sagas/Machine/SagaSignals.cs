using Actors.Contracts;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>The signals that a saga has received. A signal is pending until a step uses it, and then it is one of the results.</summary>
internal static class SagaSignals
{
    public static SagaState Add(SagaState saga, SignalSaga signal, Moment now, string? by, string? remark = null, string? eventHash = null)
        => saga.AddHistory(now, "signal", "accepted", signal.Name, detail: remark, by: by) with
        {
            Signals = saga.Signals.Add(new SagaResult(signal.Name, new JsonText(RequestJson.WithoutList(signal.Payload)))
            {
                EventHash = eventHash,
                EventId = signal.EventId,
            }),
        };

    public static RecordEvent EventOf(SagaState before, SignalSaga signal)
        => new("saga-signalled", new SagaSignalled(WireNames.Of(before.Status), before.Step, signal.Name));

    /// <summary>The signal, if it has arrived and no step has used it; otherwise null.</summary>
    public static SagaResult? FindPending(SagaState saga, string name) => saga.Signals.FirstOrDefault(signal => signal.Step == name);

    /// <summary>The signal, whether or not a step has used it; null if it has not arrived.</summary>
    public static SagaResult? Find(SagaState saga, string name) => FindPending(saga, name) ?? saga.FindResult(name);

    /// <summary>
    /// The signal that decides a step with several; null if none has arrived. One that has ended an optional wait or the attempts of
    /// a step counts too, but after the pending ones: their senders were told that they count.
    /// </summary>
    public static string? WinnerOf(SagaState saga, SagaPlanStep step)
    {
        if (step.AnyOf is not { } names) return null;
        var unused = saga.Results.Where(result => names.Contains(result.Step) && !HasPassedEarlierWait(saga, step, result.Step));
        return saga.Signals.Concat(unused).FirstOrDefault(signal => names.Contains(signal.Step))?.Step;
    }

    /// <summary>The result of a wait whose signal has arrived, as JSON text: the payload, or the name of the first of several.</summary>
    public static string? ReplyTo(SagaState saga, SagaPlanStep step)
        => WinnerOf(saga, step) is { } winner ? ActorsJson.Write(winner) : FindPending(saga, step.Name)?.Value.Text;

    /// <summary>Whether the signal of the step's <c>Until</c> has arrived.</summary>
    public static bool EndsAttempts(SagaState saga, SagaPlanStep step) => step.Until is { } name && Find(saga, name) is not null;

    /// <summary>
    /// Makes a result of the signal of a step that is over. Commands see only results, so no signal changes one between two attempts.
    /// </summary>
    public static SagaState Take(SagaState saga, SagaPlanStep step)
    {
        if ((step.Until ?? WinnerOf(saga, step)) is not { } name) return saga;
        if (FindPending(saga, name) is not { } signal) return saga;

        // An operator's 'mark-done' can name a signal that has passed an earlier wait. Its result stays, because steps may have read it.
        var results = saga.FindResult(name) is null ? saga.Results.Add(signal) : saga.Results;
        return saga with { Results = results, Signals = saga.Signals.Remove(signal) };
    }

    /// <summary>At its end, a saga shows the signals that would have ended a step. One may tell of a second payment.</summary>
    public static SagaState TakeAll(SagaState saga, SagaPlan? plan) => plan is null ? saga : plan.Steps.Aggregate(saga, Take);

    /// <summary>A wait for one signal has that signal's name. A wait for several has the name of its winner as its result.</summary>
    private static bool HasPassedEarlierWait(SagaState saga, SagaPlanStep step, string signal)
        => step.EarlierWaits?.Any(wait => wait == signal || saga.ResultOf(wait) == ActorsJson.Write(signal)) is true;

    /// <summary>The data of a signal's event, with where the saga was when it arrived.</summary>
    private sealed record SagaSignalled(string Status, string? Step, string Signal) : SagaDecisions.SagaChanged(Status, Step, Error: null);
}
