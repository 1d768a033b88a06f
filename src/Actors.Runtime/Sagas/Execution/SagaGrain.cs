using System.Collections.Immutable;
using Actors.Commands;
using Actors.Erasure;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Leases;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Actors.Sagas;

/// <summary>Owns one saga: answers its callers, and executes its steps through a <see cref="SagaDriver"/>.</summary>
/// <remarks>Orleans must not migrate it to balance the load: that would cancel a running job or step, and run it again.</remarks>
[Reentrant, Immovable, GrainType(GrainTypes.Saga)]
internal sealed class SagaGrain(
    SagaRegistry registry,
    SagaCatalog catalog,
    ICommandTargets targets,
    IOptions<SagaOptions> options,
    SagaTransport transport,
    MethodsInProgress inProgress,
    JobLimiters jobLimiters,
    StartServices startServices,
    SiloDrain siloDrain,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    RecordType<SagaState> recordType,
    ILogger<SagaGrain> logger)
    : RecordGrain<SagaState>(recordType), ISagaGrain, IObservedSagaGrain, IRelatedSagaGrain, IClaimantGrain, IClearedGrain, ISagaHost,
        IKeyedJobGrain, IDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    // The activation is kept during a call, even under memory pressure. Otherwise the saga would send a slow call again and again.
    private static readonly TimeSpan AwakeInCall = TimeSpan.FromDays(365);
    private static readonly TimeSpan AwakeAfterCall = TimeSpan.FromSeconds(1);

    private readonly SagaOptions _options = options.Value;
    private SagaCommitter? _committer;
    private SagaDriver? _driver;
    private DutyRunner? _duties;
    private SagaStarter? _starter;
    private StepDrain? _drain;
    private int _calls;

    public string Process { get; } = local.SiloAddress.ToParsableString();

    /// <summary>Whether this activation executes the saga's steps. The saga lab asks this.</summary>
    internal bool IsDriving => _driver is { Running.IsCompleted: false };

    /// <summary>Whether this activation carries out the saga's duties. The saga lab asks this.</summary>
    internal bool IsDischarging => _duties is { Running.IsCompleted: false };

    protected override bool IsEssential => false;

    protected override bool IsSpent => IsOver || (!IsDriving && JobStates.IsWaiting(Committer.Saga));

    protected override bool IsKeptAwake => _calls > 0;

    private bool IsOver => Committer.Saga.Phase() is SagaPhase.Absent or SagaPhase.Ended;

    /// <summary>The saga's definition; null if there is no saga, or this build cannot execute it.</summary>
    private SagaBlueprint? Blueprint => Committer.Saga is { } saga ? registry.BlueprintOf(saga) : null;

    private SagaCommitter Committer => _committer ?? throw RecordFaults.NoMemory();

    private SagaDriver Driver => _driver ?? throw RecordFaults.NoMemory();

    private DutyRunner Duties => _duties ?? throw RecordFaults.NoMemory();

    private SagaStarter Starter => _starter ?? throw RecordFaults.NoMemory();

    private bool HasKey => Committer.Saga?.Job?.Key is not null;

    private SagaReplies Replies => field ??= new SagaReplies(Key, Committer, registry, catalog);

    private GrainDeadlocks Deadlocks => field ??= new GrainDeadlocks();

    private string Definition => Key.Kind[SagaKeys.KindPrefix.Length..];

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        if (!IsLoaded) return;

        var log = new SagaLog(Key, logger);
        _committer = new SagaCommitter(Key, Cell, registry, _options, Process, log);
        if (Committer.Saga is { } saga && Blueprint is null) await catalog.FindAsync(SagaVersion.Of(saga), cancellationToken);
        var isJob = Committer.Saga?.Rules.WaitsInQueue ?? registry.Jobs.Find(Definition) is not null;
        if (isJob) BecomeJob();
        if (Committer.Turn is { } turn) await turn.LearnOfPauseAsync(Committer.Saga);

        _drain = new StepDrain(siloDrain, () => Committer.Saga, MoveTo)
        {
            OnSignalled = () => Driver.Signal(),
            OnLateMethod = log.HoldsStop,
        };
        var sender = new StepSender(this, Committer.Round, transport.TimeOf(Key), transport.LimitsOf(Key))
        {
            OnLateException = log.ThrewLate,
            ResolveDeadlock = () => Deadlocks.Resolve(),
            Turn = Committer.Turn,
            Overrun = isJob ? new JobOverrun(Committer, log, transport.TimeOf(Key)) : null,
            Drain = _drain,
        };
        _duties = new DutyRunner(Key, Committer, GrainFactory, logger);
        _driver = new SagaDriver(Key, Committer, registry, this, sender, log, LegacyStepReceipts.From(ServiceProvider), _duties);
        _starter = new SagaStarter(Key, Committer, Driver, log, startServices, BecomeJob, MoveTo);
        RetireIfSpent();
        _ = RetireWhenEndedAsync();
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_driver is { } driver)
        {
            await driver.StopAsync().WaitAsync(cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }

        await base.OnDeactivateAsync(reason, cancellationToken);
    }

    public void Dispose()
    {
        _drain?.Dispose();
        _driver?.Dispose();
        _committer?.Turn?.Dispose();
    }

    public override async Task WakeAsync(CancellationToken cancellationToken)
    {
        // Only the pull of a job names a silo. The job's own calls must not pass that on.
        var puller = RequestContext.Get(IPlacementDirector.PlacementHintKey) as SiloAddress;
        RequestContext.Remove(IPlacementDirector.PlacementHintKey);
        if (puller is not null && !puller.Equals(local.SiloAddress))
        {
            // The method of a key's former run can still be running here.
            var isFree = !HasKey || !IsDriving;
            if (Committer.Saga?.Job?.Place is not null && isFree) MoveTo(puller);
            else await Committer.ConfirmAsync();
            return;
        }

        await Task.WhenAll(Duties.RunAsync(), Driver.WakeAsync());

        // The queue has the job, so this activation is outdated if it has not taken it.
        if (puller is not null && Committer.Turn?.DeclinePull() is true) await Committer.ConfirmAsync();
    }

    public Task<SagaReply> StartAsync(StartSaga request, CancellationToken cancellationToken)
        => Starter.StartAsync(request, signal: null, child: null, cancellationToken);

    public async Task<KeyedJobReply> EnqueueAsync(EnqueueByKey request, CancellationToken cancellationToken)
    {
        var reply = await Starter.EnqueueAsync(request, cancellationToken);

        // A run that was replaced can have had a lock.
        _ = Duties.RunAsync();
        RetireIfSpent();
        return reply;
    }

    public async Task<SagaReply> SignalOrStartAsync(SignalSaga signal, StartSaga start, CancellationToken cancellationToken)
    {
        var started = await Starter.StartAsync(start, signal, child: null, cancellationToken);
        return started switch
        {
            SagaReply.Done { Created: false } => await SignalAsync(signal, remark: null),

            // The start's input only matters if there is no saga. A new version or an operator can have changed the saga's own input.
            SagaReply.Refused { Refusal.Code: ActorsErrorCode.SagaInputDiffers }
                => await SignalAsync(signal, "The signal came with a start that has other input than the saga."),
            _ => started,
        };
    }

    public Task<SagaReply> DescribeAsync(CancellationToken cancellationToken) => Replies.DescribeAsync(withCalls: true, cancellationToken);

    public async Task<SagaReply> ActAsync(ActOnSaga request, CancellationToken cancellationToken)
    {
        if (SagaRules.Validate(request) is { } refusal) return new SagaReply.Refused(refusal);
        var reader = new SagaActionReader(Key.Key, Blueprint, targets);
        var methods = new RunningMethods(Key.Key, Blueprint, transport.LimitsOf(Key)?.Abandoned);
        var by = CalledBy.Current.Name;
        var children = await RunningChildren.FindAsync(GrainFactory, request, Committer.Saga, cancellationToken);
        var reply = await SagaActionReceipts.ExecuteOnceAsync(Committer, request, context =>
        {
            var (action, wrong) = reader.Read(request, context.Saga);
            wrong = children.Refuse(request, context.Saga, context.KnownPlan) ?? methods.Refuse(request, context.Saga) ?? wrong;
            return wrong is null ? SagaOperatorMachine.Act(context, action, by) : SagaDecisions.Refuse(context.Image, wrong);
        });
        if (reply is null) return await Replies.DescribeAsync(withCalls: false, cancellationToken);

        // Only a write fences the previous driver, so an activation that has not written must not execute the saga.
        if (reply.HasWritten) Driver.Drive();
        else await Committer.ConfirmAsync();
        return Replies.Of(reply);
    }

    public Task<SagaReply> SignalAsync(SignalSaga request, CancellationToken cancellationToken) => SignalAsync(request, remark: null);

    public async Task<SagaReply> AwaitAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        using var waiter = WaitingGrain.Current is { } grain ? Deadlocks.BeginWait(grain) : null;
        if (!IsOver)
        {
            var ended = Driver.NextEnd();
            var awaited = waiter is null ? ended : Task.WhenAny(ended, waiter.Released);
            using var caller = _drain!.AddWaiter();
            await Driver.WakeForCallerAsync();
            await WatchAsync(awaited, wait < WaitMax ? wait : WaitMax, cancellationToken);
        }

        RetireIfSpent();
        var reply = await Replies.DescribeAsync(withCalls: false, cancellationToken);
        return reply is SagaReply.Done { Saga.IsFinal: false } done ? done with { Deadlock = waiter?.Report() } : reply;
    }

    public async Task<SagaReply?> ObserveAsync(ObserveRecord request, CancellationToken cancellationToken)
    {
        var change = await AwaitChangeAsync(request, static (saga, _) => saga?.Job?.Revision ?? saga?.Version ?? 0, cancellationToken);
        RetireIfSpent();
        if (change is not { } found) return null;
        if (found.State is not { } state) return await Replies.RefuseMissingAsync(cancellationToken);
        return new SagaReply.Done(Replies.Describe(state));
    }

    public async Task<ImmutableArray<SagaHistoryEntry>?> HistoryAsync(CancellationToken cancellationToken)
        => (await Replies.ReadAsync()).State?.History;

    public async Task<SagaPlan?> PlanAsync(CancellationToken cancellationToken)
    {
        var image = await Replies.ReadAsync();
        if (image.State is not { } saga || ClearingMachine.IsPurged(saga)) return null;
        return registry.PlanOf(saga) is { } plan ? PlanDescriptions.Of(saga, plan) : null;
    }

    public async Task<CommandReply> AskChildAsync(ChildRequest request, CancellationToken cancellationToken)
    {
        var host = new ChildHost(
            Key,
            Committer,
            registry,
            catalog,
            Driver,
            Duties,
            child => Starter.StartAsync(child.Start!, signal: null, child, cancellationToken),
            action => ActAsync(action, cancellationToken));
        var reply = await host.AskAsync(request, cancellationToken);

        // The next activation can be on a silo whose build reads the input.
        if (reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.InvalidCommand }) Leave();
        return reply;
    }

    public Task AskAgainAsync(CancellationToken cancellationToken) => Driver.NotifyAsync();

    public async Task<SagaWaits?> FindWaitsAsync(CancellationToken cancellationToken) => SagaWaits.Of((await Replies.ReadAsync()).State);

    public async Task<bool> NotifyAsync(string claimId, CancellationToken cancellationToken)
    {
        var image = await Replies.ReadAsync();
        if (image.State is not { } saga) return false;
        if (SagaHolds.Live(saga).FirstOrDefault(one => one.Claim.Id == claimId) is not { } hold) return false;
        if (!hold.IsGranted(image.Epoch)) await Driver.NotifyAsync();
        return true;
    }

    public async Task<Refusal?> LoseAsync(string claimId, string reason, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current.Name;
        var children = await RunningChildren.FindAsync(GrainFactory, Committer.Saga, cancellationToken);
        return await Driver.HaltAsync(context => children.RefuseBreak(context.Saga, claimId) is { } refusal
            ? SagaDecisions.Refuse(context.Image, refusal)
            : SagaHoldMachine.Lose(context, claimId, reason, by));
    }

    public async Task<Clearing> ClearAsync(ClearRecord request, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current.Name;
        if (await Duties.IsNeededByParentAsync(cancellationToken)) return new Clearing { IsUnfinished = true };

        await Duties.RunAsync();
        return await Committer.ClearAsync(request, by);
    }

    public bool HasEnded(string process)
        => membership.CurrentSnapshot.GetSiloStatus(SiloAddress.FromParsableString(process)) is SiloStatus.None or SiloStatus.Dead;

    public async Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        _calls++;
        KeepAwake(AwakeInCall);
        using var method = command.Kind == SagaCommand.MethodKind ? inProgress.Enter(Key, Committer.Saga?.Tags ?? []) : null;
        if (method is not null) Deadlocks.WatchCalls();
        try
        {
            return await transport.SendAsync(Key, command, call, cancellationToken);
        }
        finally
        {
            if (--_calls == 0) KeepAwake(AwakeAfterCall);
        }
    }

    public double NextJitter() => transport.NextJitter();

    public void Deactivate() => Leave();

    private void BecomeJob()
        => Committer.Turn ??= new JobTurn(Key.Key, registry.Jobs.Find(Definition), jobLimiters, OnQueued, () => IsLeaving);

    /// <summary>Enqueues under one key come in bursts, and Orleans rejects a call that has met two activations at their end.</summary>
    private void OnQueued()
    {
        if (HasKey) RetireIfSpent();
        else LeaveIfUnobserved();
    }

    private async Task<SagaReply> SignalAsync(SignalSaga request, string? remark)
    {
        var blueprint = Blueprint;
        var eventHash = request.IsEvent ? SagaState.HashOf(request.Payload) : request.Send;
        if (blueprint is not null)
        {
            var sent = request.IsEvent ? blueprint.PayloadOfEvent(request.Name, request.Payload) : request.Payload;
            var (payload, refusal) = blueprint.ReadSignal(request.Name, sent);
            if (refusal is not null) return new SagaReply.Refused(refusal);
            request = request with { Payload = SagaRepeats.PayloadOf(Committer.Saga!, blueprint, request.Name, payload) };
        }

        var by = CalledBy.Current.Name;
        var hadEnded = Committer.Saga?.IsFinal();
        var reply = await Committer.CommitAsync(context => SagaSignalMachine.Signal(context, request, by, remark, eventHash));
        Driver.OnSignal(request.Name);
        if (reply.Action is not SagaAction.None || reply.Image.State?.IsFinal() != hadEnded) Driver.Drive();
        else await Committer.ConfirmAsync();
        return Replies.Of(reply);
    }

    private async Task RetireWhenEndedAsync()
    {
        await Driver.NextEnd();

        // A terminated saga can still have a call, whose end it logs. Duties that are cut off would wait for a sweeper.
        var isBusy = IsDriving || _calls > 0 || SagaDuties.Any(Committer.Saga);
        if (isBusy || HasKey) RetireIfSpent();
        else RetireNow();
    }
}
