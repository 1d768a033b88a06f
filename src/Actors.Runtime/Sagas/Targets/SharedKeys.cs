using System.Collections.Immutable;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>Finds own keys that would serve two requests to one host. Its service would answer the second as it did the first.</summary>
internal static class SharedKeys
{
    private const string Advice = "have the same idempotency key for one host. Give each request its own.";

    /// <summary>Stores that the call's key belongs to it, unless an earlier request has it.</summary>
    internal static SagaState Claim(SagaState saga, StepCall call, SagaCommand command)
    {
        foreach (var (key, owner) in ClaimsOf(call, command))
        {
            var owners = saga.KeyOwners ?? ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);
            if (!owners.ContainsKey(key)) saga = saga with { KeyOwners = owners.Add(key, owner) };
        }

        return saga;
    }

    /// <summary>Returns the failure of a call whose key belongs to another request, or null.</summary>
    internal static CallOutcome.Failed? Check(StepCall call, SagaCommand command)
    {
        if (call.State.KeyOwners is not { } owners) return null;
        if (ClaimsOf(call, command).All(claim => owners.GetValueOrDefault(claim.Key, claim.Owner) == claim.Owner)) return null;
        var detail = $"'{call.Name}' and another request of the saga {Advice}";
        return StepFailures.CannotBeMade(SagaErrorCodes.InvalidKey, detail, call.Attempt.InDoubt);
    }

    /// <summary>Checks the keys of all items, before the list of a loop is stored.</summary>
    internal static CallOutcome.Failed? CheckItems(StepCall call, ImmutableArray<LoopItem> items)
    {
        if (call.Kind != SagaCommand.HttpKind) return null;
        var saga = call.State.WithLoop(call.Step.Name, SagaLoop.Of(items, batchSize: 1));
        foreach (var item in items)
        {
            var one = call with { State = saga, Attempt = call.Attempt with { Item = item.Index, InDoubt = false } };

            // Each item is checked again before it is sent, so a loop with generated keys need not make all its commands twice.
            if (StepCommands.Make(one, out var command) is not null || KeyOf(one, command) is null) return null;
            if (Check(one, command) is { } failure) return failure;
            saga = Claim(saga, one, command);
        }

        return null;
    }

    /// <summary>
    /// Refuses a start that gives a step an invalid key, or two steps one key. Keys that depend on results or branches are checked later.
    /// </summary>
    internal static Refusal? CheckStart(string id, SagaBlueprint blueprint, string input)
    {
        var context = new SagaContext(id, input, ImmutableDictionary<string, string>.Empty, Error: null) { IsForecast = true };
        Dictionary<string, string> owners = [];

        // A definition in JSON was checked when it was added.
        var checksLifetimes = blueprint is not JsonBlueprint;
        foreach (var (index, step) in blueprint.Plan.Steps.Index())
        {
            if (step is not { Do: SagaCommand.HttpKind, When: null, Parallelism: null, Class: not SagaStepClass.Query }) continue;
            var request = Forecast(blueprint, index, undo: false, context);
            var checksUndo = checksLifetimes && step.Undo == SagaCommand.HttpKind;
            var undo = checksUndo ? Forecast(blueprint, index, undo: true, context) : null;
            if (ValidateLifetime(request) is { } unsafeKey) return Refuse($"The step '{step.Name}' is not valid. {unsafeKey}");
            if (ValidateLifetime(undo) is { } unsafeUndo) return Refuse($"The undo of '{step.Name}' is not valid. {unsafeUndo}");

            if (request is not { } command) continue;
            if (IdempotencyKeys.OwnKeyOf(command) is not { } own) continue;
            if (IdempotencyKeys.ValidateText(own, command) is { } wrong)
            {
                return Refuse($"The step '{step.Name}' would get an invalid key. {wrong}");
            }

            if (KeyOf(own, command) is not { } key || owners.TryAdd(key, step.Name)) continue;
            return Refuse($"The steps '{owners[key]}' and '{step.Name}' {Advice}");
        }

        return null;

        string? ValidateLifetime(SagaCommand? forecast)
            => checksLifetimes && forecast is { } known ? IdempotencyHeader.ValidateLifetime(known) : null;

        static Refusal Refuse(string detail) => new(ActorsErrorCode.InvalidRequest, detail) { Reason = SagaErrorCodes.InvalidKey };
    }

    /// <summary>An undo also names the key of its step, and its host undoes each such key only once.</summary>
    private static IEnumerable<(string Key, string Owner)> ClaimsOf(StepCall call, SagaCommand command)
    {
        if (command.Http is null) yield break;
        if (KeyOf(call, command) is { } key) yield return (key, OwnerOf(call));
        if (!call.Attempt.Undo || call.Step.Do != SagaCommand.HttpKind) yield break;

        var step = call.Undone();
        if (StepCommands.Make(step, out var sent) is not null) yield break;
        if (KeyOf(IdempotencyKeys.OwnKeyOf(step, sent), command) is { } undone) yield return (undone, OwnerOf(step));
    }

    private static SagaCommand? Forecast(SagaBlueprint blueprint, int step, bool undo, SagaContext context)
    {
        try
        {
            return blueprint.Command(step, undo, context);
        }
        catch (Exception)
        {
            // The request needs what is not known yet. Its key is checked before it is sent.
            return null;
        }
    }

    private static string? KeyOf(StepCall call, SagaCommand command) => KeyOf(IdempotencyKeys.OwnKeyOf(call, command), command);

    /// <summary>Services ignore the key of a GET.</summary>
    private static string? KeyOf(string? own, SagaCommand command)
        => own is null || command.Name == "GET" ? null : RequestFingerprints.Hash($"{HttpSteps.HostOf(command)}\n{own}", bytes: 6);

    private static string OwnerOf(StepCall call) => RequestFingerprints.Hash(call.Name, bytes: 3);
}
