using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Commands;
using Actors.Erasure;
using Actors.Hosting;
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

namespace Actors.Sagas;

/// <summary>Owns one saga: answers its callers, and executes its steps through a <see cref="SagaDriver"/>.</summary>
/// <remarks>Orleans must not migrate it to balance the load: that would cancel a running step, and run it again.</remarks>
[Reentrant, Immovable, GrainType(GrainTypes.Saga)]
internal sealed class SagaGrain(
    SagaRegistry registry,
    SagaCatalog catalog,
    ICommandTargets targets,
    IOptions<SagaOptions> options,
    SagaTransport transport,
    MethodsInProgress inProgress,
    SiloDrain siloDrain,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    RecordType<SagaState> recordType,
    ILogger<SagaGrain> logger)
    : RecordGrain<SagaState>(recordType), ISagaGrain, IObservedSagaGrain, IRelatedSagaGrain, IClaimantGrain, IClearedGrain, ISagaHost,
        IDisposable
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

    protected override bool IsSpent => IsOver;

    protected override bool IsKeptAwake => _calls > 0;

    private bool IsOver => Committer.Saga.Phase() is SagaPhase.Absent or SagaPhase.Ended;

    /// <summary>The saga's definition; null if there is no saga, or this build cannot execute it.</summary>
    private SagaBlueprint? Blueprint => Committer.Saga is { } saga ? registry.BlueprintOf(saga) : null;

    private SagaCommitter Committer => _committer ?? throw RecordFaults.NoMemory();

    private SagaDriver Driver => _driver ?? throw RecordFaults.NoMemory();

    private DutyRunner Duties => _duties ?? throw RecordFaults.NoMemory();

    private SagaStarter Starter => _starter ?? throw RecordFaults.NoMemory();

    private SagaReplies Replies => field ??= new SagaReplies(Key, Committer, registry, catalog);

    private SignalReceiver Signals => field ??= new SignalReceiver(Committer, Driver, Starter, Replies, registry);

    private GrainDeadlocks Deadlocks => field ??= new GrainDeadlocks();

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        if (!IsLoaded) return;

        var log = new SagaLog(Key, logger);
        _committer = new SagaCommitter(Key, Cell, registry, _options, Process, log);
        if (Committer.Saga is { } saga && Blueprint is null) await catalog.FindAsync(SagaVersion.Of(saga), cancellationToken);

        _drain = new StepDrain(siloDrain, () => Committer.Saga, MoveTo)
        {
            OnSignalled = () => Driver.Signal(),
            OnLateMethod = log.HoldsStop,
        };
        var sender = new StepSender(this, Committer.Round, transport.TimeOf(Key), transport.LimitsOf(Key))
        {
            OnLateException = log.ThrewLate,
            ResolveDeadlock = () => Deadlocks.Resolve(),
            Drain = _drain,
        };
        _duties = new DutyRunner(Key, Committer, GrainFactory, logger);
        _driver = new SagaDriver(Key, Committer, registry, this, sender, log, LegacyStepReceipts.From(ServiceProvider), _duties);
        _starter = new SagaStarter(Key, Committer, Driver, log, registry, catalog, _options);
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
    }

    public override Task WakeAsync(CancellationToken cancellationToken) => Task.WhenAll(Duties.RunAsync(), Driver.WakeAsync());

    public Task<SagaReply> StartAsync(StartSaga request, CancellationToken cancellationToken)
        => ServeAsync(() => Starter.StartAsync(request, signal: null, child: null, cancellationToken), Refuse);

    public Task<SagaReply> SignalOrStartAsync(SignalSaga signal, StartSaga start, CancellationToken cancellationToken)
        => ServeAsync(() => Signals.SignalOrStartAsync(signal, start, cancellationToken), Refuse);

    public Task<SagaReply> DescribeAsync(CancellationToken cancellationToken)
        => ServeAsync(() => Replies.DescribeAsync(withCalls: true, cancellationToken), Refuse);

    public Task<SagaReply> ActAsync(ActOnSaga request, CancellationToken cancellationToken)
        => ServeAsync(() => ActOnOwnAsync(request, cancellationToken), Refuse);

    public Task<SagaReply> SignalAsync(SignalSaga request, CancellationToken cancellationToken)
        => ServeAsync(() => Signals.SignalAsync(request, remark: null), Refuse);

    public Task<SagaReply> AwaitAsync(TimeSpan wait, CancellationToken cancellationToken)
        => ServeAsync(() => AwaitOwnAsync(wait, cancellationToken), Refuse);

    public Task<SagaReply?> ObserveAsync(ObserveRecord request, CancellationToken cancellationToken)
        => ServeAsync(() => ObserveOwnAsync(request, cancellationToken), Refuse);

    public async Task<ImmutableArray<SagaHistoryEntry>?> HistoryAsync(CancellationToken cancellationToken)
        => (await ReadOwnAsync())?.History;

    public async Task<SagaPlan?> PlanAsync(CancellationToken cancellationToken)
    {
        if (await ReadOwnAsync() is not { } saga || ClearingMachine.IsPurged(saga)) return null;
        return registry.PlanOf(saga) is { } plan ? PlanDescriptions.Of(saga, plan) : null;
    }

    public Task<CommandReply> AskChildAsync(ChildRequest request, CancellationToken cancellationToken)
        => ServeAsync(() => AskOwnChildAsync(request, cancellationToken), ChildAnswers.RefuseId);

    // Locks are shared, so these four calls also come from the sagas and holders of other tenants.
    public async Task AskAgainAsync(CancellationToken cancellationToken)
    {
        ActorsContext.Empty.Enter();
        await Driver.NotifyAsync();
    }

    public async Task<SagaWaits?> FindWaitsAsync(CancellationToken cancellationToken)
    {
        ActorsContext.Empty.Enter();
        return SagaWaits.Of((await Replies.ReadAsync()).State);
    }

    public async Task<bool> NotifyAsync(string claimId, CancellationToken cancellationToken)
    {
        ActorsContext.Empty.Enter();
        var image = await Replies.ReadAsync();
        if (image.State is not { } saga) return false;
        if (SagaHolds.Live(saga).FirstOrDefault(one => one.Claim.Id == claimId) is not { } hold) return false;
        if (!hold.IsGranted(image.Epoch)) await Driver.NotifyAsync();
        return true;
    }

    public async Task<Refusal?> LoseAsync(string claimId, string reason, CancellationToken cancellationToken)
    {
        ActorsContext.Empty.Enter();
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

    private static SagaReply Refuse(Refusal refusal) => new SagaReply.Refused(refusal);

    private async Task<SagaState?> ReadOwnAsync()
        => (await ServeAsync(Replies.ReadAsync, refusal => throw new ActorsException(refusal))).State;

    private async Task<SagaReply> ActOnOwnAsync(ActOnSaga request, CancellationToken cancellationToken)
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

    private async Task<SagaReply> AwaitOwnAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        using var waiter = WaitingGrain.Current is { } grain ? Deadlocks.BeginWait(grain) : null;
        if (!IsOver)
        {
            var ended = Driver.Ended;
            var awaited = waiter is null ? ended : Task.WhenAny(ended, waiter.Released);
            using var caller = _drain!.AddWaiter();
            await Driver.WakeForCallerAsync();
            await WatchAsync(awaited, wait < WaitMax ? wait : WaitMax, cancellationToken);
        }

        RetireIfSpent();
        var reply = await Replies.DescribeAsync(withCalls: false, cancellationToken);
        return reply is SagaReply.Done { Saga.IsFinal: false } done ? done with { Deadlock = waiter?.Report() } : reply;
    }

    private async Task<SagaReply?> ObserveOwnAsync(ObserveRecord request, CancellationToken cancellationToken)
    {
        var change = await AwaitChangeAsync(request, static (saga, _) => saga?.Version ?? 0, cancellationToken);
        RetireIfSpent();
        if (change is not { } found) return null;
        if (found.State is not { } state) return await Replies.RefuseMissingAsync(cancellationToken);
        return new SagaReply.Done(Replies.Describe(state));
    }

    private async Task<CommandReply> AskOwnChildAsync(ChildRequest request, CancellationToken cancellationToken)
    {
        var host = new ChildHost(
            Key,
            Committer,
            registry,
            catalog,
            Driver,
            Duties,
            child => Starter.StartAsync(child.Start!, signal: null, child, cancellationToken),
            action => ActOnOwnAsync(action, cancellationToken));
        var reply = await host.AskAsync(request, cancellationToken);

        // The next activation can be on a silo whose build reads the input.
        if (reply is CommandReply.Refused { Refusal.Code: ActorsErrorCode.InvalidCommand }) Leave();
        return reply;
    }

    private async Task RetireWhenEndedAsync()
    {
        await Driver.Ended;

        // A terminated saga can still have a call, whose end it logs. Duties that are cut off would wait for a sweeper.
        var isBusy = IsDriving || _calls > 0 || SagaDuties.Any(Committer.Saga);
        if (isBusy) RetireIfSpent();
        else RetireNow();
    }
}
