using Actors.Commands;
using Actors.Contracts;
using Actors.Sagas;
using Actors.Sagas.Targets;

namespace Actors.Testing.Lab;

/// <summary>An attempt of a step or of its undo. It has left the saga, and the lab decides when it arrives.</summary>
internal sealed class HeldCall(LabSaga sender, SagaCommand command, CommandCall call, Func<CancellationToken, Task<CommandReply>> send)
{
    // See SagaKeys: the step follows the prefix, the definition, the id and the start.
    private readonly string[] _path = call.RequestId!.Split('/')[4..];

    // The questions to a child or a lock have one request id but different answers, so each has its own faults.
    private readonly int _postponed = sender.Postponed.GetValueOrDefault($"{call.RequestId} {command.Name}");

    // A saga that has released a lock claims it again for an undo. The claim's id is the last part of the request id.
    private readonly bool _isFirstClaim = command.Kind == SagaCommand.LockKind && sender.IsFirstClaim(call.RequestId!);

    internal LabSaga Sender => sender;

    internal SagaCommand Command => command;

    /// <summary>The step, with its item in a loop, such as "pin[3]", or the number of its refusals, such as "pay~1".</summary>
    /// <remarks>So each request has its own faults and checks.</remarks>
    internal string Step => _path[0];

    /// <summary>The name of the step in the plan.</summary>
    internal string PlanStep => Step.Split('[', '~')[0];

    internal bool IsUndo => _path is [_, "undo", ..];

    internal bool IsToChild => SagaCommand.IsChild(command.Kind);

    internal bool IsToLock => command.Kind == SagaCommand.LockKind;

    internal bool IsToEntity => command.Kind is not (SagaCommand.HttpKind or SagaCommand.MethodKind) && !IsToChild && !IsToLock;

    internal bool IsToService => command.Kind == SagaCommand.HttpKind;

    /// <summary>The same for all attempts, in all runs.</summary>
    internal string Name => $"{(_postponed == 0 ? "" : $"repeat {_postponed} of ")}the {Verb} of '{sender.Path}{Step}'";

    /// <summary>What must be the same in all attempts, with the key. Other headers need not be: a token can be renewed.</summary>
    internal string Text => $"{Target} {RequestJson.WithoutList(command.Body)}";

    internal string? Key => command.Attempt?.IdempotencyKey;

    internal string Target => $"{command.Name} {(IsToEntity ? $"{command.Kind}/" : "")}{command.Key}";

    /// <summary>What the saga awaits. Continuations are not deferred, so they are in the grain's queue before the lab's next request.</summary>
    internal TaskCompletionSource<CommandReply> Reply { get; } = new();

    private string Verb => this switch
    {
        { IsUndo: true } => "undo",
        { IsToLock: true } => _isFirstClaim ? "claim" : "second claim",
        { IsToChild: true, Command.Name: "cancel" } => "cancellation",
        _ => "call",
    };

    internal Task<CommandReply> SendAsync(CancellationToken cancellationToken) => send(cancellationToken);

    /// <summary>Whether a child or a lock has answered that the saga must wait for a notice.</summary>
    internal bool IsPostponedBy(CommandReply reply)
    {
        if (reply is not CommandReply.Refused { Refusal: var refusal }) return false;
        if (IsToLock) return refusal.Code == ActorsErrorCode.LockHeld;
        return IsToChild && refusal.Reason is ChildSteps.Running or SagaErrorCodes.ChildStuck;
    }

    internal void Answer(CommandReply reply)
    {
        if (IsPostponedBy(reply)) sender.Postponed[$"{call.RequestId} {command.Name}"] = _postponed + 1;
        Reply.TrySetResult(reply);
    }
}
