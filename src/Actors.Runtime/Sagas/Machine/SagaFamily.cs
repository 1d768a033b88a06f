using Actors.Records;

namespace Actors.Sagas;

/// <summary>The step that has started a child, and what the child has told it.</summary>
/// <param name="Saga">The parent and its step.</param>
/// <param name="Request">Tells that step's request from all others. Callers must never see it: the child's request ids follow.</param>
/// <param name="Depth">The number of the child's ancestors.</param>
/// <param name="Width">The numbers of children of its ancestors, multiplied.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.ParentLink")]
internal sealed record ParentLink(
    [property: Id(0)] SagaParent Saga, [property: Id(1)] string Request, [property: Id(2)] int Depth, [property: Id(3)] int Width)
{
    /// <summary>When the parent was started. With a key secret, a later saga with its id and input has the same requests.</summary>
    [Id(7)]
    public DateTimeOffset StartedAt { get; init; }

    /// <summary>What the parent would learn if it asked now.</summary>
    [Id(4)]
    public ChildReport Report { get; init; }

    /// <summary>How often the report has changed.</summary>
    [Id(5)]
    public int Changes { get; init; }

    /// <summary>Of how many changes the parent was notified.</summary>
    [Id(6)]
    public int Notified { get; init; }
}

/// <summary>What matters to a parent about its child.</summary>
internal enum ChildReport
{
    Running = 0,

    /// <summary>The child is stuck, or waits for one that is.</summary>
    Stuck = 1,
    Ended = 2,
}

/// <summary>A child that may have been started, and whose end the parent has not stored.</summary>
/// <param name="Kind">The kind of the child's record.</param>
/// <param name="Id">The child's id.</param>
/// <param name="Parent">What the child knows its parent by.</param>
internal sealed record ChildLink(string Kind, string Id, ParentLink Parent);

/// <summary>How parents and children find each other.</summary>
internal static class SagaFamily
{
    internal const string TagPrefix = "parent:";

    /// <summary>The tag of all children of a saga. It is a hash, because an id can be longer than a tag.</summary>
    internal static string ChildTagOf(string definition, string id)
        => $"{TagPrefix}{RequestIdentity.HashOf($"{definition}/{id}", body: null):N}";

    internal static ChildReport ReportOf(SagaState child)
    {
        if (child.IsFinal()) return ChildReport.Ended;
        var waitsForStuckChild = child is { Children: not null, LastError.Code: SagaErrorCodes.ChildStuck };
        return waitsForStuckChild || child.Phase() == SagaPhase.Stuck ? ChildReport.Stuck : ChildReport.Running;
    }

    /// <summary>Gives a saga a new version if it begins or ceases to show a stuck child, so that its observers are told.</summary>
    internal static SagaState NoteStuckChild(RecordImage<SagaState> before, SagaState next)
        => StuckChildOf(before.State) == StuckChildOf(next) ? next : next with { Version = before.VersionAfter() };

    /// <summary>Counts a change of the report, in the write that causes it. From then on the child owes its parent a notice.</summary>
    internal static SagaState NoteReport(SagaState saga)
    {
        if (saga.Parent is not { } parent) return saga;
        var report = ReportOf(saga);
        return report == parent.Report ? saga : saga with { Parent = parent with { Report = report, Changes = parent.Changes + 1 } };
    }

    private static SagaError? StuckChildOf(SagaState? saga) => saga?.LastError is { Code: SagaErrorCodes.ChildStuck } error ? error : null;
}
