using Actors.Commands;

namespace Actors.Sagas.Targets;

/// <summary>Steps that decide a condition. The definition has put the decision into the command, so nothing is sent.</summary>
internal sealed class ConditionSteps : StepTarget
{
    internal static ConditionSteps Instance { get; } = new();

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
        => Task.FromResult<CommandReply>(new CommandReply.Done(request.Command.Body, Version: 0, Replayed: false));
}
