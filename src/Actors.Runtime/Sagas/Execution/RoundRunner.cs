using System.Diagnostics;
using System.Globalization;
using Actors.Records;
using Actors.Sagas.Targets;
using Actors.Storage;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>
/// Sends the requests of one round at the same time, and passes their outcomes to the machines. Runs in the grain's turns.
/// </summary>
internal sealed partial class RoundRunner(
    RecordKey key,
    RecordCell<SagaState> cell,
    SagaWrites writes,
    ISagaHost host,
    SagaOptions options,
    StepSender sender,
    TimeProvider time,
    ILogger logger,
    LegacyStepReceipts legacyReceipts)
{
    private readonly SagaCalls _calls = new(sender, legacyReceipts);
    private readonly SagaLog _log = new(key, logger);
    private CancellationTokenSource? _queueing;

    /// <summary>Whether a request has left whose outcome the row does not have.</summary>
    internal bool HasUnstoredCalls => sender.HasSent;

    /// <summary>The requests of the current round that have never left.</summary>
    internal List<SagaAttempt> Unsent => [.. sender.Queued.Where(attempt => !attempt.InDoubt)];

    /// <summary>The saga has changed: requests that still wait for a slot are not sent.</summary>
    internal void Interrupt() => _queueing?.Cancel();

    /// <summary>Returns when the outcomes are durable.</summary>
    internal async Task<MachineReply> RunAsync(SagaBlueprint blueprint, SagaState saga, SagaAttempt first, CancellationToken stopping)
    {
        var call = new StepCall(key.Key, blueprint, saga, first, cell.Now.Utc);
        if (SagaHolds.FindMissing(saga, blueprint.Plan, cell.Image.Epoch) is { } hold) return await AcquireAsync(call, hold, stopping);
        if (call.Step.Class == SagaStepClass.Hold) return await AcquireAsync(call, call.Step, stopping);

        var needsList = call.Step.Parallelism is not null && first.Item is null;
        if (needsList) return await StartLoopAsync(call);
        if (SagaLocalMachine.IsDue(saga, blueprint.Plan, cell.Image.Epoch)) return await RunLocalAsync(blueprint, first);

        var batch = first.Item is null ? null : new BatchReplies(saga.BytesLeft());
        var finished = await AttemptAllAsync(await PrepareAsync(call), batch, stopping);
        try
        {
            var reply = await StoreAsync(blueprint.Plan, finished, batch);
            sender.HasSent = false;
            sender.Queued.Clear();
            return reply;
        }
        finally
        {
            foreach (var attempt in finished) attempt.Span?.Dispose();
        }
    }

    /// <summary>The saga has left a round before these requests were sent. Whatever has moved the saga could not know that.</summary>
    internal Task<MachineReply> WithdrawAsync(SagaPlan plan, IEnumerable<SagaAttempt> unsent)
        => EndDoubtsAsync(plan, replies: [], [.. unsent.Select(attempt => new FailedAttempt(attempt, StepFailures.Withdrawn()))]);

    /// <summary>This build cannot execute the saga's next round.</summary>
    internal async Task<MachineReply> AwaitBuildAsync(CallOutcome.Failed why, bool mayHaveCalled = true)
    {
        var reply = await cell.ExecuteAsync((image, _) => SagaMachine.AwaitBuild(image, why.Code, why.Detail, options, mayHaveCalled));
        LogWaiting(key, why.Code, why.Detail);

        // Another silo may have the build that can execute the saga, and the next activation may be there.
        if (reply.Image.State.Phase() == SagaPhase.AwaitingBuild) host.Deactivate();
        return reply;
    }

    /// <summary>Takes one step towards a lock that the round needs: stores the claim, or sends it.</summary>
    private async Task<MachineReply> AcquireAsync(StepCall call, SagaPlanStep step, CancellationToken stopping)
    {
        var (plan, first) = (call.Blueprint.Plan, call.Attempt);
        var index = SagaPath.IndexOf(plan, step.Name);
        var declaring = call with { Attempt = new SagaAttempt(index, Undo: false, first.Number, InDoubt: false) };
        if (SagaHolds.Find(call.State, step.Name)?.Claim is not { } claim)
        {
            if (StepCommands.Make(declaring, out var command) is { } invalid) return await FailRoundAsync(call, invalid);
            return await DecideAsync(
                plan, first, (image, now) => SagaHoldMachine.Claim(new(image, plan, now), first, step, key, command.Key));
        }

        var outcome = await ClaimCalls.AttemptAsync(declaring, claim, sender, stopping);
        stopping.ThrowIfCancellationRequested();
        if (outcome is CallOutcome.Failed failure) return await FailRoundAsync(call, failure);

        var token = long.Parse(((CallOutcome.Done)outcome).Result, CultureInfo.InvariantCulture);
        return await DecideAsync(plan, first, (image, now) => SagaHoldMachine.Grant(new(image, plan, now), first, step, claim.Id, token));
    }

    /// <summary>None of the round's requests was sent, for one reason.</summary>
    private Task<MachineReply> FailRoundAsync(StepCall call, CallOutcome.Failed failure)
    {
        var plan = call.Blueprint.Plan;
        var attempts = SagaRounds.AttemptsOf(call.State, plan, call.Attempt);
        return StoreAsync(plan, [.. attempts.Select(attempt => new FinishedAttempt(attempt, failure, Span: null))], batch: null);
    }

    /// <summary>The write that has reached the step could not execute it, because it needs another build.</summary>
    private async Task<MachineReply> RunLocalAsync(SagaBlueprint blueprint, SagaAttempt attempt)
    {
        var reply = await DecideAsync(blueprint.Plan, attempt, (image, now) => LocalSteps.Execute(key.Key, blueprint, image, now));
        return reply.Action is SagaAction.AwaitBuild wait ? await AwaitBuildAsync(wait.Why, mayHaveCalled: false) : reply;
    }

    private Task<MachineReply> StartLoopAsync(StepCall call)
    {
        var plan = call.Blueprint.Plan;
        var failure = StepCommands.MakeList(call, out var items) ?? SharedKeys.CheckItems(call, items);
        return failure is not null
            ? StoreAsync(plan, [new FinishedAttempt(call.Attempt, failure, Span: null)], batch: null)
            : DecideAsync(plan, call.Attempt, (image, now) => SagaLoopMachine.Start(image, plan, call.Attempt, items, now));
    }

    /// <summary>Makes the commands of the round. Usually the write that has opened it has their fingerprints.</summary>
    private async ValueTask<List<StepCall>> PrepareAsync(StepCall first)
    {
        var attempts = SagaRounds.AttemptsOf(first.State, first.Blueprint.Plan, first.Attempt);
        var calls = attempts.Select(attempt => RequestFingerprints.WithCommand(first with { Attempt = attempt })).ToList();
        var outdated = calls.FindAll(RequestFingerprints.IsOutdated);
        if (outdated.Count == 0) return calls;

        await cell.ExecuteAsync((image, _) => image.State is { } current && !current.IsFinal()
            ? Decide.Write(outdated.Aggregate(current, RequestFingerprints.Add), true, due: DueChange.Keep)
            : Decide.Keep<SagaState, bool>(false));
        var saga = outdated.Aggregate(first.State, RequestFingerprints.Add);
        return calls.ConvertAll(call => call with { State = saga });
    }

    private async Task<FinishedAttempt[]> AttemptAllAsync(List<StepCall> calls, BatchReplies? batch, CancellationToken stopping)
    {
        using var queueing = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _queueing = queueing;
        sender.Interrupted = queueing.Token;
        try
        {
            return await Task.WhenAll(calls.Select(call => AttemptAsync(call, batch, stopping)));
        }
        finally
        {
            _queueing = null;
        }
    }

    private async Task<FinishedAttempt> AttemptAsync(StepCall call, BatchReplies? batch, CancellationToken stopping)
    {
        var saga = call.State;
        if (legacyReceipts.IsUnprotected(saga, call.Step, call.Attempt, call.Now)) LogReceiptExpired(key, call.Step.Name);

        var span = SagaTrace.StartStep(key.Key, saga, call.Step.Name, call.Attempt);
        using var interrupted = span is null ? default : stopping.Register(span.Dispose);
        var started = time.GetTimestamp();
        var outcome = await _calls.AttemptAsync(call, stopping);
        stopping.ThrowIfCancellationRequested();

        SagaTrace.End(span, outcome);
        SagaInstruments.Called(saga.Definition, outcome, time.GetElapsedTime(started));
        var isPostponed = outcome is CallOutcome.Failed { Notifier: null } failed && !failed.Kind.IsFinal();
        if (isPostponed) SagaInstruments.Postponed(saga.Definition, cell.Now.Utc - saga.UpdatedAt);
        var attempt = outcome is CallOutcome.Done { IsOfStep: true } ? call.Undone().Attempt : call.Attempt;
        if (batch is not null && outcome is CallOutcome.Done done) outcome = batch.Add(attempt, done);
        return new FinishedAttempt(attempt, outcome, span);
    }

    /// <summary>Stores the results first, in one write. Then the failures are decided together.</summary>
    private async Task<MachineReply> StoreAsync(SagaPlan plan, FinishedAttempt[] round, BatchReplies? batch)
    {
        await NoteGuessAsync(plan, round);
        await EndDoubtsAsync(plan, round, batch);

        var reply = batch is null ? await StoreResultsAsync(plan, round) : null;
        List<FailedAttempt> failures = [];
        foreach (var (attempt, outcome, span) in round)
        {
            // The commit and the log line belong to the span of their step.
            if (span is not null) Activity.Current = span;
            if (outcome is not CallOutcome.Failed failure) continue;
            failures.Add(new FailedAttempt(attempt, failure));
        }

        if (batch is not null)
        {
            var items = batch.ToList();
            reply = await DecideAsync(plan, round[0].Attempt, (image, now) => SagaLoopMachine.Record(image, plan, items, failures, now));
        }

        if (failures.Count == 0) return reply!;

        var jitter = host.NextJitter();
        reply = await DecideAsync(plan, failures[0].Attempt, (image, now) => SagaStepMachine.Failed(image, plan, failures, jitter, now));
        foreach (var failed in failures) _log.AttemptFailed(plan, failed, reply.Image.State);
        return reply.Action is SagaAction.AwaitBuild wait ? await AwaitBuildAsync(wait.Why, wait.LeavesDoubt) : reply;
    }

    /// <summary>Returns null if no request of the round was done.</summary>
    private async Task<MachineReply?> StoreResultsAsync(SagaPlan plan, FinishedAttempt[] round)
    {
        List<DoneAttempt> results = [];
        foreach (var (attempt, outcome, span) in round)
        {
            if (outcome is not CallOutcome.Done done) continue;
            if (span is not null) Activity.Current = span;
            results.Add(new DoneAttempt(attempt, done));
        }

        if (results.Count < 2) return await StoreEachAsync(plan, results);
        try
        {
            return await cell.ExecuteAsync(writes.Of((image, now) => SagaStepMachine.AllDone(image, plan, results, now)));
        }
        catch (RecordTooLargeException)
        {
            // This keeps the results that fit, and finds the step whose result does not.
            return await StoreEachAsync(plan, results);
        }
    }

    private async Task<MachineReply?> StoreEachAsync(SagaPlan plan, List<DoneAttempt> results)
    {
        MachineReply? reply = null;
        foreach (var (attempt, done) in results)
        {
            reply = await DecideAsync(plan, attempt, (image, now) => SagaStepMachine.Done(image, plan, attempt, done, now));
        }

        return reply;
    }

    private Task NoteGuessAsync(SagaPlan plan, FinishedAttempt[] round)
    {
        if (Array.Find(round, finished => finished.Outcome.IsGuess) is not { Attempt: var attempt }) return Task.CompletedTask;
        return cell.ExecuteAsync((image, now) => LegacyConflicts.Note(image, plan.Steps[attempt.Step].Name, attempt.Item, now));
    }

    private Task EndDoubtsAsync(SagaPlan plan, FinishedAttempt[] round, BatchReplies? batch)
    {
        var ending = Array.FindAll(round, one => SagaTable.Decide(cell.Image.State, plan, one.Attempt, one.Outcome) == SagaMove.EndDoubt);
        if (ending.Length == 0) return Task.CompletedTask;

        List<DoneAttempt> replies = [];
        List<FailedAttempt> failures = [];
        foreach (var (attempt, outcome, _) in ending)
        {
            if (outcome is CallOutcome.Done done) replies.Add(new DoneAttempt(attempt, done));
            else failures.Add(new FailedAttempt(attempt, (CallOutcome.Failed)outcome));
        }

        return EndDoubtsAsync(plan, batch?.ToList() ?? replies, failures);
    }

    private Task<MachineReply> EndDoubtsAsync(SagaPlan plan, List<DoneAttempt> replies, List<FailedAttempt> failures)
        => cell.ExecuteAsync(writes.Of((image, now) => SagaDoubtMachine.End(image, plan, replies, failures, now)));

    private async Task<MachineReply> DecideAsync(
        SagaPlan plan, SagaAttempt attempt, Func<RecordImage<SagaState>, Moment, SagaDecision> decide)
    {
        try
        {
            return await cell.ExecuteAsync(writes.Of(decide));
        }
        catch (RecordTooLargeException exception)
        {
            var detail = $"The result of the step cannot be stored: {exception.Message}";
            var error = new SagaError(plan.Steps[attempt.Step].Name, SagaErrorCodes.TooLarge, detail);
            return await cell.ExecuteAsync((image, now) => SagaMachine.Stop(image, error, now));
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' continues at step '{Step}', whose receipt from before the upgrade may have expired. "
            + "The step or its undo may take effect twice, or the undo not at all. Check the step's target.")]
    private partial void LogReceiptExpired(RecordKey key, string step);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Saga '{Key}' is waiting ({Code}): {Detail}")]
    private partial void LogWaiting(RecordKey key, string code, string detail);

    /// <summary>An attempt with its outcome. Its span stays open until that is stored.</summary>
    private sealed record FinishedAttempt(SagaAttempt Attempt, CallOutcome Outcome, Activity? Span);
}
