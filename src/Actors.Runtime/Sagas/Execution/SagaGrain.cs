using System.Collections.Immutable;
using Actors.Commands;
using Actors.Erasure;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Security;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Sagas;

/// <summary>Owns one saga: answers its callers, and executes its steps through a <see cref="SagaDriver"/>.</summary>
[Reentrant, GrainType(GrainTypes.Saga)]
internal sealed class SagaGrain(
    SagaRegistry registry,
    SagaCatalog catalog,
    ICommandTargets targets,
    IOptions<SagaOptions> options,
    SagaTransport transport,
    IClusterMembershipService membership,
    ILocalSiloDetails local,
    ClusterRelease release,
    ILogger<SagaGrain> logger)
    : RecordGrain<SagaState>(SagaState.Type), ISagaGrain, IClearedGrain, ISagaHost, IDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    // A saga that is deactivated during a call sends it again, so under lasting memory pressure a slow call would never end.
    private static readonly TimeSpan AwakeInCall = TimeSpan.FromHours(1);
    private static readonly TimeSpan AwakeAfterCall = TimeSpan.FromSeconds(1);

    private readonly SagaOptions _options = options.Value;
    private SagaDriver? _driver;
    private int _calls;

    public string Process { get; } = local.SiloAddress.ToParsableString();

    protected override bool IsEssential => false;

    protected override bool IsSpent => Cell.Image.State?.IsFinal() is not false;

    private SagaDriver Driver => _driver ?? throw RecordFaults.NoMemory();

    private string Definition => Key.Kind[SagaKeys.KindPrefix.Length..];

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        if (!IsLoaded) return;
        if (Cell.Image.State is { } state && registry.Of(state).Blueprint is null) await catalog.FindAsync(SagaVersion.Of(state), cancellationToken);
        var receipts = LegacyStepReceipts.From(ServiceProvider);
        _driver = new SagaDriver(Key, Cell, registry, this, _options, transport.TimeOf(Key), logger, receipts, transport.LimitsOf(Key));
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

    public void Dispose() => _driver?.Dispose();

    public override Task WakeAsync(CancellationToken cancellationToken) => Driver.WakeAsync();

    public Task<SagaReply> StartAsync(StartSaga request, CancellationToken cancellationToken)
        => StartAsync(request, signal: null, cancellationToken);

    public async Task<SagaReply> SignalOrStartAsync(SignalSaga signal, StartSaga start, CancellationToken cancellationToken)
    {
        var started = await StartAsync(start, signal, cancellationToken);
        return started is SagaReply.Done { Created: false } ? await SignalAsync(signal, cancellationToken) : started;
    }

    public Task<SagaReply> DescribeAsync(CancellationToken cancellationToken) => DescribeAsync(withCalls: true, cancellationToken);

    private async Task<SagaReply> DescribeAsync(bool withCalls, CancellationToken cancellationToken)
    {
        var image = await ReadAsync();
        return image.State is { } state
            ? new SagaReply.Done(Describe(state) with { Calls = withCalls ? CallsOf(state) : [] })
            : new SagaReply.Refused(await catalog.NewestAsync(Definition, cancellationToken) is null ? registry.RefuseUnknown(Definition) : SagaDecisions.NotFound());
    }

    public async Task<SagaReply> ActAsync(ActOnSaga request, CancellationToken cancellationToken)
    {
        if (SagaRules.Validate(request) is { } refusal) return new SagaReply.Refused(refusal);
        var blueprint = Cell.Image.State is { } state ? registry.Of(state).Blueprint : null;
        var reader = new SagaActionReader(Key.Key, blueprint, targets);
        var by = CalledBy.Current.Name;
        var writes = false;
        var outcome = await SagaActionReceipts.ExecuteOnceAsync(Cell, request, (image, now) =>
        {
            var (action, wrong) = reader.Read(request, image.State);
            var decision = wrong is null
                ? SagaOperatorMachine.Act(image, blueprint?.Plan, action, _options, Process, now, by)
                : SagaDecisions.Refuse(image, wrong);
            writes = decision.Writes;
            return decision;
        });
        if (outcome is null) return await DescribeAsync(withCalls: false, cancellationToken);

        // Only an activation that has written may execute the saga.
        if (writes && outcome.Refusal is null) Driver.Drive();
        else await Cell.ConfirmAsync();
        return ReplyOf(outcome);
    }

    public async Task<SagaReply> SignalAsync(SignalSaga request, CancellationToken cancellationToken)
    {
        var blueprint = Cell.Image.State is { } state ? registry.Of(state).Blueprint : null;
        if (blueprint is not null)
        {
            var (payload, refusal) = blueprint.ReadSignal(request.Name, request.Payload);
            if (refusal is not null) return new SagaReply.Refused(refusal);
            request = request with { Payload = SagaRepeats.PayloadOf(Cell.Image.State!, blueprint, request.Name, payload) };
        }

        var by = CalledBy.Current.Name;
        var hadEnded = Cell.Image.State?.IsFinal();
        var outcome = await Cell.ExecuteAsync(
            (image, now) => SagaSignals.Signal(image, blueprint?.Plan, request, _options, Process, now, by));
        if (outcome.Action is not SagaAction.None || outcome.Image.State?.IsFinal() != hadEnded) Driver.Drive();
        else await Cell.ConfirmAsync();
        return ReplyOf(outcome);
    }

    public async Task<SagaReply> AwaitAsync(TimeSpan wait, CancellationToken cancellationToken)
    {
        if (Cell.Image.State is { } state && !state.IsFinal())
        {
            await HoldAsync(Driver.Ended, wait < WaitMax ? wait : WaitMax, cancellationToken);
        }

        return await DescribeAsync(withCalls: false, cancellationToken);
    }

    public async Task<ImmutableArray<SagaHistoryEntry>?> HistoryAsync(CancellationToken cancellationToken)
        => (await ReadAsync()).State?.History;

    public async Task<SagaPlan?> PlanAsync(CancellationToken cancellationToken)
        => (await ReadAsync()).State is { } state && !ClearingMachine.IsPurged(state) && registry.Of(state).Blueprint is { } blueprint
            ? SagaPath.Describe(state, blueprint.Plan)
            : null;

    public Task<Clearing> ClearAsync(ClearRecord request, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current.Name;
        return request.CommitAsync(Cell, (image, now) => ClearingMachine.Clear(image, now, request.SkipsPurged, Key.Key, by));
    }

    public bool HasEnded(string process)
        => membership.CurrentSnapshot.GetSiloStatus(SiloAddress.FromParsableString(process)) is SiloStatus.None or SiloStatus.Dead;

    public async Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        _calls++;
        KeepAwake(AwakeInCall);
        try
        {
            return await transport.SendAsync(Key, command, call, cancellationToken);
        }
        finally
        {
            if (--_calls == 0) KeepAwake(AwakeAfterCall);
        }
    }

    public void Deactivate() => DeactivateOnIdle();

    private async Task<SagaReply> StartAsync(StartSaga request, SignalSaga? signal, CancellationToken cancellationToken)
    {
        if ((await catalog.NewestAsync(Definition, cancellationToken) ?? await OwnBlueprintAsync()) is not { } newest)
        {
            return new SagaReply.Refused(registry.RefuseUnknown(Definition));
        }

        if (SagaRules.ValidateTags(request.Tags) is { } wrongTags) return new SagaReply.Refused(wrongTags);

        // A new saga needs a valid input. For an existing one, only the hash of the input is compared with that of the first start.
        var (input, refusal) = newest.ReadInput(Key.Key, request.Input);
        var hash = LegacySagas.MatchInput(Cell.Image.State, registry, Key.Key, request.Input)
            ?? SagaRepeats.HashOfInput(Cell.Image.State, newest, request.Input);
        var nonce = request.Nonce is { } bits ? SagaNonces.From(bits) : SagaNonces.New();
        var origin = new SagaOrigin(nonce, SagaTrace.Current, CalledBy.Current.Name)
        {
            OwnKeys = CanHaveOwnKeys(newest),
            Chain = SagaChain.Of(CalledBy.Current),
        };
        if (signal is not null && refusal is null)
        {
            (var payload, refusal) = newest.ReadSignal(signal.Name, signal.Payload);
            origin = origin with { Signal = signal with { Payload = payload } };
        }

        var outcome = await Cell.ExecuteAsync((image, now) => refusal is null || image.Exists
            ? SagaMachine.Start(image, newest.Plan, request with { Input = input }, hash, _options, Process, now, origin)
            : SagaDecisions.Refuse(image, refusal));
        if (outcome.Created)
        {
            SagaInstruments.Started(Definition);
            Driver.Drive();
        }
        else
        {
            await Cell.ConfirmAsync();
        }

        // An earlier attempt of the same call may have started it.
        return ReplyOf(outcome with { Created = outcome.Image.State?.Start == nonce });
    }

    /// <summary>A silo of an earlier release could take the saga over, and would send another key.</summary>
    private bool CanHaveOwnKeys(SagaBlueprint blueprint)
    {
        var callsServices = blueprint.Plan.Steps.Any(step => step.Do == SagaCommand.HttpKind || step.Undo == SagaCommand.HttpKind);
        return callsServices && blueprint is not JsonBlueprint && !release.IsKnownToLack(ClusterFeature.OwnKeys);
    }

    /// <summary>A repeated start finds its saga also after the definition was deleted.</summary>
    private async Task<SagaBlueprint?> OwnBlueprintAsync()
    {
        await Cell.ConfirmAsync();
        return Cell.Image.State is { } state ? registry.Of(state).Blueprint : null;
    }

    private async Task RetireWhenEndedAsync()
    {
        await Driver.Ended;
        RetireIfSpent();
    }

    // A saga that has ended never changes, so the state in memory is current.
    private Task<RecordImage<SagaState>> ReadAsync() => Cell.Image.State is { } state && state.IsFinal()
        ? Cell.ExecuteAsync(static (image, _) => Decide.Keep<SagaState, RecordImage<SagaState>>(image))
        : Cell.ReadAsync(static (image, _) => image);

    private SagaReply ReplyOf(SagaOutcome outcome) => outcome.Refusal is { } refusal
        ? new SagaReply.Refused(refusal)
        : new SagaReply.Done(Describe(outcome.Image.State!), outcome.Created);

    private SagaDescription Describe(SagaState state) => registry.Of(state).Blueprint is { } blueprint
        ? SagaDescriptions.Of(Key.Key, state, blueprint.Plan) with { Undo = SagaPath.StepsToUndo(state, blueprint.Plan) }
        : SagaDescriptions.Of(Key.Key, state);

    private ImmutableArray<SagaCall> CallsOf(SagaState state)
        => registry.Of(state).Blueprint is { } blueprint ? OpenCalls.Describe(Key.Key, state, blueprint, _options) : [];
}
