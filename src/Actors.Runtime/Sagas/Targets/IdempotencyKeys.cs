using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Sagas.Definitions;
using Actors.Upgrades;

namespace Actors.Sagas.Targets;

/// <summary>The idempotency key of a request: the step's own, or else one that is made from its request id.</summary>
internal static class IdempotencyKeys
{
    internal const int LengthMax = 255;

    internal static string Of(StepCall call, SagaCommand command)
    {
        if (LegacyOwnKeys.AreJoined(call, command)) return LegacyOwnKeys.Join(OwnKeys(command), Generate(call));
        return OwnKeyOf(call, command) ?? Generate(call);
    }

    /// <summary>
    /// The key as the service sees it: in another header, the same text is no repeat. The default header adds nothing, because stored
    /// fingerprints were made without it.
    /// </summary>
    internal static string WithHeader(StepCall call, SagaCommand command)
    {
        var key = Of(call, command);
        return IdempotencyHeader.IsDefault(command) ? key : $"{IdempotencyHeader.Of(command).ToUpperInvariant()}\n{key}";
    }

    /// <summary>The key that the definition has chosen for the request; null if it is sent with a generated one.</summary>
    internal static string? OwnKeyOf(StepCall call, SagaCommand command)
    {
        if (!UsesOwn(call, command) || OwnKeyOf(command) is not { } own) return null;
        return call.NewKeys == 0 ? own : Renew(own, call.NewKeys);
    }

    internal static string? OwnKeyOf(SagaCommand command) => OwnKeys(command) is [var key] ? key : null;

    /// <summary>For an undo: the key of its step.</summary>
    internal static string OfUndone(StepCall undo)
    {
        var step = undo.Undone();
        if (step.Step.Do != SagaCommand.HttpKind) return Generate(step);
        if (StepCommands.Make(step, out var command) is not null) return Generate(step);
        return UsesOwn(step, command) ? Of(step, command) : Generate(step);
    }

    /// <summary>Returns the headers of a request without its own key.</summary>
    internal static ImmutableDictionary<string, string> Remove(SagaCommand command)
        => command.Headers?.RemoveRange(command.Headers.Keys.Where(header => IdempotencyHeader.Is(header, command))) ?? [];

    /// <summary>
    /// Returns what is wrong with the request's own key, or null. The text does not have the key, which may have a secret.
    /// </summary>
    internal static string? Validate(StepCall call, SagaCommand command)
    {
        var own = OwnKeys(command);
        if (own is [] || !UsesOwn(call, command)) return null;

        var header = IdempotencyHeader.Of(command);
        if (own is not [var key]) return $"The request has {own.Count} headers '{header}'. Use one.";
        if (ValidateText(key, command) is { } wrong) return wrong;

        // The service would answer the undo with the step's response, and undo nothing.
        var isReused = call.Attempt.Undo && key == OfUndone(call);
        return isReused ? $"The undo has the same '{header}' as its step. Give it another one." : null;
    }

    internal static string? ValidateText(string key, SagaCommand command)
    {
        const string Rule =
            "Use 1 to 255 printable ASCII characters, without a space at either end. Uri.EscapeDataString makes any id fit.";
        var header = IdempotencyHeader.Of(command);
        if (string.IsNullOrWhiteSpace(key)) return $"The '{header}' is empty. {Rule}";
        if (key.Length > LengthMax) return $"The '{header}' has {key.Length} characters. {Rule}";
        return HttpCall.IsHeaderValue(key) && key == key.Trim()
            ? null
            : $"The '{header}' has characters that a header cannot carry. {Rule}";
    }

    /// <summary>An operator can still find the request at its service, because the new key begins like the old one.</summary>
    private static string Renew(string own, int number)
    {
        var renewed = $"{own}~{number}";
        return renewed.Length <= LengthMax ? renewed : AttemptKeys.Hash(renewed);
    }

    private static bool UsesOwn(StepCall call, SagaCommand command) => !LegacyOwnKeys.AreJoined(call, command);

    private static List<string> OwnKeys(SagaCommand command)
        => [.. (command.Headers ?? []).Where(header => IdempotencyHeader.Is(header.Key, command)).Select(header => header.Value)];

    private static string Generate(StepCall call) => AttemptKeys.Hash(call.RequestId);
}
