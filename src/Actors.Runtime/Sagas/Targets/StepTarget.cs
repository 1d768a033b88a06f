using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>What differs between the kinds of steps: how a command is executed, and how a step in doubt is undone. Has no state.</summary>
internal abstract class StepTarget
{
    /// <summary>The target of a <see cref="SagaCommand.Kind"/>. Any other kind than these is the kind of a record.</summary>
    internal static StepTarget Of(string kind) => kind switch
    {
        SagaCommand.HttpKind => HttpSteps.Instance,
        SagaCommand.MethodKind => MethodSteps.Instance,
        SagaCommand.ConditionKind => ConditionSteps.Instance,
        _ when SagaCommand.IsChild(kind) => ChildSteps.Instance,
        _ => EntitySteps.Instance,
    };

    /// <summary>Executes the command of a step or of its undo. Throws if there is no reply.</summary>
    /// <param name="request">The attempt and its command.</param>
    /// <param name="sender">Sends commands that leave the saga's grain.</param>
    /// <param name="stopping">Is cancelled when the activation ends.</param>
    internal abstract Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping);

    /// <summary>Decides what a reply says about an attempt.</summary>
    internal virtual CallOutcome OutcomeOf(CommandReply reply, StepCall call) => StepOutcomes.Of(CommandOutcome.Of(reply), call);

    /// <summary>Decides how a step of this kind is undone if it is unknown whether it was executed.</summary>
    internal virtual DoubtRemedy RemedyOf(StepCall call, SagaCommand undo) => DoubtRemedy.Undo;
}

/// <summary>An attempt with the command that the definition has made for it.</summary>
/// <param name="Call">The attempt.</param>
/// <param name="Command">Its command.</param>
/// <param name="NeedsReceipt">For an undo: whether only the step's receipt says if there is anything to undo.</param>
internal readonly record struct StepRequest(StepCall Call, SagaCommand Command, bool NeedsReceipt)
{
    /// <summary>The request id of the step whose receipt the target must look at, or null.</summary>
    internal string? Undoes => NeedsReceipt ? Call.Undone().RequestId : null;

    /// <summary>The call for a target that is no grain.</summary>
    internal CommandCall ToCall() => DurableCommand.ForStep(Command.Name, Command.Body, Call.RequestId, Undoes);
}

/// <summary>How a step in doubt is undone.</summary>
internal enum DoubtRemedy
{
    Unknown = 0,

    /// <summary>Send the undo. Its target knows whether the step was executed, or nobody can know.</summary>
    Undo = 1,

    /// <summary>Repeat the step, and send the undo only if the step has changed something.</summary>
    Repeat = 2,

    /// <summary>Repeat the step until it is decided, and then send the undo in any case.</summary>
    RepeatAndUndo = 3,

    /// <summary>
    /// Call the undo's method. If it refuses because it has no receipt of the step, continue as for <see cref="Repeat"/>.
    /// </summary>
    AskMethod = 4,
}
