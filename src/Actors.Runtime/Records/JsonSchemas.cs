using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Records;

/// <summary>Creates the JSON schemas of commands, replies and states.</summary>
internal static class JsonSchemas
{
    private static readonly JsonSerializerOptions Described = Describable(ActorsJson.Options);
    private static readonly JsonSerializerOptions DescribedWithFields = ActorsJson.WithFields(Described);

    /// <summary>Returns the schema of a state as JSON text.</summary>
    internal static string Of(Type type) => Export(type, isRequired: null);

    /// <summary>Returns the schema of a command, an input or a signal. It requires the members that a caller must send.</summary>
    internal static string OfRequest(Type type, bool withFields = false)
        => Export(type, member => member.IsRequired && !ActorsJson.MayBeLeftOut(member), withFields);

    /// <summary>Returns the schema of a reply. It requires the members that are always written.</summary>
    internal static string OfReply(Type type) => Export(type, member => member is { Get: not null, ShouldSerialize: null });

    private static string Export(Type type, Func<JsonPropertyInfo, bool>? isRequired, bool withFields = false)
    {
        var options = new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Correct };
        var described = withFields ? DescribedWithFields : Described;
        return described.GetJsonSchemaAsNode(type, options).ToJsonString(ActorsJson.Options);

        JsonNode Correct(JsonSchemaExporterContext context, JsonNode node)
        {
            if (node is not JsonObject schema) return node;

            // Secrets can be sent, but are not shown.
            if (context.PropertyInfo is { } member && SecretJson.IsSecret(member)) schema["writeOnly"] = true;
            if (schema.ContainsKey("type") && FormatOf(context.TypeInfo.Type) is { } format) schema["format"] = format;
            if (isRequired is not null) Require(schema, context.TypeInfo, isRequired);
            return schema;
        }
    }

    // Without a format, generators take an integer for 32 bits, and any other number for a double.
    private static string? FormatOf(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        return Type.GetTypeCode(type) switch
        {
            _ when type.IsEnum => null,
            TypeCode.SByte or TypeCode.Byte or TypeCode.Int16 or TypeCode.UInt16 or TypeCode.Int32 => "int32",
            TypeCode.UInt32 or TypeCode.Int64 => "int64",
            TypeCode.UInt64 => "uint64",
            TypeCode.Single => "float",
            TypeCode.Double => "double",
            TypeCode.Decimal => "decimal",
            _ => null,
        };
    }

    private static void Require(JsonObject schema, JsonTypeInfo type, Func<JsonPropertyInfo, bool> isRequired)
    {
        if (type.Kind != JsonTypeInfoKind.Object || schema["properties"] is not JsonObject described) return;
        var members = type.Properties.Where(member => described.ContainsKey(member.Name)).ToList();

        // A type discriminator is no member.
        var others = (schema["required"]?.AsArray().GetValues<string>() ?? []).Except(members.Select(member => member.Name));
        JsonNode?[] required = [.. others.Concat(members.Where(isRequired).Select(member => member.Name))];
        if (required.Length == 0) schema.Remove("required");
        else schema["required"] = new JsonArray(required);
    }

    // The exporter knows nothing about values with a converter of their own, such as secrets and floating-point numbers.
    private static JsonSerializerOptions Describable(JsonSerializerOptions options)
    {
        var described = new JsonSerializerOptions(options) { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };
        foreach (var converter in options.Converters.OfType<JsonConverter<double>>()) described.Converters.Remove(converter);
        foreach (var converter in options.Converters.OfType<JsonConverter<float>>()) described.Converters.Remove(converter);
        return described;
    }
}
