using System.Collections.Immutable;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Steps that start a child saga, and ask it again until it has ended. The child's row is the step's receipt.</summary>
internal sealed class ChildSteps : StepTarget
{
    /// <summary>The code of a child that has not ended, and is not stuck. Users never see it.</summary>
    internal const string Running = "child-running";

    /// <summary>These tags say who has started a saga, or what it has done, so they do not apply to its children.</summary>
    private static readonly string[] OwnTags = [SagaFamily.TagPrefix, "send:", "event:", "schedule:", "actors:"];

    internal static ChildSteps Instance { get; } = new();

    /// <summary>Adds the child of a call to its parent's row, before the call is sent.</summary>
    internal static SagaState Link(SagaState saga, StepCall call, SagaCommand command)
    {
        var children = saga.Children ?? ImmutableSortedDictionary.Create<string, ChildLink>(StringComparer.Ordinal);
        var child = new ChildLink(command.Kind, command.Key, ParentOf(call));
        return saga with { Children = children.SetItem(call.Name, child), HasChildren = true };
    }

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
    {
        var (call, command, _) = request;
        var parent = ParentOf(call);
        if (RefuseSize(parent) is { } refusal) return Task.FromResult<CommandReply>(new CommandReply.Refused(refusal));

        var isCancelled = !call.IsForward && !call.Attempt.Undo;
        var asked = new ChildRequest(parent, isCancelled ? SagaVerb.Cancel : null)
        {
            Start = isCancelled ? null : new StartSaga { Input = command.Body, Tags = TagsOf(call) },
            Lost = LostTimeOf(call),
            ReadsTypes = call.Blueprint is not JsonBlueprint,
        };
        var sent = command with
        {
            Name = isCancelled ? "cancel" : command.Name,
            Sender = EntitySteps.SenderOf(call),
            Send = (grains, token) => grains.GetRecordGrain<IRelatedSagaGrain>(command.Kind, command.Key).AskChildAsync(asked, token),
        };
        return sender.SendStepAsync(call, sent, DurableCommand.ForStep(sent.Name, sent.Body, call.RequestId, undoes: null), stopping);
    }

    internal override CallOutcome OutcomeOf(CommandReply reply, StepCall call)
    {
        if (reply is not CommandReply.Refused { Refusal: { Code: ActorsErrorCode.OutcomeUnknown, Reason: { } code } open })
        {
            return base.OutcomeOf(reply, call);
        }

        if (code is not (Running or SagaErrorCodes.ChildStuck)) return StepFailures.Create(FailureKind.NeedsOperator, code, open.Detail);
        return StepFailures.Create(FailureKind.InProgress, code, open.Detail) with { Notifier = SagaWaitReason.Child };
    }

    /// <summary>A new request id after a refusal or an operator's retry must find the same child, so neither is part of this.</summary>
    private static ParentLink ParentOf(StepCall call)
    {
        var saga = call.State;
        var request = RequestFingerprints.Hash($"{saga.Definition}/{call.Id}/{saga.Start}/{call.Name}", bytes: 18);
        var width = (long)(saga.Parent?.Width ?? 1) * CountChildren(call);
        return new ParentLink(
            new SagaParent(saga.Definition, call.Id, call.Step.Name, call.Attempt.Item),
            request,
            Depth: (saga.Parent?.Depth ?? 0) + 1,
            Width: (int)Math.Min(width, int.MaxValue))
        {
            StartedAt = saga.StartedAt,
        };
    }

    /// <summary>Up to the call's step, so that it is the same in all its attempts.</summary>
    private static int CountChildren(StepCall call)
    {
        var plan = call.Blueprint.Plan;
        var steps = plan.Steps.Take(call.Attempt.Step + 1)
            .Where(step => SagaCommand.IsChild(step.Do) || SagaCommand.IsChild(step.Undo))
            .Where(step => !SagaPath.IsSkipped(call.State, plan, step));
        return steps.Sum(step => call.State.LoopOf(step.Name)?.Count ?? 1);
    }

    private static Refusal? RefuseSize(ParentLink parent)
    {
        if (parent.Depth > CompositionRules.DepthMax)
        {
            var deep = $"A saga can have at most {CompositionRules.DepthMax} ancestors. Use a loop or a schedule for work that repeats.";
            return new Refusal(ActorsErrorCode.CommandRefused, deep) { Reason = SagaErrorCodes.TooDeep };
        }

        if (parent.Width <= CompositionRules.WidthMax) return null;
        var wide = $"The numbers of children of this saga and its ancestors multiply to {parent.Width}. "
            + $"Use at most {CompositionRules.WidthMax}.";
        return new Refusal(ActorsErrorCode.CommandRefused, wide) { Reason = SagaErrorCodes.TooManyChildren };
    }

    /// <summary>A child has its parent's tags, so that a purge by a customer's tag finds it also after the parent's retention.</summary>
    private static ImmutableArray<string> TagsOf(StepCall call) =>
    [
        .. call.State.Tags.Where(tag => !OwnTags.Any(prefix => tag.StartsWith(prefix, StringComparison.Ordinal))),
        SagaFamily.ChildTagOf(call.State.Definition, call.Id),
    ];

    private static LostTime? LostTimeOf(StepCall call)
    {
        if (call.State.Recovery is not { } recovery || !call.Attempt.InDoubt) return null;
        var since = recovery.FirstChanceOf(call.Blueprint.Plan, call.Attempt.Step, call.State.RefusalsOf(call.Step.Name).Count);
        return since is null ? null : new LostTime(recovery.Epoch, since.Value);
    }
}
