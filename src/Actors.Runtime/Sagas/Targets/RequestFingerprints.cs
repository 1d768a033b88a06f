using System.Buffers.Text;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Actors.Storage;

namespace Actors.Sagas.Targets;

/// <summary>
/// Keeps a hash of each request in the saga's row, from before it is sent until its outcome is known. So a repeat is the same request, or
/// it is not sent. The README has the safety argument.
/// </summary>
internal static class RequestFingerprints
{
    private static readonly ImmutableSortedDictionary<string, string> None =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// Adds the command to a call. It is made only once, so that the command that is sent is the one whose fingerprint is stored.
    /// </summary>
    internal static StepCall WithCommand(StepCall call)
        => NeedsOne(call) && StepCommands.Make(call, out var command) is null ? call with { Command = command } : call;

    /// <summary>
    /// Whether the saga must store the call's fingerprint before it sends the call. The fingerprint of a request in doubt is never
    /// replaced.
    /// </summary>
    internal static bool IsOutdated(StepCall call)
    {
        if (call.Command is not { } command) return false;
        return Find(call) is not { } stored || (!call.Attempt.InDoubt && stored != Of(call, command));
    }

    /// <summary>
    /// Whether the command differs from the one that may have been sent. False if the saga has no fingerprint, as in rows of earlier
    /// releases.
    /// </summary>
    internal static bool HasChanged(StepCall call, SagaCommand command)
    {
        // The method of a service has no fingerprint. If the saga has one, an earlier build has called a grain, and the two cannot be
        // compared.
        if (call.Kind == SagaCommand.MethodKind && !call.CallsGrain) return false;
        return Find(call) is { } stored && stored != Of(call, command);
    }

    internal static string? Find(StepCall call) => call.State.Fingerprints?.GetValueOrDefault(call.Name);

    /// <summary>
    /// Adds the fingerprint of a call that has its command. It also links a child, and makes the request the owner of its idempotency key.
    /// </summary>
    internal static SagaState Add(SagaState saga, StepCall call)
    {
        if (call.Command is not { } command) return saga;
        var added = (saga.Fingerprints ?? None).SetItem(call.Name, Of(call, command));
        if (SagaCommand.IsChild(command.Kind)) saga = ChildSteps.Link(saga, call, command);
        return SharedKeys.Claim(saga, call, command) with { Fingerprints = added };
    }

    /// <summary>Writes the fingerprints of calls that are about to be sent.</summary>
    internal static SagaDecision Store(DecisionContext context, List<StepCall> calls)
    {
        // After a new version, the calls are not sent, and their fingerprints could replace those of the next round.
        if (context.Saga is not { } saga || saga.Version != calls[0].State.Version) return SagaDecisions.Keep(context.Image);
        return SagaDecisions.Write(context.Image, calls.Aggregate(saga, Add), SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>
    /// Drops the fingerprints that the saga no longer needs, and adds those of its next round. Doing that in the write that opens the round
    /// saves a separate write.
    /// </summary>
    internal static SagaState Update(string id, SagaBlueprint blueprint, SagaState? before, SagaState after)
    {
        if (after.IsFinal() || MayBeInFlight(before, after)) return after;

        var calls = OpenCallsOf(id, blueprint, after).ToList();
        var inDoubt = calls.Where(call => call.Attempt.InDoubt).Select(call => call.Name).ToHashSet();
        var kept = (after.Fingerprints ?? None).Where(one => inDoubt.Contains(one.Key) || IsOfUndoneStep(after, one.Key)).ToList();
        var saga = KeepLinks(after with { Fingerprints = kept.Count == 0 ? null : None.AddRange(kept) });
        if (!saga.Phase().HasDriver()) return saga;

        var missing = calls.Where(call => saga.Fingerprints?.ContainsKey(call.Name) is not true).ToList();
        return missing.Select(WithCommand).Aggregate(saga, Add);
    }

    /// <summary>Returns the first bytes of a hash as text.</summary>
    internal static string Hash(string text, int bytes)
        => Base64Url.EncodeToString(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, bytes));

    /// <summary>
    /// Drops the links of the children whose requests have no fingerprint any more. Such a child has ended, or was never started.
    /// </summary>
    private static SagaState KeepLinks(SagaState saga)
    {
        if (saga.Children is not { } children) return saga;
        var kept = children.RemoveRange(children.Keys.Where(name => saga.Fingerprints?.ContainsKey(name) is not true));
        return saga with { Children = kept.IsEmpty ? null : kept };
    }

    /// <summary>
    /// Returns the fingerprint of a command. It leaves out the body for an entity, which answers a repeat from its receipt, and all headers
    /// but the key, because they can have tokens that change.
    /// </summary>
    private static string Of(StepCall call, SagaCommand command)
    {
        if (command.Http is not { } http) return Hash(command.Key, bytes: 9);
        var key = IdempotencyKeys.WithHeader(call, command);
        return Hash($"{command.Name}\n{command.Key}\n{key}\n{http.IsForm}\n{command.Body}", bytes: 9);
    }

    private static bool NeedsOne(StepCall call)
    {
        if (call.Step.Class is SagaStepClass.Wait or SagaStepClass.Query or SagaStepClass.Hold) return false;
        if (call.Step.Parallelism is not null && call.Attempt.Item is null) return false;

        // Such an attempt only cancels the step's child.
        if (call.Attempt.Undo && call.Step.Undo is null) return false;
        return StepTarget.Of(call.Kind) is HttpSteps or EntitySteps or ChildSteps || call.CallsGrain;
    }

    /// <summary>
    /// Whether the driver stays in its round across the write, as when a signal for a later step is stored. Its requests may then be in
    /// flight, so their fingerprints must stay.
    /// </summary>
    private static bool MayBeInFlight(SagaState? before, SagaState after)
    {
        if (!before.Phase().HasDriver() || !after.Phase().HasDriver()) return false;
        return before!.Version == after.Version && before.Refusals == after.Refusals;
    }

    private static bool IsOfUndoneStep(SagaState saga, string name)
        => saga.Direction == SagaDirection.Backward && !name.EndsWith(SagaAttempt.UndoSuffix, StringComparison.Ordinal);

    private static IEnumerable<StepCall> OpenCallsOf(string id, SagaBlueprint blueprint, SagaState saga)
    {
        var attempts = SagaRounds.NextAttempts(saga, blueprint.Plan);
        return attempts.Select(attempt => new StepCall(id, blueprint, saga, attempt, saga.UpdatedAt));
    }
}
