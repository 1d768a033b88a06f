using System.Collections.Immutable;
using static Actors.Sagas.SagaRules;

namespace Actors.Sagas.Definitions;

/// <summary>Reads the steps in JSON that call nothing: waits, events and failures.</summary>
internal static class LocalStepReader
{
    /// <summary>Returns null for any other step.</summary>
    internal static JsonStep? Read(DefinitionPart part, string name, PlaceholderScope scope)
    {
        if ((part["signal"] ?? part["signals"]) is not null) return ReadSignals(part, name, scope);
        if ((part["delaySeconds"] ?? part["delayUntil"]) is not null)
        {
            DefinitionReader.AllowDescribed(part, "name", "delaySeconds", "delayUntil");
            return ReadWait(part, name, SagaCommand.DelayKind, "delaySeconds", "delayUntil", scope);
        }

        var local = SagaPlanStep.Create(name, SagaStepClass.Query);
        if (part["emit"] is not null)
        {
            DefinitionReader.AllowDescribed(part, "name", "emit", "body");
            var emit = new EventCall(part, scope);
            return new JsonStep(local with { Do = emit.Kind, Event = emit.Type }, emit);
        }

        if (part["fail"] is null) return null;
        DefinitionReader.AllowDescribed(part, "name", "fail", "detail");
        var fail = new FailCall(part, scope);
        return new JsonStep(local with { Do = fail.Kind, FailCode = fail.Code }, fail);
    }

    private static JsonStep ReadSignals(DefinitionPart part, string name, PlaceholderScope scope)
    {
        var signal = part["signal"];
        DefinitionReader.AllowDescribed(part, "name", signal is null ? "signals" : "signal", "timeoutSeconds", "timeoutAt", "optional");
        var wait = ReadWait(part, name, SagaCommand.SignalKind, "timeoutSeconds", "timeoutAt", scope);
        if (part["optional"]?.Boolean is true) wait = wait with { Plan = wait.Plan with { ContinueOn = [SagaErrorCodes.NoSignal] } };
        if (signal is not null) return wait with { Signal = new DeclaredMembers(signal) };

        var signals = part.Require("signals").Members.Select(one => (one.Name, Members: new DeclaredMembers(one.Part))).ToImmutableArray();
        return wait with { Plan = wait.Plan with { AnyOf = [.. signals.Select(one => one.Name)] }, AnyOf = signals };
    }

    private static JsonStep ReadWait(DefinitionPart part, string name, string kind, string seconds, string date, PlaceholderScope scope)
    {
        var wait = SagaPlanStep.Create(name, SagaStepClass.Wait) with { Do = kind };
        return TimeCall.Read(kind, part, seconds, date, scope) is { } time
            ? new JsonStep(wait.WithComputedTime(), time)
            : new JsonStep(wait with { Timeout = part.Require(seconds).Seconds(WaitMin, WaitMax) });
    }
}
