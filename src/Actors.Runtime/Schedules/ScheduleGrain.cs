using System.Collections.Immutable;
using Actors.Erasure;
using Actors.Records;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;

namespace Actors.Schedules;

/// <summary>Owns one schedule: decides each run, and sends it when that decision is durable.</summary>
[Reentrant, GrainType(GrainTypes.Schedule)]
internal sealed partial class ScheduleGrain(
    ScheduleTargets targets,
    ScheduleOrphans orphans,
    RunOutcomes outcomes,
    ZoneRulesLog zones,
    EarlierRuns earlierRuns,
    ILogger<ScheduleGrain> logger)
    : RecordGrain<ScheduleState>(ScheduleState.Type), IScheduleGrain, IRereadingGrain, IVersionedGrain, IClearedGrain
{
    private static readonly TimeSpan ActionRetention = TimeSpan.FromDays(1);

    /// <summary>How long the reply to "run" waits for the first attempt.</summary>
    private static readonly TimeSpan RunWaitMax = TimeSpan.FromSeconds(2);

    private Task _work = Task.CompletedTask;
    private bool _awaitsRegistration;

    protected override bool IsSpent => !Cell.Image.Exists;

    protected override bool DeletesUnreadable => true;

    private string Name => Key.Key;

    private SagaWatch Watch => field ??= new SagaWatch(earlierRuns, ContinueAsync, logger);

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        Watch.Follow(null);
        return base.OnDeactivateAsync(reason, cancellationToken);
    }

    public Task<ScheduleReply> PutAsync(Schedule schedule, long? ifVersion, CancellationToken cancellationToken)
        => ServeAsync(() => PutOwnAsync(schedule, ifVersion, cancellationToken), Refuse);

    public Task<ScheduleReply> DescribeAsync(CancellationToken cancellationToken)
        => ServeAsync(() => ReplyAsync(new ScheduleOutcome(), readsOutcomes: true), Refuse);

    public Task<ScheduleReply> ActAsync(ActOnSchedule action, CancellationToken cancellationToken)
        => ServeAsync(() => ActOnOwnAsync(action, cancellationToken), Refuse);

    public Task<bool> DeleteAsync(CancellationToken cancellationToken) => DeleteAnyAsync(() => ServeAsync(DeleteOwnAsync, Throw));

    public Task<bool> DeleteIfAsync(long version, CancellationToken cancellationToken)
    {
        var caller = ActorsContext.Current;
        return ServeAsync(
            () => Cell.DeleteIfAsync(state => state.Revision == version, image => ScheduleMachine.Delete(image, caller)), Throw);
    }

    public async Task<Clearing> ClearAsync(ClearRecord request, CancellationToken cancellationToken)
    {
        var clearing = await request.CommitAsync(Cell, (image, _) => ScheduleMachine.Clear(image));
        Watch.Follow(null);

        // The purge looks for the saga of a run that is being sent.
        await _work.WaitAsync(cancellationToken);
        RetireIfSpent();
        return clearing;
    }

    public Task RereadAsync(ImmutableArray<PurgeTarget> records, CancellationToken cancellationToken)
        => Cell.ExecuteAsync((image, _) => PurgedRuns.Forget(image, records));

    // A slow target must not delay the sweeper, which wakes all timers too. The row stays due until the work is recorded.
    public override Task WakeAsync(CancellationToken cancellationToken)
    {
        // The sweeper must learn of a row that cannot be read.
        _ = Cell;
        _ = Work();
        return Task.CompletedTask;
    }

    private static ScheduleReply Refuse(Refusal refusal) => new ScheduleReply.Refused(refusal);

    private static bool Throw(Refusal refusal) => throw new ActorsException(refusal);

    private async Task<ScheduleReply> PutOwnAsync(Schedule schedule, long? ifVersion, CancellationToken cancellationToken)
    {
        var timed = Timetable.Normalize(schedule, Cell.Image.State?.Schedule);
        var wrong = Timetable.Validate(timed)
            ?? Timetable.RefuseAmbiguity(timed, Cell.Image.State?.Schedule)
            ?? ScheduleRules.ValidateTags(timed);
        if (wrong is not null) return await ReplyAsync(new ScheduleOutcome { Refusal = wrong });
        var (target, refusal) = await targets.ReadAsync(Name, timed.Target, Cell.Now.Utc, cancellationToken);
        if (refusal is not null) return await ReplyAsync(new ScheduleOutcome { Refusal = refusal });

        // Putting a description back is no change.
        var stored = Cell.Image.State?.Schedule.Target;
        if (stored is not null && ScheduleState.Show(stored) == target) target = stored;

        var isSame = stored is not null && await targets.IsSameAsync(Name, stored, target, Cell.Now.Utc, cancellationToken);
        var (caller, before) = (ActorsContext.Current, Cell.Image.State?.Context);
        var outcome = await Cell.ExecuteAsync(
            (image, now) => ScheduleMachine.Put(image, timed with { Target = target }, ifVersion, now, isSame ? stored : null, caller));
        var losesValue = before?.Any(value => Cell.Image.State?.Context.GetValueOrDefault(value.Key) != value.Value) is true;
        if (losesValue && outcome.Refusal is null && before!.Tenant is null) LogOtherContext(Name, $"{before}", $"{caller}");
        Report(outcome);

        // An occurrence may have waited for this registration.
        if (outcome.Refusal is null && Cell.Image.State is { Pending: null } state && state.NextAt <= Cell.Now.Utc) _ = ContinueAsync();
        return await ReplyAsync(outcome);
    }

    private async Task<ScheduleReply> ActOnOwnAsync(ActOnSchedule action, CancellationToken cancellationToken)
    {
        if (ScheduleRules.Validate(action) is { } wrong) return new ScheduleReply.Refused(wrong);
        var ended = action.Verb == ScheduleVerb.Run ? (await AskLastSagaAsync()).Ended : null;

        // Only a schedule without an owner gets the actions of several tenants.
        var tenant = Cell.Image.State?.Context.Tenant is null ? ActorsContext.Current.Tenant : null;
        var id = Ownership.ScopeRequestId(action.RequestId!, tenant);
        var identity = new RequestIdentity<ScheduleOutcome>(
            id, RequestIdentity.HashOf(WireNames.Of(action.Verb), body: null), ActionRetention, _ => "{}", _ => new());
        try
        {
            var outcome = await Cell.ExecuteAsync((image, now) => ScheduleMachine.Act(image, Name, action, ended, now), identity);
            if (outcome.Sends is not null) await WaitUpToAsync(Work(), RunWaitMax, cancellationToken);
            return await ReplyAsync(outcome);
        }
        catch (RequestIdReusedException exception)
        {
            return new ScheduleReply.Refused(new Refusal(ActorsErrorCode.RequestIdReused, exception.Message));
        }
    }

    private async Task<bool> DeleteOwnAsync()
    {
        var caller = ActorsContext.Current;
        var existed = await Cell.ExecuteAsync((image, _) => ScheduleMachine.Delete(image, caller));
        if (!existed) await Cell.ConfirmAsync();
        Watch.Follow(null);
        RetireIfSpent();
        return existed;
    }

    private Task Work() => _work = _work.IsCompleted ? WorkAsync() : _work;

    /// <summary>Work that is in progress may have asked the saga before its end.</summary>
    private async Task ContinueAsync()
    {
        await _work;
        if (!IsLeaving) await Work();
    }

    private async Task WorkAsync()
    {
        try
        {
            // A run that an operator has requested stays pending during a pause of the store, and its row stays due.
            var goesOn = true;
            while (goesOn && !Cell.Now.IsPaused) goesOn = await TryRunAsync() && IsBehind();
        }
        catch (Exception exception)
        {
            LogInterrupted(exception, Name);
        }

        bool IsBehind()
            => !IsLeaving && Cell.Image.State is { Schedule.CatchUp: true, Pending: null } state && state.NextAt <= Cell.Now.Utc;
    }

    /// <summary>Returns whether a run was sent.</summary>
    private async Task<bool> TryRunAsync()
    {
        // The events of a run are the schedule's own, also if an operator has asked for the run.
        (Cell.Image.State?.Context ?? ActorsContext.Empty).Enter();
        var last = await AskLastSagaAsync();
        var mayBegin = await MayBeginRunAsync();
        var outcome = await Cell.ExecuteAsync((image, now) => mayBegin || image.State?.Pending is not null
            ? ScheduleMachine.Wake(image, Name, last.Ended, now, last.Failing)
            : ScheduleMachine.AwaitRegistration(image, now));
        Report(outcome);
        Watch.Follow(IsLeaving ? null : Cell.Image.State?.AwaitedSaga);

        // The row is due, so if this activation knows of none, another one has created it.
        if (!Cell.Image.Exists) await Cell.ConfirmAsync();
        if (outcome.Sends is not { } send) return false;

        var result = await SendAsync(send);
        try
        {
            await RecordAsync(result);
        }
        catch (RecordFaultException fault) when (fault.IsRefused && result.Refusal is { } refusal)
        {
            await RecordAsync(result with { Refusal = refusal with { Detail = RecordFaults.TextNotStored } });
        }

        return true;

        async Task RecordAsync(AttemptResult attempt)
            => Report(await Cell.ExecuteAsync((image, now) => ScheduleMachine.Record(image, send.Run.Id, attempt, now)));
    }

    private async Task<bool> MayBeginRunAsync()
    {
        var mayBegin = Cell.Image.State is not { } state || await orphans.MayRunAsync(Name, state, SiloEnding);
        if (!mayBegin && !_awaitsRegistration) LogOrphaned(Name);
        _awaitsRegistration = !mayBegin;
        return mayBegin;
    }

    private async Task<AttemptResult> SendAsync(RunToSend send)
    {
        try
        {
            return await targets.SendAsync(Name, send, SiloEnding);
        }
        catch (Exception exception) when (!SiloEnding.IsCancellationRequested)
        {
            LogAttemptFailed(exception, send.Run.Id);
            var refusal = exception is RecordFaultException fault
                ? new Refusal(fault.Code, fault.Message)
                : new Refusal(ActorsErrorCode.OutcomeUnknown, FailureText.WithoutMessage(exception));
            return new AttemptResult(refusal, IsFinal: false);
        }
    }

    private async Task<LastSagaAnswer> AskLastSagaAsync()
    {
        if (Cell.Image.State is not { Pending: null, Schedule.AllowsOverlap: false, LastSaga: { } last }) return new LastSagaAnswer();
        return await earlierRuns.AskAsync(last, SiloEnding);
    }

    private async Task<ScheduleReply> ReplyAsync(ScheduleOutcome outcome, bool readsOutcomes = false)
    {
        var state = await Cell.ReadAsync(static (image, _) => image.State);
        if (Cell.Image.State?.AwaitedSaga is null) Watch.Follow(null);
        RetireIfSpent();
        if (outcome.Refusal is { } refusal) return new ScheduleReply.Refused(refusal);
        if (state is null) return new ScheduleReply.Refused(ScheduleMachine.NotFound(Name));

        var schedule = await orphans.DescribeAsync(Name, state, SiloEnding);
        if (readsOutcomes) schedule = schedule with { Health = await outcomes.ReadAllAsync(state, SiloEnding) };
        return new ScheduleReply.Done(schedule, outcome.Created);
    }

    private void Report(ScheduleOutcome outcome)
    {
        zones.Report(Cell.Image.State?.Schedule);
        if (outcome.Blocked is { } blocked) LogBlockedRun(blocked.Id, "waits", blocked.Detail);
        if (outcome.Ended is not { } run) return;
        ScheduleInstruments.Ended(run);
        if (run.Code == ScheduleMachine.EarlierRunFails) LogBlockedRun(run.Id, "was skipped", run.Detail);
        else if (run.Code is { } code) LogNotDone(run.Id, WireNames.Of(run.Status), code);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The schedule '{Schedule}' was interrupted. The next sweep continues.")]
    private partial void LogInterrupted(Exception exception, string schedule);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The schedule '{Schedule}' had the context {Before}, and was replaced in the context {After}. "
            + "Its runs now have that context. If they are two tenants, declare the tenant with ActorsContext.SetTenant.")]
    private partial void LogOtherContext(string schedule, string before, string after);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "No running silo registers the schedule '{Schedule}', so it does not run. "
            + "Delete it with 'actors schedule delete', or register it again with AddSchedule.")]
    private partial void LogOrphaned(string schedule);

    [LoggerMessage(Level = LogLevel.Warning, Message = "An attempt of the scheduled run '{Run}' has failed. Retrying.")]
    private partial void LogAttemptFailed(Exception exception, string run);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The scheduled run '{Run}' has ended as '{Status}', with the code '{Code}'.")]
    private partial void LogNotDone(string run, string status, string code);

    [LoggerMessage(Level = LogLevel.Error, Message = "The scheduled run '{Run}' {Outcome}. {Detail}")]
    private partial void LogBlockedRun(string run, string outcome, string? detail);
}
