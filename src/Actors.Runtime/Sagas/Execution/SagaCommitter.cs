using Actors.Erasure;
using Actors.Jobs;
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

    /// <summary>Completes each decision about a job; null for other sagas.</summary>
    internal JobTurn? Turn { get; set; }

    /// <summary>Applies a decision at once, and replies when it is durable.</summary>
    /// <param name="decide">A pure function. It runs again if an earlier decision is dropped.</param>
    /// <param name="request">Gives the decision a receipt, so that a repeat of the request is not applied again. Can be null.</param>
    /// <exception cref="RecordFaultException">The decision was not stored, or that is unknown.</exception>
    /// <exception cref="RecordTooLargeException">The row would be too large. Nothing was written.</exception>
    internal async Task<MachineReply> CommitAsync(Func<DecisionContext, SagaDecision> decide, RequestIdentity<MachineReply>? request = null)
    {
        MachineReply? reply = null;
        SagaState? before = null;
        try
        {
            reply = await cell.ExecuteAsync(DecideOn, request);
            if (reply.HasWritten) Turn?.OnWritten(before, reply.FormerRun ?? reply.Image.State);
        }
        finally
        {
            if (request is not null || reply is not { HasWritten: false }) Turn?.OnDecided(Saga, Now.Utc);
        }

        if (reply.FailedLocalStep is { Failure.Exception: not null } failed && registry.PlanOf(reply.Image.State) is { } plan)
        {
            log.AttemptFailed(plan, failed, reply.Image.State);
        }

        if (reply.FormerRun is { } former) ReportNextRun(before!, former);
        return reply;

        SagaDecision DecideOn(RecordImage<SagaState> image, Moment now)
        {
            before = image.State;
            var decision = Decide(image, now, decide);
            return decision.Writes ? SagaFacets.NoteStatus(before, decision, now) : decision;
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

        // The events of two runs are in this write. Only the last one, the start, belongs to the new run.
        var ofFormerRun = decision.Reply.FormerRun is null ? 0 : decision.Events.Length - 1;
        return decision with { Events = [.. decision.Events.Select(WithContextOfRun)] };

        RecordEvent WithContextOfRun(RecordEvent one, int index)
        {
            var run = index < ofFormerRun ? decision.Reply.FormerRun : decision.Next;
            return one with { Metadata = new Metadata(one.Metadata?.Trace, run?.Metadata?.Context) };
        }
    }

    /// <summary>Counts and logs the run of a key that another has followed. No driver sees how it has stopped.</summary>
    private void ReportNextRun(SagaState before, SagaState former)
    {
        SagaInstruments.Started(former.Definition);
        var hasStoppedNow = former.Status != before.Status && !former.Phase().ContinuesByItself();
        if (hasStoppedNow) SagaInstruments.Stopped(former.Definition, former.Status);
        if (!former.IsFinal()) log.Superseded(former);
    }

    /// <summary>Notices a restore, makes the decision, queues a job, runs the local steps that follow, and adds fingerprints.</summary>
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
        decision = KeyRuns.Advance(context, decision);
        decision = KeyRuns.NoteBegin(Turn?.Complete(context, decision) ?? decision);
        if (decision.Next is not { } next || registry.BlueprintOf(next) is not { } blueprint) return WithContext(decision);

        decision = WithContext(LocalSteps.AddTo(key.Key, blueprint, context, decision));
        next = RequestFingerprints.Update(key.Key, blueprint, image.State, decision.Next!);

        // A write that tells this activation to send has put all that an earlier driver may have sent in doubt.
        if (decision.Reply.Action is SagaAction.Call && !next.HasLocalDriver) next = next with { HasLocalDriver = true };
        return decision.WithSaga(next);
    }
}
