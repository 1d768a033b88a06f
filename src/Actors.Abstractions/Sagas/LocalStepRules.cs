using System.Reflection;
using Actors.Feed;

namespace Actors.Sagas;

/// <summary>What steps may declare that emit an event, fail the saga, or wait for several signals, in C# and in JSON.</summary>
internal static class LocalStepRules
{
    internal const int EventBytesMax = 64 * 1024;
    internal const string BuiltInEventPrefix = "saga-";

    private const int SignalsMax = 16;

    // A definition that fails with a code which a later release has added must stay valid.
    private static readonly HashSet<string> ReservedCodes =
    [
        .. typeof(SagaErrorCodes).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(code => code.GetValue(null))
            .OfType<string>()
            .Except([SagaErrorCodes.LockTimeout, SagaErrorCodes.PermitsDiffer]),
        .. RefusalRules.Undecided,
    ];

    /// <summary>Returns what is wrong with a step, as the ends of sentences.</summary>
    internal static IEnumerable<string> Validate(SagaPlanStep step, bool afterPivot)
    {
        if (step is { IsLocal: true, Group: { } group }) yield return $"cannot run in parallel. Move it out of the group '{group}'.";
        if (step.Event is { } type && ValidateEvent(type) is { } wrongEvent) yield return wrongEvent;
        if (step.FailCode is { } code && ValidateFailure(code, afterPivot) is { } wrongFailure) yield return wrongFailure;
        if (step.AnyOf is not { } signals) yield break;

        if (signals.Length is < 2 or > SignalsMax) yield return $"waits for the first of {signals.Length} signals. Use 2 to {SignalsMax}.";
        if (signals.Distinct().Count() < signals.Length) yield return "names a signal twice. Name each signal once.";
        foreach (var signal in signals)
        {
            if (Names.ValidateType("signal name", signal) is { } name) yield return $"cannot have this signal. {name.Detail}";
        }
    }

    /// <summary>The payload of a signal is a result, so no other result can have its name.</summary>
    internal static IEnumerable<string> ValidateSignals(SagaPlan plan)
        => from step in plan.Steps
           from signal in step.AnyOf ?? []
           where plan.Steps.Any(other => other.Name == signal && (other.Do != SagaCommand.SignalKind || other.AnyOf is not null))
           select $"The step '{step.Name}' waits for the signal '{signal}', which is the name of a step. Rename one of them.";

    /// <summary>Returns why no saga can emit a type, as the end of a sentence, or null.</summary>
    internal static string? ValidateEvent(string type)
    {
        if (Names.ValidateType("event type", type) is { } name) return $"cannot emit this event. {name.Detail}";
        var isBuiltIn = type.StartsWith(BuiltInEventPrefix, StringComparison.Ordinal)
            || AuditEvents.Expand([AuditEvents.All]).Contains(type);
        return isBuiltIn ? $"cannot emit '{type}', which is reserved for built-in events. Use a name such as 'order-accepted'." : null;
    }

    private static string? ValidateFailure(string code, bool afterPivot)
    {
        if (Names.ValidateType("code", code) is { } name) return $"cannot fail with this code. {name.Detail}";
        if (ReservedCodes.Contains(code)) return $"cannot fail with '{code}', which is reserved. Use your own code, such as 'rejected'.";
        return afterPivot ? "fails the saga after its pivot, where nothing is undone. Move it before the pivot." : null;
    }
}
