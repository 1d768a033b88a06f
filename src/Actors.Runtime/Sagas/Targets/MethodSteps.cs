using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Steps that call a method of a service or of a grain. The saga keeps no receipts for it, so it runs at least once.</summary>
internal sealed class MethodSteps : StepTarget
{
    internal static MethodSteps Instance { get; } = new();

    /// <summary>Returns what the method of a command has thrown. Null for another kind of command, and for the step's own timeout.</summary>
    internal static Exception? FindThrown(SagaCommand command, Exception caught) => caught switch
    {
        _ when command.Kind != SagaCommand.MethodKind => null,
        StepMethodException => caught.InnerException,
        TimeoutException => null,
        _ => caught,
    };

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
    {
        var command = request.Command with { Invocation = InvocationOf(request.Call, request.Command) };
        return sender.SendStepAsync(request.Call, command, request.ToCall(), stopping);
    }

    /// <summary>Only the step's own grain knows whether it has executed the step. Two services can share their receipts.</summary>
    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo)
    {
        var step = call.Undone();
        if (!step.CallsGrain && !call.CallsGrain) return DoubtRemedy.AskMethod;
        if (step.Callee != call.Callee) return DoubtRemedy.Repeat;

        var isSameGrain = StepCommands.Make(step, out var command) is null && command.Key == undo.Key;
        return isSameGrain ? DoubtRemedy.AskMethod : DoubtRemedy.Repeat;
    }

    private static StepInvocation InvocationOf(StepCall call, SagaCommand command)
    {
        // A step of another kind leaves no receipt with the method, which would take that as proof that there is nothing to undo.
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
