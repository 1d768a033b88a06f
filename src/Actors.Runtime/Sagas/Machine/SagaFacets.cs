using Actors.Attempts;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>The status and the tags by which the row of a saga is found.</summary>
internal static class SagaFacets
{
    private static readonly string[] FinalStatuses =
        [WireNames.Of(SagaStatus.Completed), WireNames.Of(SagaStatus.Compensated), WireNames.Of(SagaStatus.Terminated)];

    public static Facets Of(SagaState saga)
    {
        var tags = saga.Tags.Select(WorkRows.TagOfUser).Append(TagOfVersion(saga.DefinitionVersion));
        if (saga is { Status: SagaStatus.Stuck, Step: { } step }) tags = tags.Append(TagOfStep(step));
        return new Facets(WireNames.Of(saga.Status), [.. tags]);
    }

    /// <summary>Notes the time if a write changes the status by which the saga is listed.</summary>
    public static SagaDecision NoteStatus(SagaState? before, SagaDecision decision, Moment now)
    {
        if (before is null || decision.Next is not { } next) return decision;
        if (next.IsFinal()) return next.StatusSince is null ? decision : decision.WithSaga(next with { StatusSince = null });

        return before.Status == next.Status ? decision : decision.WithSaga(next with { StatusSince = now.Latest });
    }

    /// <summary>The tag of sagas that are stuck at a step. A running saga has none, so that its writes need no index write.</summary>
    public static string TagOfStep(string step) => $"step:{step}";

    public static string TagOfVersion(int version) => $"version:{version}";

    /// <summary>Whether a stored status is that of a saga that has ended.</summary>
    public static bool IsFinal(string status) => FinalStatuses.Contains(status);
}
