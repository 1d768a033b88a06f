using Actors.Sagas;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges sagas that are stuck, stranded, paused or retrying.</summary>
internal static class SagaFindings
{
    /// <summary>An outage is retried for hours before a saga is stuck, and a saga can wait for a build without an end.</summary>
    private static readonly TimeSpan RecoveryMax = TimeSpan.FromMinutes(10);

    internal static IEnumerable<Finding> Of(OverviewReading reading)
    {
        var overview = reading.Overview;
        foreach (var sagas in overview.SagaProblems.Where(sagas => !sagas.IsJob)) yield return Of(sagas, overview.At);
        foreach (var sagas in overview.StrandedSagas.Where(sagas => !sagas.IsJob)) yield return Of(sagas);
        foreach (var sagas in reading.PausedSagas) yield return Of(sagas);

        // A saga keeps its tag until it is deleted, so this is only a warning.
        if (overview.SagasWithGuessedRefusal == 0) yield break;
        yield return new Finding(
            RefusalsGuessed,
            new FindingSubject(SubjectKind.Saga) { Filter = new FindingFilter(Tag: SagaRules.GuessedTag) },
            "Sagas took a response for a refusal because of its wording",
            $"Check their calls at the service: actors saga list --tag {SagaRules.GuessedTag}")
        {
            Detail = "An earlier release ran them. Their calls may have been executed.",
            Count = overview.SagasWithGuessedRefusal,
            HasMore = overview.SagasWithGuessedRefusal >= SagaRules.GuessesCountedMax,
        };
    }

    internal static Finding Of(SagaProblem sagas, DateTimeOffset now)
    {
        var filter = new FindingFilter(WireNames.Of(sagas.Status), sagas.Step, sagas.Error.Code);
        var subject = new FindingSubject(SubjectKind.Saga, sagas.Definition, sagas.Id) { Filter = filter };
        var verb = sagas switch
        {
            { Status: SagaStatus.Stuck, Direction: SagaDirection.Backward } => "is stuck undoing",
            { Status: SagaStatus.Stuck } => "is stuck at",
            { Status: SagaStatus.Waiting } => "waits at",
            { Status: SagaStatus.Compensating } => "retries to undo",
            _ => "retries",
        };
        var cause = $"{sagas.Definition} {verb} {sagas.Step}";
        if (sagas.Status == SagaStatus.Stuck) return WithError(new Finding(SagasStuck, subject, cause, AdviceFor(sagas)), sagas);

        var code = IsDelayedLong(sagas, now) ? SagasDelayedLong : SagasDelayed;
        return WithError(new Finding(code, subject, cause, AdviceToWait(sagas.Count, Show(sagas.Definition, sagas.Id))), sagas);
    }

    internal static bool IsDelayedLong(SagaProblem group, DateTimeOffset now) => now - group.Since > RecoveryMax;

    internal static string AdviceToWait(long count, string show) => count == 1
        ? $"It continues by itself when the cause is gone. See it: {show}"
        : $"They continue by themselves when the cause is gone. See one: {show}";

    /// <summary>Adds what a group of sagas or jobs says about itself.</summary>
    internal static Finding WithError(Finding finding, SagaProblem group) => finding with
    {
        Detail = group.Error.Code,
        PrivateDetail = group.Error.Detail,
        Count = group.Count,
        HasMore = group.HasMore,
        Since = group.Since,
    };

    private static string Show(string definition, string id) => Shell.Command("actors saga get", definition, id);

    private static Finding Of(StrandedSagas sagas) => new(
        SagasStranded,
        new FindingSubject(SubjectKind.Saga, sagas.Definition, sagas.Id) { Filter = new FindingFilter() },
        $"No silo has the steps of {sagas.Definition} version {sagas.Version}",
        $"{sagas.Remedy} See one: {Show(sagas.Definition, sagas.Id)}")
    {
        Count = sagas.Count,
        HasMore = sagas.HasMore,
    };

    private static Finding Of(PausedSagas sagas)
    {
        var filter = new FindingFilter(WireNames.Of(SagaStatus.Paused));
        var subject = new FindingSubject(SubjectKind.Saga, sagas.Definition, sagas.Id) { Filter = filter };
        if (sagas.Count == 1)
        {
            var resume = Shell.Command("actors saga resume", sagas.Definition, sagas.Id);
            return new Finding(SagasPaused, subject, $"A saga of {sagas.Definition} is paused", $"To continue: {resume}");
        }

        var list = $"actors saga list --definition {Shell.Word(sagas.Definition)} --status paused";
        var advice = $"Continue each with 'actors saga resume'. See them: {list}";
        return new Finding(SagasPaused, subject, $"Sagas of {sagas.Definition} are paused", advice) { Count = sagas.Count };
    }

    private static string AdviceFor(SagaProblem sagas)
    {
        var step = Shell.Word(sagas.Step ?? "");
        var filter = $"--definition {Shell.Word(sagas.Definition)} --step {step} --code {Shell.Word(sagas.Error.Code)}";
        var isOne = sagas is { Count: 1, HasMore: false };
        var show = isOne ? Show(sagas.Definition, sagas.Id) : $"actors saga list {filter}";
        var retry = isOne ? Shell.Command("actors saga retry", sagas.Definition, sagas.Id) : $"actors saga retry-all {filter}";
        return sagas.Error.Code switch
        {
            SagaErrorCodes.DoubtExpired when sagas.Direction == SagaDirection.Backward
                => "Look up each call at its target. Use mark-done when the step is undone, if necessary by hand. "
                    + $"If the call was not executed, retry with --not-executed {step}. See: {show}",
            SagaErrorCodes.DoubtExpired when !isOne
                => "Look up each call at its target, and use mark-done for those that were executed. "
                    + $"For all others: {retry} --not-executed {step}",
            SagaErrorCodes.DoubtExpired
                => $"Look up each call at its target, then use mark-done, or retry with --not-executed {step}. See: {show}",
            SagaErrorCodes.Restored => $"Check at the targets what was done and undone, then use retry or compensate. See: {show}",
            SagaErrorCodes.RequestChanged => $"Restore the earlier address, key and body of the request, then: {retry}",
            SagaErrorCodes.ChildTerminated => $"Finish the work of the child yourself, then use mark-done. See: {show}",
            _ => $"Fix the cause, then: {retry}",
        };
    }
}
