using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Steps that call a method of the application. A method has no receipts, so it runs at least once.</summary>
internal sealed class MethodSteps : StepTarget
{
    internal static MethodSteps Instance { get; } = new();

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
        => sender.SendAsync(request.Command, request.ToCall(), request.Call.Step.Timeout, stopping);
}
