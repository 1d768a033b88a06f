using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>What differs between the kinds of targets: how a command is sent, and how a step in doubt is undone.</summary>
internal abstract class StepTarget(StepSender sender)
{
    protected StepSender Sender => sender;

    /// <summary>Sends the command of a step or of its undo. Throws if there is no reply.</summary>
    /// <param name="call">The attempt.</param>
    /// <param name="command">Its command.</param>
    /// <param name="needsReceipt">For an undo: whether only the step's receipt says if there is anything to undo.</param>
    /// <param name="stopping">Is cancelled when the activation ends.</param>
    internal abstract Task<CommandReply> SendAsync(StepCall call, SagaCommand command, bool needsReceipt, CancellationToken stopping);

    /// <summary>Decides how a step of this kind is undone if it is unknown whether it was executed.</summary>
    internal abstract DoubtRemedy RemedyOf(StepCall call, SagaCommand undo);
}

/// <summary>How a step in doubt is undone.</summary>
internal enum DoubtRemedy
{
    Unknown = 0,

    /// <summary>Send the undo. Its target knows whether the step was executed, or nobody can know.</summary>
    Undo = 1,

    /// <summary>Repeat the step, and send the undo only if the step has changed something.</summary>
    Repeat = 2,

    /// <summary>Send the undo to its other host. If that has no receipt of the step, continue as for <see cref="Repeat"/>.</summary>
    AskOtherHost = 3,

    /// <summary>Repeat the step until it is decided, and then send the undo in any case.</summary>
    RepeatAndUndo = 4,
}
