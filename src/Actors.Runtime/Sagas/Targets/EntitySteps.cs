using System.Collections.Immutable;
using Actors.Commands;
using Actors.Records;
using Actors.Security;

namespace Actors.Sagas.Targets;

/// <summary>Steps that send a command to an entity or another grain. It keeps a receipt, so it executes a step at most once.</summary>
internal sealed class EntitySteps : StepTarget
{
    internal static EntitySteps Instance { get; } = new();

    /// <summary>Whether the undo goes to the target of its step, which has the step's receipt.</summary>
    internal static bool SharesTarget(StepCall call, SagaCommand undo)
    {
        if (call.Step.Do != undo.Kind) return false;
        return StepCommands.Make(call.Undone(), out var command) is null && command.Key == undo.Key;
    }

    internal override Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
    {
        var (call, command, _) = request;
        var sent = DurableCommand.ForEntityStep(command.Name, command.Body, call.RequestId, request.Undoes, UnstoredRefusals(call));
        return sender.SendStepAsync(call, command with { Sender = SenderOf(call) }, sent, stopping);
    }

    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo)
    {
        var failure = StepCommands.Make(call.Undone(), out _);

        // Another build may be able to make the step's command. The repeat then makes the saga wait for it.
        if (failure?.Kind == FailureKind.NeedsBuild) return DoubtRemedy.Repeat;
        if (failure is not null) return DoubtRemedy.Undo;
        return SharesTarget(call, undo) ? DoubtRemedy.Undo : DoubtRemedy.Repeat;
    }

    /// <summary>
    /// Returns the caller that a target sees: the saga itself, with the chain that has started it. Who has started the saga is in the
    /// saga's own events.
    /// </summary>
    internal static CalledBy SenderOf(StepCall call)
    {
        var saga = new CalledBy($"{SagaKeys.Kind(call.State.Definition)}/{call.Id}");
        if (call.State.Chain is not { } chain) return saga;

        // Each command that the saga can send to an entity or a child can continue the chain, and so widens it.
        var commands = call.Blueprint.Plan.Steps
            .Where(step => Continues(step.Do) || Continues(step.Undo))
            .Sum(step => (long?)call.State.LoopOf(step.Name)?.Count ?? 1);
        return saga with { Chain = chain.Widen(int.CreateSaturating(commands)) };

        static bool Continues(string? kind)
            => SagaCommand.IsChild(kind) || kind?.StartsWith(GrainTypes.Entity, StringComparison.Ordinal) is true;
    }

    private static ImmutableArray<string> UnstoredRefusals(StepCall call)
    {
        // An undo and a step after the pivot must succeed in the end. If they are refused, an operator can retry them under the same id.
        var mustSucceed = call.Attempt.Undo || call.Step is { Class: SagaStepClass.Retriable, ExpectsRefusals: false };
        if (mustSucceed || call.Step.Class == SagaStepClass.Query) return [CommandCall.AnyCode];
        return [.. call.RetriedCodes, .. RefusalKinds.EndedByBuild];
    }
}
