using System.Diagnostics;
using Actors.Attempts;
using Actors.Records;
using Actors.Sagas.Targets;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>
/// Sends the requests of one round at the same time, and commits their outcomes in one write. It runs on the scheduler of the saga's grain.
/// </summary>
internal sealed class RoundRunner(
    RecordKey key, SagaCommitter committer, ISagaHost host, StepSender sender, SagaLog log, LegacyStepReceipts legacyReceipts)
{
    private readonly SagaCalls _calls = new(sender, legacyReceipts);

    /// <summary>
    /// Runs the round, or does what must come before it: taking a lock, or making a loop's list. Returns when that is durable.
    /// </summary>
    /// <param name="blueprint">The saga's definition.</param>
    /// <param name="saga">The saga, as it is stored.</param>
    /// <param name="first">The attempt of the round's first request.</param>
    /// <param name="stopping">Is cancelled when the activation ends.</param>
    internal Task<MachineReply> RunAsync(SagaBlueprint blueprint, SagaState saga, SagaAttempt first, CancellationToken stopping)
    {
        var call = new StepCall(key.Key, blueprint, saga, first, committer.Now.Utc);
        var epoch = committer.Image.Epoch;
        if (SagaHolds.FindMissing(saga, blueprint.Plan, epoch) is { } hold) return AcquireAsync(call, hold, stopping);
        if (call.Step.Class == SagaStepClass.Hold) return AcquireAsync(call, call.Step, stopping);
        if (call.Step.Parallelism is not null && first.Item is null) return StartLoopAsync(call);

        // A local step runs in the write that reaches it. One is left only if it has needed another build.
        var isLocal = SagaLocalMachine.IsDue(saga, blueprint.Plan, epoch);
        return isLocal ? CommitAsync(call, context => LocalSteps.Execute(key.Key, blueprint, context)) : SendAsync(call, stopping);
    }

    /// <summary>Splits the outcomes of a group into each result by itself, followed by all failures together.</summary>
    private static IEnumerable<EndedAttempt[]> Split(IReadOnlyList<EndedAttempt> round)
    {
        var results = round.Where(ended => ended.Outcome is CallOutcome.Done).Select(ended => new[] { ended });
        EndedAttempt[] failures = [.. round.Where(ended => ended.Outcome is CallOutcome.Failed)];
        return failures.Length == 0 ? results : results.Append(failures);
    }

    private static CallResult ResultOf(CallOutcome outcome) => outcome switch
    {
        CallOutcome.Failed failed when failed.Kind.MayHaveRun() => CallResult.InDoubt,
        CallOutcome.Failed failed when failed.Kind.IsFinal() => CallResult.Refused,
        CallOutcome.Failed => CallResult.Retryable,
        _ => CallResult.Done,
    };

    /// <summary>Takes one step towards a lock that the round needs: stores the claim, or sends the stored claim to the lock.</summary>
    private async Task<MachineReply> AcquireAsync(StepCall call, SagaPlanStep step, CancellationToken stopping)
    {
        var first = call.Attempt;
        var index = SagaPath.IndexOf(call.Blueprint.Plan, step.Name);
        var declaring = call with { Attempt = new SagaAttempt(index, Undo: false, first.Number, InDoubt: false) };
        if (SagaHolds.Find(call.State, step.Name)?.Claim is not { } claim)
        {
            if (StepCommands.Make(declaring, out var command) is { } invalid) return await FailAllAsync(call, invalid);
            return await CommitAsync(call, context => SagaHoldMachine.Claim(context, first, step, key, command.Key));
        }

        var outcome = await ClaimCalls.AttemptAsync(declaring, claim, sender, stopping);
        stopping.ThrowIfCancellationRequested();
        if (outcome is ClaimOutcome.Granted(var token, var otherPermits))
        {
            return await CommitAsync(call, context => SagaHoldMachine.Grant(context, first, step, claim.Id, token, otherPermits));
        }

        // The time is from before the claim was sent, so a grant within the timeout always wins.
        var failure = ((ClaimOutcome.NotGranted)outcome).Failure;
        var isOver = SagaHolds.EndOfWait(call.State, call.Blueprint.Plan, committer.Image.Epoch) <= call.Now;
        return await FailAllAsync(call, isOver && !failure.Kind.IsFinal() ? ClaimCalls.TimedOut(step, claim) : failure);
    }

    private Task<MachineReply> StartLoopAsync(StepCall call)
    {
        var failure = StepCommands.MakeList(call, out var items) ?? SharedKeys.CheckItems(call, items);
        if (failure is not null) return FailAllAsync(call, failure);
        return CommitAsync(call, context => SagaLoopMachine.Start(context, call.Attempt, items));
    }

    /// <summary>Gives all requests of the round the same failure, because of which none of them was sent.</summary>
    private Task<MachineReply> FailAllAsync(StepCall call, CallOutcome.Failed failure)
    {
        var attempts = SagaRounds.NextAttempts(call.State, call.Blueprint.Plan);
        return StoreAsync(call, [.. attempts.Select(attempt => new FinishedAttempt(new EndedAttempt(attempt, failure), Span: null))]);
    }

    private async Task<MachineReply> SendAsync(StepCall first, CancellationToken stopping)
    {
        var calls = await PrepareAsync(first);
        var batch = first.Attempt.Item is null ? null : new BatchReplies(first.State.BytesLeft());
        List<Task<FinishedAttempt>> attempts = new(calls.Count);
        FinishedAttempt[] finished;
        try
        {
            finished = await committer.Round.RunAsync(calls.Select(Begin), stopping);
        }
        catch (OperationCanceledException) when (sender.Drain is { HasInterrupted: true })
        {
            await StoreResultsAsync(first, attempts, batch);
            throw;
        }

        try
        {
            return await StoreAsync(first, batch is null ? finished : Array.ConvertAll(finished, one => one.WithResultFrom(batch)));
        }
        catch (RecordFaultException exception) when (sender.Drain is { IsInRound: true })
        {
            if (Array.Exists(finished, one => one.Ended.Outcome is CallOutcome.Done)) log.NotStored(first.State, exception);
            throw;
        }
        finally
        {
            foreach (var attempt in finished) attempt.Span?.Dispose();
        }

        Task<FinishedAttempt> Begin(StepCall call)
        {
            var attempt = AttemptAsync(call, batch, stopping);
            attempts.Add(attempt);
            return attempt;
        }
    }

    /// <summary>Stores the results of a round that the silo's stop has interrupted, so that only its other requests are repeated.</summary>
    private async Task StoreResultsAsync(StepCall first, List<Task<FinishedAttempt>> attempts, BatchReplies? batch)
    {
        var finished = await Task.WhenAll(attempts.Where(attempt => attempt.IsCompletedSuccessfully));
        foreach (var attempt in finished) attempt.Span?.Dispose();
        var results = finished.Where(one => one.Ended.Outcome is CallOutcome.Done);
        EndedAttempt[] done = [.. results.Select(one => (batch is null ? one : one.WithResultFrom(batch)).Ended)];
        if (done.Length > 0) await CommitOutcomesAsync(first, done);
    }

    /// <summary>Makes the commands of the round, and stores the fingerprints that the write which has opened the round lacks.</summary>
    private async ValueTask<List<StepCall>> PrepareAsync(StepCall first)
    {
        var attempts = SagaRounds.NextAttempts(first.State, first.Blueprint.Plan);
        var calls = attempts.Select(attempt => RequestFingerprints.WithCommand(first with { Attempt = attempt })).ToList();
        var outdated = calls.FindAll(RequestFingerprints.IsOutdated);
        if (outdated.Count == 0) return calls;

        await committer.CommitAsync(context => RequestFingerprints.Store(context, outdated));
        var saga = outdated.Aggregate(first.State, RequestFingerprints.Add);
        return calls.ConvertAll(call => call with { State = saga });
    }

    private async Task<FinishedAttempt> AttemptAsync(StepCall call, BatchReplies? batch, CancellationToken stopping)
    {
        var saga = call.State;
        using var scope = log.BeginScope(saga, call.Step.Name);
        if (legacyReceipts.IsUnprotected(saga, call.Step, call.Attempt, call.Now)) log.ReceiptExpired(call.Step.Name);

        var span = SagaTrace.StartStep(key.Key, saga, call.Step.Name, call.Attempt);
        using var interrupted = span is null ? default : stopping.Register(span.Dispose);
        var started = sender.Time.GetTimestamp();
        var outcome = await _calls.AttemptAsync(call, stopping);
        stopping.ThrowIfCancellationRequested();

        SagaTrace.End(span, outcome);
        SagaInstruments.Called(saga.Definition, ResultOf(outcome), sender.Time.GetElapsedTime(started));
        var isPostponed = outcome is CallOutcome.Failed { Notifier: null } failed && !failed.Kind.IsFinal();
        if (isPostponed) SagaInstruments.Postponed(saga.Definition, committer.Now.Utc - saga.UpdatedAt);

        var attempt = outcome is CallOutcome.Done { IsOfStep: true } ? call.Undone().Attempt : call.Attempt;
        if (batch is not null && outcome is CallOutcome.Done done) outcome = batch.Add(attempt, done);
        return new FinishedAttempt(new EndedAttempt(attempt, outcome), span);
    }

    /// <summary>Commits the outcomes of a round, and logs its failures.</summary>
    private async Task<MachineReply> StoreAsync(StepCall first, FinishedAttempt[] finished)
    {
        var plan = first.Blueprint.Plan;
        var round = Array.ConvertAll(finished, one => one.Ended);
        committer.Round.End(plan, round);

        // The commit belongs to the span of a step, and each log entry to that of its own.
        if (finished[^1].Span is { } last) Activity.Current = last;
        MachineReply? reply = null;
        try
        {
            reply = await CommitOutcomesAsync(first, round);
            committer.Round.Close();
            return reply;
        }
        finally
        {
            foreach (var ((attempt, outcome), span) in finished)
            {
                if (outcome is not CallOutcome.Failed failure) continue;
                if (span is not null) Activity.Current = span;
                using var scope = log.BeginScope(first.State, plan.Steps[attempt.Step].Name);
                log.AttemptFailed(plan, new FailedAttempt(attempt, failure), reply?.Image.State);
            }
        }
    }

    private async Task<MachineReply> CommitOutcomesAsync(StepCall first, EndedAttempt[] round)
    {
        var jitter = host.NextJitter();
        var isGroup = round.Length > 1 && first.Attempt.Item is null;
        if (!isGroup) return await CommitAsync(first, context => SagaRoundMachine.Decide(context, round, jitter));

        try
        {
            return await committer.CommitAsync(
                context => SagaRoundMachine.Decide(context with { KnownPlan = first.Blueprint.Plan }, round, jitter));
        }
        catch (Exception exception) when (RecordFaults.IsUnstorable(exception))
        {
            // Separate writes keep the results that fit, and find the step whose result does not.
            MachineReply reply = null!;
            foreach (var part in Split(round))
            {
                var call = first with { Attempt = part[0].Attempt };
                reply = await CommitAsync(call, context => SagaRoundMachine.Decide(context, part, jitter));
            }

            return reply;
        }
    }

    /// <summary>Commits a decision about the step of a call. If it can never be stored, the saga is stuck at that step.</summary>
    private async Task<MachineReply> CommitAsync(StepCall call, Func<DecisionContext, SagaDecision> decide)
    {
        try
        {
            return await committer.CommitAsync(context => decide(context with { KnownPlan = call.Blueprint.Plan }));
        }
        catch (Exception exception) when (RecordFaults.IsUnstorable(exception))
        {
            return await committer.CommitAsync(context => SagaMachine.StopTooLarge(context, call.Step.Name, exception.Message));
        }
    }

    /// <summary>An attempt with its outcome and its span. The span stays open until the outcome is stored.</summary>
    private sealed record FinishedAttempt(EndedAttempt Ended, Activity? Span)
    {
        /// <summary>Puts back the result of an item, as far as the batch has had room for it.</summary>
        internal FinishedAttempt WithResultFrom(BatchReplies batch)
            => Ended.Outcome is CallOutcome.Done ? this with { Ended = Ended with { Outcome = batch.ReplyOf(Ended.Attempt) } } : this;
    }
}
