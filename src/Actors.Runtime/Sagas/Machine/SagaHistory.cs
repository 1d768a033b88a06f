using Actors.Records;

namespace Actors.Sagas;

/// <summary>Writes the history of a saga.</summary>
internal static class SagaHistory
{
    // With SagaState.DataBytesMax, these keep the record well below its limit. So there is always room to be stuck, and to be cancelled.
    internal const int EntriesMax = 200;
    private const int DetailsLengthMax = 20_000;

    /// <summary>Returns the saga with one more entry. A full history drops its oldest entry after the start.</summary>
    public static SagaState AddHistory(
        this SagaState saga,
        Moment now,
        string op,
        string outcome,
        string? step = null,
        int attempt = 0,
        string? code = null,
        string? detail = null,
        string? by = null,
        int? item = null)
    {
        var history = saga.History.Add(new SagaHistoryEntry
        {
            At = now.Utc,
            Op = op,
            Outcome = outcome,
            Step = step,
            Attempt = attempt,
            Code = code,
            Detail = detail,
            By = by,
            Item = item,
        });
        while (history.Length > EntriesMax || history.Sum(entry => entry.Detail?.Length) > DetailsLengthMax)
        {
            history = history.RemoveAt(history[0].Op == "start" ? 1 : 0);
        }

        return saga with { History = history };
    }

    public static SagaState AddFailure(this SagaState saga, Moment now, SagaPlanStep step, FailedAttempt failed, string outcome)
    {
        var (attempt, failure) = failed;
        var op = attempt.Undo ? "undo" : "do";
        return saga.AddHistory(now, op, outcome, step.Name, attempt.Number, failure.Code, failure.Detail, item: attempt.Item);
    }
}
