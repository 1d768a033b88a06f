using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Records;

namespace Actors;

/// <summary>
/// The JSON of commands, replies and HTTP bodies: members in camelCase, enum values in kebab-case. Reading is strict. It refuses unknown,
/// repeated and missing members, nulls for non-nullable members, numbers in strings or out of range, and more than 64 levels. The values of members
/// with <see cref="SecretAttribute"/> are marked, so that the HTTP API can hide them.
/// </summary>
public static class ActorsJson
{
    /// <summary>The deepest nesting that is read or written.</summary>
    public const int DepthMax = 64;

    /// <summary>The serializer options. They are read-only.</summary>
    public static JsonSerializerOptions Options { get; } = Create();

    /// <summary>
    /// The options for stored values. Builds before and after this one read them too, so unknown members are ignored and missing ones get
    /// their default. Entities, sagas and subscribers also check that this loses nothing.
    /// </summary>
    public static JsonSerializerOptions Stored { get; } = CreateStored();

    /// <summary>
    /// The options for commands, inputs and signals. A member that is declared as nullable can be missing, because a sender of an earlier
    /// build does not know it.
    /// </summary>
    internal static JsonSerializerOptions Sent { get; } = CreateSent();

    /// <summary>Writes a value as JSON text.</summary>
    public static string Write<T>(T value) => JsonSerializer.Serialize(value, Options);

    /// <summary>
    /// Writes a command or an input, also with null for a member that must not be null: the silo then refuses it, and its reply names the member.
    /// </summary>
    public static string WriteRequest(object value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return JsonSerializer.Serialize(value, value.GetType(), Stored);
    }

    /// <summary>Reads JSON text.</summary>
    /// <exception cref="JsonException">The text is not valid JSON, or does not match <typeparamref name="T"/>.</exception>
    public static T Read<T>(string json) => (T)Read(json, typeof(T), Options);

    /// <summary>Reads JSON text that this or another build has stored.</summary>
    /// <exception cref="JsonException">The text does not match <typeparamref name="T"/>.</exception>
    public static T ReadStored<T>(string json) => (T?)SecretJson.Read(json, typeof(T), Stored)
        ?? throw new JsonException("The value must not be null.");

    /// <summary>Reads a command, an input or a signal.</summary>
    /// <exception cref="JsonException">The text is not valid JSON, does not match the type, or would lose something.</exception>
    internal static object ReadSent(string json, Type type)
    {
        var value = Read(json, type, Sent);
        StoredJson.Default.RequireExactRequest(json, type, value);
        return value;
    }

    /// <exception cref="JsonException">The text is not valid JSON, or does not match the type.</exception>
    internal static object Read(string json, Type type, JsonSerializerOptions options)
    {
        try
        {
            return SecretJson.Read(json, type, options) ?? throw new JsonException("The value must not be null.");
        }
        catch (NotSupportedException exception)
        {
            // The serializer throws this for an object without the "$type" that its declared type needs.
            StoredJson.CheckDerivedTypes(json, type, options.IncludeFields);
            throw new JsonException("An object has no type discriminator, such as '$type'. Add it.", exception);
        }
    }

    /// <summary>Returns a copy of options that also writes and reads public fields, for the results and signals of sagas.</summary>
    internal static JsonSerializerOptions WithFields(JsonSerializerOptions plain)
    {
        var options = new JsonSerializerOptions(plain)
        {
            IncludeFields = true,
            TypeInfoResolver = plain.TypeInfoResolver!.WithAddedModifier(AlwaysWriteFields),
        };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>Writes fields that ask to be omitted when they are null or default. Otherwise they would look lost.</summary>
    private static void AlwaysWriteFields(JsonTypeInfo type)
    {
        foreach (var member in type.Properties)
        {
            if (member.AttributeProvider is not FieldInfo field || !DataFields.IsOnlyForSagas(field)) continue;
            if (DataFields.IsOmittedWhenEmpty(field)) member.ShouldSerialize = null;
        }
    }

    private static JsonSerializerOptions CreateSent()
    {
        var options = new JsonSerializerOptions(Options)
        {
            TypeInfoResolver = Options.TypeInfoResolver!.WithAddedModifier(static type =>
            {
                foreach (var member in type.Properties) member.IsRequired = member.IsRequired && !MayBeLeftOut(member);
            }),
        };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>
    /// Code without nullable annotations does not say which members may be null, and [JsonRequired] says that one must be sent.
    /// </summary>
    internal static bool MayBeLeftOut(JsonPropertyInfo member)
    {
        if (member.AttributeProvider is MemberInfo declared && declared.IsDefined(typeof(JsonRequiredAttribute))) return false;
        var annotations = new NullabilityInfoContext();
        var nullability = (member.AssociatedParameter?.AttributeProvider ?? member.AttributeProvider) switch
        {
            ParameterInfo parameter => annotations.Create(parameter),
            PropertyInfo property => annotations.Create(property),
            FieldInfo field => annotations.Create(field),
            _ => null,
        };
        return nullability?.WriteState == NullabilityState.Nullable;
    }

    private static JsonSerializerOptions CreateStored()
    {
        var options = new JsonSerializerOptions(Options)
        {
            RespectNullableAnnotations = false,
            RespectRequiredConstructorParameters = false,
            TypeInfoResolver = Options.TypeInfoResolver!.WithAddedModifier(static type =>
            {
                foreach (var member in type.Properties) member.IsRequired = false;
            }),
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
        };
        options.MakeReadOnly();
        return options;
    }

    private static JsonSerializerOptions Create()
    {
        var options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            AllowDuplicateProperties = false,
            AllowOutOfOrderMetadataProperties = true,
            // The JSON is never part of an HTML page, so quotes and non-ASCII letters need no escaping.
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            MaxDepth = DepthMax,
            NumberHandling = JsonNumberHandling.Strict,
            PropertyNameCaseInsensitive = false,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { DerivedValues.Refuse, SecretJson.Mark } },
            UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        };
        options.Converters.Add(ConverterRegistry.Loaded);
        options.Converters.Add(new FiniteNumberConverter());
        options.Converters.Add(new FiniteSingleConverter());
        options.Converters.Add(new JsonStringEnumConverter(WireNames.Policy, allowIntegerValues: false));
        options.MakeReadOnly();
        return options;
    }
}

/// <summary>
/// Refuses to write a value of a derived type as its base type: the serializer would leave out the members of the derived type.
/// </summary>
internal static class DerivedValues
{
    /// <summary>A modifier of the serializer's metadata.</summary>
    internal static void Refuse(JsonTypeInfo info)
    {
        var declared = info.Type;
        if (info.Kind != JsonTypeInfoKind.Object || declared.IsValueType || declared.IsSealed || info.PolymorphismOptions is not null) return;
        info.OnSerializing += value =>
        {
            var type = value.GetType();
            if (type == declared) return;
            throw new NotSupportedException(
                $"A {type.Name} cannot be written as a {declared.Name}: its own members would be lost. "
                + $"Put [JsonDerivedType(typeof({type.Name}), \"{type.Name}\")] on {declared.Name}, or declare the member as {type.Name}.");
        };
    }
}

/// <summary>Refuses numbers such as 1e400, which the serializer would read as infinity and could never write again.</summary>
internal sealed class FiniteNumberConverter : JsonConverter<double>
{
    public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var number = reader.GetDouble();
        return double.IsFinite(number) ? number : throw new JsonException();
    }

    public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
}

/// <summary>Does for <see cref="float"/> what <see cref="FiniteNumberConverter"/> does for <see cref="double"/>.</summary>
internal sealed class FiniteSingleConverter : JsonConverter<float>
{
    public override float Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var number = reader.GetSingle();
        return float.IsFinite(number) ? number : throw new JsonException();
    }

    public override void Write(Utf8JsonWriter writer, float value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
}
