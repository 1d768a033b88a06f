using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Actors.Sagas.Definitions;

namespace Actors.Sagas.Targets;

/// <summary>The <c>Idempotency-Key</c> of a request: the step's own, or else one that is made from its request id.</summary>
internal static class IdempotencyKeys
{
    internal const int LengthMax = 255;

    private const string Header = IdempotencyHeader.Name;

    internal static string Of(StepCall call, SagaCommand command)
    {
        if (OwnKeyOf(call, command) is { } own) return own;

        // Earlier releases sent both, and the key of a running saga must not change.
        return string.Join(", ", [.. OwnKeys(command), Generate(call)]);
    }

    /// <summary>The key that the definition has chosen for the request; null if it is sent with a generated one.</summary>
    internal static string? OwnKeyOf(StepCall call, SagaCommand command) => UsesOwn(call) ? OwnKeyOf(command) : null;

    internal static string? OwnKeyOf(SagaCommand command) => OwnKeys(command) is [var key] ? key : null;

    /// <summary>For an undo: the key of its step.</summary>
    internal static string OfUndone(StepCall undo)
    {
        var step = undo.Undone();
        var mayHaveOwn = UsesOwn(step) && step.Step.Do == SagaCommand.HttpKind;
        return mayHaveOwn && StepCommands.Make(step, out var command) is null ? Of(step, command) : Generate(step);
    }

    internal static ImmutableDictionary<string, string> Remove(ImmutableDictionary<string, string>? headers)
        => headers?.RemoveRange(headers.Keys.Where(IdempotencyHeader.Is)) ?? [];

    /// <summary>
    /// Returns what is wrong with the request's own key, or null. The text does not have the key, which may have a secret.
    /// </summary>
    internal static string? Validate(StepCall call, SagaCommand command)
    {
        var own = OwnKeys(command);
        if (own is [] || !UsesOwn(call)) return null;
        if (own is not [var key]) return $"The request has {own.Count} headers '{Header}'. Use one.";
        if (ValidateText(key) is { } wrong) return wrong;

        // The service would answer the undo with the step's response, and undo nothing.
        var isReused = call.Attempt.Undo && key == OfUndone(call);
        return isReused ? $"The undo has the same '{Header}' as its step. Give it another one." : null;
    }

    internal static string? ValidateText(string key)
    {
        const string Rule =
            "Use 1 to 255 printable ASCII characters, without a space at either end. Uri.EscapeDataString makes any id fit.";
        if (string.IsNullOrWhiteSpace(key)) return $"The '{Header}' is empty. {Rule}";
        if (key.Length > LengthMax) return $"The '{Header}' has {key.Length} characters. {Rule}";
        return HttpCall.IsHeaderValue(key) && key == key.Trim()
            ? null
            : $"The '{Header}' has characters that a header cannot carry. {Rule}";
    }

    private static bool UsesOwn(StepCall call) => call.State.OwnKeys || call.Blueprint is JsonBlueprint;

    private static List<string> OwnKeys(SagaCommand command)
        => [.. (command.Headers ?? []).Where(header => IdempotencyHeader.Is(header.Key)).Select(header => header.Value)];

    /// <summary>A short key of ASCII characters, because services limit it: the id of a saga can have any characters.</summary>
    private static string Generate(StepCall call)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(call.RequestId)).AsSpan(0, 16));
}
