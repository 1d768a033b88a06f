using Actors.Commands;
using Actors.Sagas;

namespace Actors.Testing.Lab;

/// <summary>An attempt of a step or of its undo. It has left the saga, and the lab decides when it arrives.</summary>
internal sealed class HeldCall(SagaCommand command, CommandCall call, Func<CancellationToken, Task<CommandReply>> send)
{
    // See SagaKeys: the step follows the prefix, the definition, the id and the start.
    private readonly string[] _path = call.RequestId!.Split('/')[4..];

    internal SagaCommand Command => command;

    /// <summary>The step, with its item in a loop, such as "pin[3]", or the number of its refusals, such as "pay~1".</summary>
    /// <remarks>So each request has its own faults and checks.</remarks>
    internal string Step => _path[0];

    /// <summary>The name of the step in the plan.</summary>
    internal string PlanStep => Step.Split('[', '~')[0];

    internal bool IsUndo => _path.Length > 1;

    internal bool IsToEntity => command.Kind is not (SagaCommand.HttpKind or SagaCommand.MethodKind);

    internal bool IsToService => command.Kind == SagaCommand.HttpKind;

    /// <summary>The same for all attempts, in all runs.</summary>
    internal string Name => $"the {(IsUndo ? "undo" : "call")} of '{Step}'";

    /// <summary>What must be the same in all attempts, with the key. Other headers need not be: a token can be renewed.</summary>
    internal string Text => $"{Target} {command.Body}";

    internal string? Key => command.Attempt?.IdempotencyKey;

    internal string Target => $"{command.Name} {(IsToEntity ? $"{command.Kind}/" : "")}{command.Key}";

    /// <summary>What the saga awaits. Continuations are not deferred, so they are in the grain's queue before the lab's next request.</summary>
    internal TaskCompletionSource<CommandReply> Reply { get; } = new();

    internal Task<CommandReply> SendAsync(CancellationToken cancellationToken) => send(cancellationToken);
}
