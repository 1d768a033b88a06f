global using SagaDecision = Actors.Records.Decision<Actors.Sagas.SagaState, Actors.Sagas.MachineReply>;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Makes the decisions and refusals that all machines share, and joins decisions into one write.</summary>
internal static class SagaDecisions
{
    /// <summary>How often a saga that has ended is checked while no build tells its retention.</summary>
    private static readonly TimeSpan UnknownRetention = TimeSpan.FromDays(1);

    public static SagaDecision Keep(RecordImage<SagaState> image) => Keep(image, SagaAction.None.Instance);

    public static SagaDecision Keep(RecordImage<SagaState> image, SagaAction action)
        => Decide.Keep<SagaState, MachineReply>(new MachineReply(image, action));

    public static SagaDecision Refuse(RecordImage<SagaState> image, Refusal refusal)
        => Decide.Keep<SagaState, MachineReply>(new MachineReply(image, SagaAction.None.Instance) { Refusal = refusal });

    public static SagaDecision Write(
        RecordImage<SagaState> image, SagaState next, SagaAction action, DueChange due, string? eventType = null)
    {
        next = SagaFamily.NoteReport(SagaFamily.NoteStuckChild(image, next));

        // A sweeper must find a saga with duties at once, unless it is ready: then its driver carries them out.
        if (SagaDuties.Any(next) && !next.Phase().IsReady()) due = DueChange.In(TimeSpan.Zero);

        var reply = new MachineReply(image.After(next), action);
        return Decide.Write(next, reply, eventType is null ? [] : [EventOf(eventType, next)], due);
    }

    /// <summary>
    /// Makes one decision of two. <paramref name="second"/> was decided on the saga that <paramref name="first"/> leaves.
    /// </summary>
    public static SagaDecision Join(SagaDecision first, SagaDecision second)
    {
        var reply = first.Reply with
        {
            Action = second.Reply.Action,
            FailedLocalStep = second.Reply.FailedLocalStep ?? first.Reply.FailedLocalStep,
        };
        if (!second.Writes) return first with { Reply = reply };
        return first with
        {
            Writes = true,
            Next = second.Next,
            Reply = reply with { Image = second.Reply.Image },
            Events = first.Events.AddRange(second.Events),
            Due = second.Due.Changes ? second.Due : first.Due,
        };
    }

    /// <summary>Changes the saga that a decision writes.</summary>
    public static SagaDecision WithSaga(this SagaDecision decision, SagaState saga)
        => decision with { Next = saga, Reply = decision.Reply with { Image = decision.Reply.Image with { State = saga } } };

    public static RecordEvent EventOf(string type, SagaState saga)
        => new(type, new SagaChanged(WireNames.Of(saga.Status), saga.Step, saga.LastError ?? saga.Cause))
        {
            Metadata = saga.Metadata,

            // The events of a child stay in its chain, so that a subscription to them cannot start its parent without end.
            Chain = saga.Parent is null ? null : saga.Chain?.OfEvents(),
        };

    /// <summary>Ends the saga with a final status. Its event is named after the status, such as "saga-completed".</summary>
    public static SagaDecision End(RecordImage<SagaState> image, SagaState saga, SagaStatus status, SagaPlan? plan)
    {
        var ended = SagaHolds.Release(SagaLoops.DropLists(saga), _ => true) with
        {
            Status = status,
            Children = status == SagaStatus.Terminated ? saga.Children : null,
            AwaitedNews = null,
            HasNews = false,
            DeadlineAt = null,
            Fingerprints = null,
            KeyOwners = null,
            Recovery = null,
        };
        return Write(image, ended, SagaAction.None.Instance, DueAfterEnd(plan), $"saga-{WireNames.Of(status)}");
    }

    /// <summary>When a saga with a stored delay is due: at the end of the delay, or at its deadline if that is earlier.</summary>
    public static DueChange DueAfterDelay(SagaState saga, Moment now)
    {
        var at = saga.DeadlineAt < saga.RetryAt ? saga.DeadlineAt.Value : saga.RetryAt!.Value;
        return DueChange.In(at > now.Utc ? at - now.Utc : TimeSpan.Zero);
    }

    /// <summary>When a saga that has ended is due for deletion.</summary>
    public static DueChange DueAfterEnd(SagaPlan? plan) => plan switch
    {
        null => DueChange.In(UnknownRetention),
        { Retention: { } retention } => DueChange.In(retention),
        _ => DueChange.Never,
    };

    public static Refusal NotFound() => new(ActorsErrorCode.NotFound, "The saga does not exist. Start it first.");

    public static Refusal Conflict(SagaState saga, string rule)
    {
        var status = WireNames.Of(saga.Status);
        return new Refusal(ActorsErrorCode.SagaActionConflict, $"The saga is {status}. {rule}").With("sagaStatus", status);
    }

    public static Refusal PlanMissing(SagaState saga)
    {
        var detail = "This build does not have the steps that the saga was started with "
            + $"('{saga.Definition}' version {saga.DefinitionVersion}). Use a build that has them, or terminate the saga.";
        return new Refusal(ActorsErrorCode.SagaActionConflict, detail);
    }

    /// <summary>The data of a saga's events.</summary>
    internal record SagaChanged(string Status, string? Step, SagaError? Error);

    /// <summary>The data of the events of operators' actions.</summary>
    internal sealed record SagaActed(string Status, string? Step, SagaError? Error, string? Reason) : SagaChanged(Status, Step, Error);
}
