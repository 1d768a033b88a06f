using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Records;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Refuses a message that loses a value because this process lacks its JSON converter. A silo that has the converter cannot read what was
/// written without it.
/// </summary>
internal static class LostValues
{
    private const string Advice = $"Register its converter with a {nameof(JsonConvertersAttribute)} on the assembly that declares your "
        + "commands, inputs and signals, so that this process and the silos both load it.";

    private static readonly JsonSerializerOptions Probe = new(ActorsJson.Stored)
    {
        TypeInfoResolver = ActorsJson.Stored.TypeInfoResolver!.WithAddedModifier(StopAtLoss),
    };

    /// <exception cref="ActorsException">The message loses a value.</exception>
    internal static void Refuse(object message)
    {
        if (FindLost(message) is not { } lost) return;

        var detail = $"{TypeNames.Of(message.GetType())} could never be delivered. It has a value of the type {TypeNames.Of(lost)}, "
            + $"whose data JSON does not keep. {Advice}";
        throw new ActorsException(new Refusal(ActorsErrorCode.InvalidRequest, detail));
    }

    /// <summary>Unlike other messages, a signal keeps its public fields.</summary>
    /// <exception cref="ActorsException">The payload loses a value.</exception>
    internal static void RefuseSignal(object payload)
    {
        if (SagaJson.Of(payload.GetType()).Loss is not null) Refuse(payload);
    }

    /// <summary>A type is checked once. If it has a fault, the value decides: a null or an empty list loses nothing.</summary>
    private static Type? FindLost(object message)
    {
        if (JsonRoundTrip.Explain(message.GetType(), ActorsJson.Options).Count == 0) return null;
        try
        {
            JsonSerializer.Serialize(Stream.Null, message, message.GetType(), Probe);
            return null;
        }
        catch (LostValueException exception)
        {
            return exception.Lost;
        }
    }

    private static void StopAtLoss(JsonTypeInfo info)
    {
        if (info.Kind != JsonTypeInfoKind.Object) return;

        // A sender's own class can write all its data through getters, for a silo that reads it with another class.
        var isOwn = ConverterRegistry.UsesActors(info.Type.Assembly);
        if (isOwn && info.Properties.Count > 0) return;

        // Only finished metadata says which members a constructor restores.
        var isLost = new Lazy<bool>(() => DataFields.ExplainLost(info).Any());
        info.OnSerializing += _ =>
        {
            if (isLost.Value) throw new LostValueException(info.Type);
        };
    }

    private sealed class LostValueException(Type lost) : Exception
    {
        internal Type Lost => lost;
    }
}
