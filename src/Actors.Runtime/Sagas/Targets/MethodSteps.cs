using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Steps that call a method of the application. A method has no receipts, so it runs at least once.</summary>
internal sealed class MethodSteps(StepSender sender) : StepTarget(sender)
{
    internal override Task<CommandReply> SendAsync(StepCall call, SagaCommand command, bool needsReceipt, CancellationToken stopping)
        => Sender.SendAsync(command, StepSender.Describe(call, command, needsReceipt), call.Step.Timeout, stopping);

    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo) => DoubtRemedy.Undo;
}
