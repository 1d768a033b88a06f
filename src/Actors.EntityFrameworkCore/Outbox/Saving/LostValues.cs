using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Records;
using Actors.Sagas;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Finds values that a message loses because this process lacks their JSON converter. A silo with such a command or input starts only if
/// it has the converter, which cannot read what was written without it, so those are refused. A signal arrives if no step reads it, and
/// an input of another type may fit, so those get a warning.
/// </summary>
internal sealed partial class LostValues(ILogger logger)
{
    private const string Advice = $"Register its converter with a {nameof(JsonConvertersAttribute)} on the assembly that declares your "
        + "commands, inputs and signals, so that this process and the silos both load it.";

    private static readonly JsonSerializerOptions Probe = new(ActorsJson.Stored)
    {
        TypeInfoResolver = ActorsJson.Stored.TypeInfoResolver!.WithAddedModifier(StopAtLoss),
    };

    private readonly ConcurrentDictionary<Type, bool> _reported = [];

    /// <exception cref="ActorsException">The command or input loses a value.</exception>
    internal static void Refuse(object message)
    {
        if (FindLost(message) is not { } lost) return;

        var detail = $"{TypeNames.Of(message.GetType())} could never be delivered. {Explain(lost)} {Advice}";
        throw new ActorsException(new Refusal(ActorsErrorCode.InvalidRequest, detail));
    }

    /// <exception cref="ActorsException">The input has the saga's own type, and loses a value.</exception>
    internal void CheckInput(Type definition, object input)
    {
        if (IsInputOf(definition, input.GetType())) Refuse(input);
        else if (FindLost(input) is { } lost) Report(input.GetType(), Explain(lost));
    }

    internal void CheckSignal(object payload)
    {
        if (SagaJson.Of(payload.GetType()).Loss is { } loss) Report(payload.GetType(), loss);
    }

    private static bool IsInputOf(Type? definition, Type input)
    {
        if (definition is null) return false;
        var isBase = definition.IsGenericType && definition.GetGenericTypeDefinition() == typeof(SagaDefinition<>);
        return isBase ? definition.GenericTypeArguments[0] == input : IsInputOf(definition.BaseType, input);
    }

    private static string Explain(Type lost) => $"It has a value of the type {TypeNames.Of(lost)}, whose data JSON does not keep.";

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

    private void Report(Type type, string loss)
    {
        if (_reported.TryAdd(type, true)) LogLost(TypeNames.Of(type), loss, Advice);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox has got a {Type} that JSON cannot restore, so its saga may refuse it. {Loss} "
            + "If the type is a library's: {Advice}")]
    private partial void LogLost(string type, string loss, string advice);

    private sealed class LostValueException(Type lost) : Exception
    {
        internal Type Lost => lost;
    }
}
