using System.Collections.Immutable;
using Actors.Commands;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Steps that send a request to a service. docs/saga-services.md has the contract.</summary>
internal sealed class HttpSteps : StepTarget
{
    /// <summary>
    /// How much longer the saga waits than the HTTP call. The call should end by its own timeout, because only it knows whether the request
    /// has reached the network.
    /// </summary>
    private static readonly TimeSpan TimeoutMargin = TimeSpan.FromSeconds(1);

    internal static HttpSteps Instance { get; } = new();

    internal override async Task<CommandReply> SendAsync(StepRequest request, StepSender sender, CancellationToken stopping)
    {
        var call = request.Call;
        var sent = request.ToCall();
        var timeout = sender.IsDebugged() ? Timeout.InfiniteTimeSpan : call.Step.Timeout;
        var command = request.Command with { Headers = HeadersOf(request), Attempt = AttemptOf(call, request.Command, timeout) };
        if (sender.Limits is not { } limits) return await sender.SendAsync(call, command, sent, call.Step.Timeout, stopping);

        var calls = command.Http!.ConcurrencyMax ?? command.ConcurrencyMax ?? limits.RequestsMax;
        var limit = new CallLimit(command.Attempt.Destination, calls);
        var reply = await sender.SendWithinAsync(limit, call, command, sent, call.Step.Timeout + TimeoutMargin, stopping);
        if (reply is not null) return reply;

        var detail = $"Too many requests of this step to {HostOf(command)} are in progress. "
            + "If the service can take more, raise the step's limit or Actors:Sagas:ConcurrencyMax.";
        return StepSender.HeldBack(detail);
    }

    internal override DoubtRemedy RemedyOf(StepCall call, SagaCommand undo)
    {
        // A method or a grain has no receipt of a request.
        if (undo.Kind != SagaCommand.HttpKind) return DoubtRemedy.Repeat;
        if (StepCommands.Make(call.Undone(), out var command) is not null) return DoubtRemedy.Undo;

        // A status such as 404 says that there is nothing to undo yet. It does not stop a step that is still in progress.
        if (undo.Http!.DoneStatuses.Any(status => status >= 400)) return DoubtRemedy.RepeatAndUndo;

        // Another host may lack the step's receipt, and would undo what was never done.
        return HostOf(command) == HostOf(undo) ? DoubtRemedy.Undo : DoubtRemedy.Repeat;
    }

    internal static string HostOf(SagaCommand command) => new Uri(command.Key).Authority;

    /// <summary>Adds the headers that say what the request belongs to.</summary>
    private static ImmutableDictionary<string, string> HeadersOf(StepRequest request)
    {
        var (call, command, needsReceipt) = request;
        var headers = IdempotencyKeys.Remove(command)
            .SetItem("Actors-Saga", $"{Uri.EscapeDataString(call.State.Definition)}/{Uri.EscapeDataString(call.Id)}")
            .SetItem("Actors-Step", call.Step.Name);
        if (call.Attempt.Item is { } item) headers = headers.SetItem("Actors-Item", $"{item}");
        if (call.Attempt.Undo) headers = headers.SetItem("Actors-Undoes", IdempotencyKeys.OfUndone(call));
        if (needsReceipt) headers = headers.SetItem("Actors-In-Doubt", "true");
        return call.NeedsLastingRefusal ? headers.SetItem("Actors-Pivot", "true") : headers;
    }

    private static HttpAttempt AttemptOf(StepCall call, SagaCommand command, TimeSpan timeout)
    {
        var (state, attempt, step) = (call.State, call.Attempt, call.Step);
        var use = call is { IsForward: true, Blueprint: JsonBlueprint json } ? json.UseOf(step.Name) : ResultUse.Stored;
        var latest = state.History.LastOrDefault(entry => entry.Op is "do" or "undo" or "retry");
        return new HttpAttempt
        {
            IdempotencyKey = IdempotencyKeys.Of(call, command),
            Destination = $"{call.Destination}/{HostOf(command)}",
            Timeout = timeout,
            InDoubt = attempt.InDoubt && step.Class != SagaStepClass.Query,
            HasStableKey = state.CallerNonce is not null || IdempotencyKeys.OwnKeyOf(call, command) is not null,
            CanBeUndone = !attempt.Undo && step.Undo is not null,
            ListedCodes = attempt.Undo ? step.UndoRetry.RetriedCodes : [.. step.Retry.RetriedCodes, .. step.ContinueOn ?? []],
            IsRetry = attempt.Number > 1,
            IsForced = attempt.Number == 1 && latest?.Op == "retry",
            InProgressFor = call.Now - (state.InProgressSince?.GetValueOrDefault(step.Name, call.Now) ?? call.Now),
            IsFromJson = call.Blueprint is JsonBlueprint,
            ResultUse = attempt.Undo ? ResultUse.Discarded : use,
            Values = state.Values(),
        };
    }
}
