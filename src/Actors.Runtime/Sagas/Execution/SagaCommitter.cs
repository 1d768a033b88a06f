using Actors.Erasure;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Commits every decision about one saga, and reads the saga. It is the only caller of the saga's cell, so each decision is made and
/// completed in the same way.
/// </summary>
internal sealed class SagaCommitter(
    RecordKey key, RecordCell<SagaState> cell, SagaRegistry registry, SagaOptions options, string process, SagaLog log)
{
    /// <summary>The saga's record with all decisions so far. They may not be durable yet, so no reply may rest on it alone.</summary>
    internal RecordImage<SagaState> Image => cell.Image;

    /// <summary>The saga in <see cref="Image"/>; null if it does not exist.</summary>
    internal SagaState? Saga => cell.Image.State;

    internal Moment Now => cell.Now;

    internal SagaOptions Options => options;

    /// <summary>Tells each decision which requests have left.</summary>
    internal OpenRound Round { get; } = new(() => cell.Image);

    /// <summary>Applies a decision at once, and replies when it is durable.</summary>
    /// <param name="decide">A pure function. It runs again if an earlier decision is dropped.</param>
    /// <param name="request">Gives the decision a receipt, so that a repeat of the request is not applied again. Can be null.</param>
    /// <exception cref="RecordFaultException">The decision was not stored, or that is unknown.</exception>
    /// <exception cref="RecordTooLargeException">The row would be too large. Nothing was written.</exception>
    internal async Task<MachineReply> CommitAsync(Func<DecisionContext, SagaDecision> decide, RequestIdentity<MachineReply>? request = null)
    {
        var reply = await cell.ExecuteAsync(DecideOn, request);
        if (reply.FailedLocalStep is { Failure.Exception: not null } failed && registry.PlanOf(reply.Image.State) is { } plan)
        {
            log.AttemptFailed(plan, failed, reply.Image.State);
        }

        return reply;

        SagaDecision DecideOn(RecordImage<SagaState> image, Moment now)
        {
            var decision = Decide(image, now, decide);
            return decision.Writes ? SagaFacets.NoteStatus(image.State, decision, now) : decision;
        }
    }

    /// <summary>Commits a decision for a caller. If it writes nothing, it rests on memory alone, so the store must confirm that.</summary>
    internal async Task<MachineReply> CommitOrConfirmAsync(Func<DecisionContext, SagaDecision> decide)
    {
        var reply = await CommitAsync(decide);
        if (!reply.HasWritten) await ConfirmAsync();
        return reply;
    }

    /// <summary>Empties a saga that has ended, for a purge.</summary>
    internal Task<Clearing> ClearAsync(ClearRecord request, string? by)
        => request.CommitAsync(cell, (image, now) => ClearingMachine.Clear(image, now, request.SkipsPurged, key.Key, by));

    /// <summary>Returns the saga's record, after the store has confirmed that no other activation has written.</summary>
    internal Task<RecordImage<SagaState>> ReadAsync() => cell.ReadAsync(static (image, _) => image);

    /// <summary>Returns the saga's record when it is durable, without asking the store whether another activation has written.</summary>
    internal Task<RecordImage<SagaState>> ReadDurableAsync()
        => cell.ExecuteAsync(static (image, _) => Records.Decide.Keep<SagaState, RecordImage<SagaState>>(image));

    /// <inheritdoc cref="RecordCell{TState}.ConfirmAsync()"/>
    internal Task ConfirmAsync() => cell.ConfirmAsync();

    /// <inheritdoc cref="RecordCell{TState}.FindReceiptAsync"/>
    internal Task<StoredReceipt?> FindReceiptAsync(string requestId) => cell.FindReceiptAsync(requestId);

    /// <summary>Gives all events the saga's own context, also those that an operator or a signal has caused.</summary>
    private static SagaDecision WithContext(SagaDecision decision)
    {
        if (decision.Events.IsDefaultOrEmpty) return decision;

        var context = decision.Next?.Metadata?.Context;
        return decision with { Events = [.. decision.Events.Select(one => one with { Metadata = new(one.Metadata?.Trace, context) })] };
    }

    /// <summary>Notices a restore, makes the decision, runs the local steps that follow, and adds fingerprints.</summary>
    private SagaDecision Decide(RecordImage<SagaState> image, Moment now, Func<DecisionContext, SagaDecision> decide)
    {
        var plan = registry.PlanOf(image.State);
        var context = new DecisionContext(SagaRecovery.Notice(image, plan), plan, now, options, process)
        {
            InFlight = Round.InFlightOf(image.State),
        };
        var decision = decide(context);
        if (!decision.Writes) return decision;

        decision = decision with { Reply = decision.Reply with { HasWritten = true } };
        if (decision.Next is not { } next || registry.BlueprintOf(next) is not { } blueprint) return WithContext(decision);

        decision = WithContext(LocalSteps.AddTo(key.Key, blueprint, context, decision));
        next = RequestFingerprints.Update(key.Key, blueprint, image.State, decision.Next!);

        // A write that tells this activation to send has put all that an earlier driver may have sent in doubt.
        if (decision.Reply.Action is SagaAction.Call && !next.HasLocalDriver) next = next with { HasLocalDriver = true };
        return decision.WithSaga(next);
    }
}
