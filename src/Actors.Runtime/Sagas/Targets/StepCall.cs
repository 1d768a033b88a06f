using Actors.Commands;
using Actors.Sagas.Definitions;
using Actors.Upgrades;

namespace Actors.Sagas.Targets;

/// <summary>One attempt of a step or of its undo, with the saga that makes it.</summary>
/// <param name="Id">The saga's id.</param>
/// <param name="Blueprint">The saga's definition.</param>
/// <param name="State">The saga.</param>
/// <param name="Attempt">The attempt.</param>
/// <param name="Now">The current time.</param>
internal sealed record StepCall(string Id, SagaBlueprint Blueprint, SagaState State, SagaAttempt Attempt, DateTimeOffset Now)
{
    private const double UsableShare = 0.9;

    /// <summary>
    /// How long a call in doubt is retried. The margin before its receipt expires covers late calls and differing clocks.
    /// </summary>
    internal static readonly TimeSpan DoubtMax = DurableCommand.StepRetention - TimeSpan.FromDays(1);

    /// <summary>How long a service or a method is trusted to remember a key, if the step does not say. Providers promise a day.</summary>
    internal static readonly TimeSpan UsualKeyLifetime = TimeSpan.FromDays(1);

    /// <summary>
    /// The same for a service with a key header of its own, which can forget keys much sooner. Only a stored definition, or a call that is
    /// already in doubt, can lack the lifetime of such a key.
    /// </summary>
    private static readonly TimeSpan UnusualKeyLifetime = TimeSpan.FromHours(1);

    /// <summary>The command, if it was already made. A definition that breaks its contract would make another one each time.</summary>
    internal SagaCommand? Command { get; init; }

    internal SagaPlanStep Step => Blueprint.Plan.Steps[Attempt.Step];

    internal bool IsForward => State.Direction == SagaDirection.Forward;

    /// <summary>The kind of the request's target.</summary>
    internal string Kind => (Attempt.Undo ? Step.Undo : Step.Do)!;

    /// <summary>The service or grain that the request calls; null for other kinds.</summary>
    internal MethodTarget? Callee => Blueprint.CalleeOf(Attempt.Step, Attempt.Undo);

    internal bool CallsGrain => Callee is { IsGrain: true };

    /// <summary>The same for this step, or for its undo, in all sagas of the definition. They share its limits.</summary>
    internal string Destination => $"{State.Definition}/{Step.Name}/{(Attempt.Undo ? "undo" : "do")}";

    /// <summary>No undo follows a refusal of these requests, so their target must also refuse attempts that arrive later.</summary>
    internal bool NeedsLastingRefusal
    {
        get
        {
            if (Attempt.Undo) return false;

            // This repeat decides a step in doubt before its undo.
            if (!IsForward) return true;

            // A late attempt of a query does no harm.
            if (Step.Class == SagaStepClass.Query) return false;
            return SagaRequests.RefusalLasts(Blueprint.Plan, Attempt);
        }
    }

    /// <summary>Tells the request from the saga's others, such as "pin[3]" or "pin[3]/undo". It stays after a refusal.</summary>
    internal string Name => Attempt.RequestNameOf(Step);

    /// <summary>How often an operator has given the request a new key.</summary>
    internal int NewKeys => State.NewKeys?.GetValueOrDefault(Name) ?? 0;

    /// <summary>For an undo: what the saga knows about the request that it undoes. Otherwise null.</summary>
    internal RequestState? UndoneRequest => Attempt switch
    {
        { Undo: false } => null,
        { Item: { } item } => SagaRequests.OfItem(State, Step.Name, item),
        _ => SagaRequests.OfStep(State, Step),
    };

    /// <summary>Whether the step has an effect, and its target may no longer know if it has executed it.</summary>
    internal bool ReceiptMayHaveExpired
    {
        get
        {
            // A child is kept until its parent has ended.
            var kindInDoubt = UndoneRequest is RequestState.InDoubt ? Step.Do : Kind;
            if (SagaCommand.IsChild(kindInDoubt)) return false;
            return Step.Class is not (SagaStepClass.Condition or SagaStepClass.Query) && Now - State.CallSince > DoubtMax;
        }
    }

    /// <summary>The codes of the refusals after which the same request is sent again.</summary>
    internal IReadOnlyList<string> RetriedCodes
    {
        get
        {
            if (Attempt.Undo) return Step.UndoRetry.RetriedCodes;

            // A saga that compensates does not wait for a refused step to succeed.
            return IsForward && !Step.ExpectsRefusals ? Step.Retry.RetriedCodes : [];
        }
    }

    /// <summary>How long the target is trusted to remember the request's key; null if that is as long as receipts last.</summary>
    internal TimeSpan? LifetimeOf(SagaCommand command)
    {
        if (command.KeyLifetime is { } declared) return declared;
        if (!HasOutsideKey(command)) return null;

        var assumed = IdempotencyHeader.IsDefault(command) ? UsualKeyLifetime : UnusualKeyLifetime;

        // A service that works on a request knows its key for as long as it may work.
        var isInProgress = State.InProgressSince?.ContainsKey(Step.Name) is true;
        if (!isInProgress || command.Http?.InProgressMax is not { } working) return assumed;
        return assumed + (working / UsableShare);
    }

    /// <summary>Whether the service may have forgotten the request's key. A tenth of its lifetime is the margin for late calls.</summary>
    internal bool HasOutlivedKey(SagaCommand command)
        => Step.Class != SagaStepClass.Query && Now - State.CallSince > LifetimeOf(command) * UsableShare;

    /// <summary>The same for all attempts of the request.</summary>
    internal string RequestId
    {
        get
        {
            var refusals = State.RefusalsOf(Step.Name).Count;
            var name = refusals == 0 ? Attempt.NameOf(Step) : $"{Step.Name}~{refusals}";
            if (NewKeys > 0) name = $"{name}+{NewKeys}";
            if (LegacyStepIds.Of(State, Id, name, Attempt.Undo) is { } legacy) return legacy;
            return Attempt.Undo
                ? SagaKeys.Undo(State.Definition, Id, State.NonceOf(undo: true), name)
                : SagaKeys.Do(State.Definition, Id, State.NonceOf(undo: false), name);
        }
    }

    /// <summary>For an undo: the step's own call, as the saga made it on its way forward.</summary>
    internal StepCall Undone() => this with
    {
        State = State with { Cause = null },
        Attempt = Attempt with { Undo = false, InDoubt = true },
        Command = null,
    };

    private static bool HasOutsideKey(SagaCommand command) => command.Kind is SagaCommand.HttpKind or SagaCommand.MethodKind;
}
