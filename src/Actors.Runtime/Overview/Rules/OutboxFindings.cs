using Actors.Outboxes;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges the outboxes of applications.</summary>
internal static class OutboxFindings
{
    /// <summary>A retry would get the same refusal.</summary>
    private static readonly string[] FinalCodes =
        ["saga-id-taken", "saga-input-differs", "purged", "signal-refused", "saga-not-cancellable"];

    internal static IEnumerable<Finding> Of(OutboxDescription outbox)
    {
        var (name, failures) = (outbox.Name, outbox.Failures);
        var subject = new FindingSubject(SubjectKind.Outbox, name);
        if (!outbox.IsAnswering)
        {
            yield return new Finding(OutboxSilent, subject, $"The outbox {name} does not answer", OutboxAdvice.Silence)
            {
                Detail = $"It had {Amounts.Of(failures.Count, "failed message")}.",
                Count = Math.Max(failures.Count, 1),
                Since = outbox.ReportedAt,
            };
            yield break;
        }

        if (failures.Oldest is [var oldest, ..])
        {
            var detail = $"The oldest, to '{oldest.Target}', has failed with '{oldest.Code}'.";
            yield return new Finding(OutboxFailed, subject, $"The outbox {name} has failed messages", AdviceFor(name, oldest))
            {
                Detail = detail,
                PrivateDetail = $"{detail} {oldest.Detail}".TrimEnd(),
                Count = failures.Count,
            };
        }

        if (failures.Unreadable.Length == 0) yield break;
        var cause = $"The outbox {name} cannot read {Amounts.Of(failures.Unreadable.Length, "database")}";
        yield return new Finding(OutboxUnreadable, subject, cause, OutboxAdvice.Unreadable)
        {
            Detail = $"It cannot read {OutboxAdvice.Name(failures.Unreadable)}.",
            Count = failures.Unreadable.Length,
        };
    }

    private static string AdviceFor(string outbox, FailedMessage oldest)
    {
        if (FinalCodes.Contains(oldest.Code))
        {
            var drop = Shell.Command("actors outbox drop", outbox, $"{oldest.Id}");
            return $"See all with 'actors outbox list'. Handle the oldest by hand, then: {drop}";
        }

        var condition = oldest.Code switch
        {
            "message-too-old" => "make sure that no earlier attempt has taken effect",
            "target-purged" => "make sure that the purged target may be created again",
            _ => "fix the cause",
        };
        var retry = Shell.Command("actors outbox retry", outbox, $"{oldest.Id}");
        return $"See all with 'actors outbox list'. Give one up with 'drop', or {condition}, then: {retry}";
    }
}
