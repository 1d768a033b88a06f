using Actors.Attempts;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>Reads a caller's start, and brings it into the form that <see cref="SagaMachine.Start"/> takes.</summary>
internal readonly struct StartReader(string id, SagaBlueprint blueprint, SagaRegistry registry, SagaOptions options)
{
    /// <param name="request">The start.</param>
    /// <param name="signal">The signal that comes with it, or null.</param>
    /// <param name="existing">The saga with this id, or null.</param>
    /// <param name="now">The current time.</param>
    /// <param name="child">The parent's request, if the saga is a child; otherwise null.</param>
    internal ReadStart Read(StartSaga request, SignalSaga? signal, SagaState? existing, DateTimeOffset now, ChildRequest? child = null)
    {
        var sent = request.IsEvent ? blueprint.InputOfEvent(request.Input) : request.Input;
        var (input, refusal) = blueprint.ReadInput(id, sent);
        var hash = LegacySagas.MatchInput(existing, registry, id, request.Input)
            ?? SagaRepeats.HashOfInput(existing, blueprint, request.Input);
        var nonce = AttemptKeys.NonceOf(request.Nonce ?? AttemptKeys.NewNonce());
        var origin = new SagaOrigin(nonce, AttemptTrace.Current, CalledBy.Current.Name)
        {
            DerivedNonce = DerivedNonces.Of(blueprint.Plan, id, hash, options.KeySecret),
            OwnKeys = CanHaveOwnKeys(),
            Context = ActorsContext.Current,
            Chain = SagaOrigin.ChainOf(CalledBy.Current.Chain, blueprint.Plan),
        };
        if (child is not null) origin = AsChild(origin, child);

        var sendsOwnKeys = origin.OwnKeys || blueprint is JsonBlueprint;
        if (existing is null && sendsOwnKeys) refusal ??= SharedKeys.CheckStart(id, blueprint, input);
        refusal ??= StartTimes.Validate(blueprint, id, input, now);
        if (refusal is null) origin = origin with { Deadline = StartTimes.DeadlineOf(blueprint, id, input) };
        if (signal is not null && refusal is null)
        {
            (var payload, refusal) = blueprint.ReadSignal(signal.Name, signal.Payload);
            origin = origin with { Signal = signal with { Payload = payload } };
        }

        return new ReadStart(request with { Input = input }, hash, origin, refusal);
    }

    private static SagaOrigin AsChild(SagaOrigin origin, ChildRequest child) => origin with
    {
        DerivedNonce = SagaNonces.OfChild(child.Parent),
        Parent = child.Parent,
        Recovery = child.Lost is { } lost ? new SagaRecovery(lost.Epoch, Cursor: 0, lost.Since, Refusals: 0) : null,
    };

    /// <summary>A definition in JSON always uses its own keys.</summary>
    private bool CanHaveOwnKeys() => blueprint is not JsonBlueprint && DerivedNonces.CallsServices(blueprint.Plan);
}

/// <summary>A start that was read.</summary>
/// <param name="Request">The request, with the input in the form in which it is stored.</param>
/// <param name="InputHash">The hash of the input as it was sent. For an existing saga, only that is compared.</param>
/// <param name="Origin">What a new saga keeps of the call.</param>
/// <param name="Refusal">Why no new saga can start with this input and signal, or null.</param>
internal readonly record struct ReadStart(StartSaga Request, string InputHash, SagaOrigin Origin, Refusal? Refusal)
{
    /// <summary>Starts the saga, finds the one that was started before, or refuses the start.</summary>
    internal SagaDecision Decide(DecisionContext context, SagaBlueprint blueprint)
    {
        if (Refusal is not null && !context.Image.Exists) return SagaDecisions.Refuse(context.Image, Refusal);
        return SagaMachine.Start(context with { KnownPlan = blueprint.Plan }, Request, InputHash, Origin);
    }
}
