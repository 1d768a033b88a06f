using Actors.Attempts;
using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Steps that call a method of a service or of a grain. The saga keeps no receipts for it, so it runs at least once.</summary>
internal sealed class MethodSteps : StepTarget
{
    internal static MethodSteps Instance { get; } = new();

    /// <summary>
    /// Returns what the method of a command has thrown. Null for another kind of command, and for the step's own timeout.
    /// </summary>
    internal static Exception? FindThrown(SagaCommand command, Exception caught) => caught switch
    {
        _ when command.Kind != SagaCommand.MethodKind => null,
        StepMethodException or TimeoutException => caught.InnerException,
        _ => caught,
    };

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
    {
        var command = request.Command with { Invocation = InvocationOf(request.Call, request.Command) };
        return sender.SendStepAsync(request.Call, command, request.ToCall(), stopping);
    }

    /// <summary>
    /// Asks the undo's method if it can know whether the step was executed: if it is the step's own grain or service. Otherwise the step
    /// is repeated.
    /// </summary>
    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo)
    {
        var step = call.Undone();
        if (step.Callee != call.Callee) return DoubtRemedy.Repeat;
        if (!step.CallsGrain && !call.CallsGrain) return DoubtRemedy.AskMethod;

        var isSameGrain = StepCommands.Make(step, out var command) is null && command.Key == undo.Key;
        return isSameGrain ? DoubtRemedy.AskMethod : DoubtRemedy.Repeat;
    }

    private static StepInvocation InvocationOf(StepCall call, SagaCommand command)
    {
        // An undo names its step only if that was a method too. Otherwise it would find no receipt, and conclude that there is nothing to
        // undo.
        var undoesMethod = call.Attempt.Undo && call.Step.Do == SagaCommand.MethodKind;
        return new StepInvocation
        {
            IdempotencyKey = IdempotencyKeys.Of(call, command),
            IsInDoubt = call.Attempt.Undo ? call.UndoneRequest is RequestState.InDoubt : call.Attempt.InDoubt,
            Undoes = undoesMethod ? IdempotencyKeys.OfUndone(call) : null,
            IsRefusalFinal = call.NeedsLastingRefusal,
        };
    }
}
