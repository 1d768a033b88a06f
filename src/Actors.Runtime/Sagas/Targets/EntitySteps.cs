using System.Collections.Immutable;
using Actors.Commands;
using Actors.Records;
using Actors.Security;

namespace Actors.Sagas.Targets;

/// <summary>Steps that send a command to an entity or another grain. It keeps a receipt, so it executes a step at most once.</summary>
internal sealed class EntitySteps(StepSender sender) : StepTarget(sender)
{
    /// <summary>Whether the undo goes to the target of its step, which has the step's receipt.</summary>
    internal static bool SharesTarget(StepCall call, SagaCommand undo)
        => call.Step.Do == undo.Kind && StepCommands.Make(call.Undone(), out var command) is null && command.Key == undo.Key;

    internal override Task<CommandReply> SendAsync(StepCall call, SagaCommand command, bool needsReceipt, CancellationToken stopping)
    {
        var request = StepSender.Describe(call, command, needsReceipt) with
        {
            ReceiptRetention = SagaCalls.ReceiptRetention,
            RetriedCodes = UnstoredRefusals(call),
            IgnoresBody = true,
            KnowsHandlerFailures = true,
        };
        return Sender.SendAsync(command with { Sender = SenderOf(call) }, request, call.Step.Timeout, stopping);
    }

    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo)
    {
        // Another build may be able to make the step's command. The repeat then makes the saga wait for it.
        if (StepCommands.Make(call.Undone(), out _) is { } failure) return failure.AwaitsBuild ? DoubtRemedy.Repeat : DoubtRemedy.Undo;
        return SharesTarget(call, undo) ? DoubtRemedy.Undo : DoubtRemedy.Repeat;
    }

    /// <summary>The saga's own events say who has started it. In a chain of sends, its commands count as a handler's do.</summary>
    private static CalledBy SenderOf(StepCall call)
    {
        var saga = new CalledBy($"{SagaKeys.Kind(call.State.Definition)}/{call.Id}");
        if (call.State.Chain is not { } chain) return saga;

        var commands = call.Blueprint.Plan.Steps
            .Where(step => IsEntity(step.Do) || IsEntity(step.Undo))
            .Sum(step => (long?)call.State.LoopOf(step.Name)?.Count ?? 1);
        return saga with { Hops = chain.Hops, Width = (int)Math.Min(chain.Width * commands, int.MaxValue), Path = chain.Path };

        static bool IsEntity(string? kind) => kind?.StartsWith(GrainTypes.Entity, StringComparison.Ordinal) is true;
    }

    private static ImmutableArray<string> UnstoredRefusals(StepCall call)
    {
        // An undo and a step after the pivot must succeed in the end. If they are refused, an operator can retry them under the same id.
        var mustSucceed = call.Attempt.Undo || call.Step is { Class: SagaStepClass.Retriable, ExpectsRefusals: false };
        if (mustSucceed || call.Step.Class == SagaStepClass.Query) return [CommandCall.AnyCode];
        return [.. call.RetriedCodes, .. RefusalKinds.EndedByBuild];
    }
}
