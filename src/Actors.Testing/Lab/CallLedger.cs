using Actors.Commands;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Testing.Lab;

/// <summary>Records the calls of one saga and their replies. Throws if they show that an effect does not happen exactly once.</summary>
/// <param name="saga">What messages call the saga.</param>
/// <param name="log">The trial's log.</param>
internal sealed class CallLedger(string saga, TrialLog log)
{
    private readonly OrderedDictionary<string, HeldCall> _sent = [];
    private readonly Dictionary<string, CommandReply.Done> _done = [];
    private readonly HashSet<string> _undone = [];
    private readonly HashSet<string> _refused = [];
    private HashSet<string>? _sentBeforeCancellation;

    /// <summary>The steps; null until the saga has started.</summary>
    internal SagaPlan? Plan { get; set; }

    internal SagaStatus? End { get; private set; }

    internal bool HasRetries { get; private set; }

    /// <summary>The saga has accepted a cancellation. The calls in flight have left it, but have not arrived yet.</summary>
    internal void Cancelled(IEnumerable<string> inFlight)
    {
        log.Note("the saga is cancelled");
        _sentBeforeCancellation = [.. _sent.Keys, .. inFlight];
    }

    internal void Sent(HeldCall call)
    {
        if (call.IsToService && !call.IsUndo && _sentBeforeCancellation?.Contains(call.Name) == false)
        {
            throw new InvalidOperationException($"The saga has first sent {call.Name} after its cancellation.");
        }

        HasRetries |= !_sent.TryAdd(call.Name, call);
        if (_sent[call.Name].Key != call.Key)
        {
            throw new InvalidOperationException(
                $"The attempts of {call.Name} have different idempotency keys. Make the key only from the saga's id, input and results.");
        }

        if (_sent.Values.FirstOrDefault(other => SharesKey(call, other)) is { } twin)
        {
            throw new InvalidOperationException(
                $"A service would take {call.Name} for a repeat of {twin.Name}. Give each its own idempotency key.");
        }

        if (_sent[call.Name].Target == call.Target && AreEqual(_sent[call.Name].Command.Body, call.Command.Body)) return;
        throw new InvalidOperationException(
            $"The attempts of {call.Name} differ: first {_sent[call.Name].Text}, then {call.Text}. Make the command only from the saga's id, input and results.");
    }

    internal void Replied(HeldCall call, CommandReply reply)
    {
        log.Note($"{call.Name}: {(call.IsPostponedBy(reply) ? "not yet" : Describe(reply))}");
        if (call.IsToLock) return;

        // A query has no undo, and can get another reply each time. Only an entity says whether it has really changed nothing.
        var step = SagaPath.StepOf(Plan!, call.PlanStep);
        if (!call.IsToEntity && step.Class == SagaStepClass.Query) return;

        // The calls of a child are checked in its own ledger.
        if (!call.IsToChild && FindWrong(call, reply) is { } wrong) throw new InvalidOperationException(wrong);
        var isFinal =
            !call.IsUndo && step.ExpectsRefusals && reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.CommandRefused };
        if (isFinal) _refused.Add(call.Name);
        if (reply is not CommandReply.Done done) return;
        if (!done.Unchanged) _done.TryAdd(call.Name, done);
        if (call.IsUndo) _undone.Add(call.Step);
    }

    internal void Ended(SagaStatus status)
    {
        End = status;
        log.Note($"{saga} is {WireNames.Of(status)}");
        foreach (var call in _sent.Values)
        {
            if (status == SagaStatus.Completed && call.IsUndo)
            {
                throw new InvalidOperationException($"T{saga[1..]} is completed, but it has sent {call.Name}.");
            }

            if (HasNothingToUndo(call)) continue;
            if (status == SagaStatus.Compensated && _done.ContainsKey(call.Name) && !_undone.Contains(call.Step))
            {
                throw new InvalidOperationException($"T{saga[1..]} is compensated, but '{call.Step}' was done and not undone.");
            }
        }
    }

    private static bool AreEqual(string json, string other) => CanonicalJson.Write(json).SequenceEqual(CanonicalJson.Write(other));

    /// <summary>A step can keep its key after a refusal, if its service stores none.</summary>
    private static bool SharesKey(HeldCall call, HeldCall other)
    {
        var isSameRequest = call.IsUndo == other.IsUndo && call.Step.Split('~')[0] == other.Step.Split('~')[0];
        return call.Key is not null && call.Key == other.Key && call.Target == other.Target && !isSameRequest;
    }

    private static string Describe(CommandReply reply) => reply is CommandReply.Refused { Refusal: var refusal }
        ? $"refused ({refusal.Reason ?? WireNames.Of(refusal.Code)})"
        : $"done {((CommandReply.Done)reply).Body}";

    private bool HasNothingToUndo(HeldCall call)
        => SagaPath.StepOf(Plan!, call.PlanStep) is { Class: SagaStepClass.Compensatable, Undo: null };

    private string? FindWrong(HeldCall call, CommandReply reply)
    {
        var isEffect = reply is CommandReply.Done { Replayed: false, Unchanged: false };
        var isUndone = _undone.Contains(call.Step);

        // A saga that compensates leaves a step without an undo in doubt, so its call may still arrive.
        var mayBeLate = End == SagaStatus.Compensated && HasNothingToUndo(call);
        var isTooLate = End is not null && !mayBeLate;
        if (isEffect && call.IsToEntity && isTooLate) return $"The entity executed {call.Name} after the saga had ended.";
        var isReplay = call.Key is not null && _done.Keys.Any(name => _sent[name].Key == call.Key);
        if (isEffect && _refused.Contains(call.Name) && !isReplay)
        {
            return $"The target executed {call.Name} after it had refused it. "
                + "The saga has gone on, so the target must remember the refusal.";
        }

        if (!_done.TryGetValue(call.Name, out var first))
        {
            // A method may ignore a late call without refusing it. Only the test can tell.
            return isEffect && isUndone && call.Command.Kind != SagaCommand.MethodKind
                ? $"The target executed {call.Name} after the step was undone. It must remember the undo, and refuse the call."
                : null;
        }

        if (call.IsToEntity) return isEffect ? $"The entity executed {call.Name} twice." : null;

        // Services and methods do not say whether they have recognized a repeat, but another reply shows that they have not.
        var differs = reply is CommandReply.Done done
            ? !AreEqual(done.Body, first.Body)
            : reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.CommandRefused };
        return differs && !isUndone
            ? $"The step '{call.Step}' is not idempotent: first {Describe(first)}, then {Describe(reply)}. A repeat must change nothing and get the first reply."
            : null;
    }
}
