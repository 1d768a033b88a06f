using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Telemetry;

namespace Actors;

/// <summary>
/// What is stored with work about the request that has caused it. Each kind of work has one field for it, named "metadata". No request
/// id, receipt or hash depends on it.
/// </summary>
/// <param name="Trace">The W3C <c>traceparent</c> of the request; null if nobody records it.</param>
/// <param name="Context">The request's context; null if it is empty.</param>
[GenerateSerializer, Immutable, Alias("Actors.Metadata")]
internal sealed record Metadata(
    [property: Id(0), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Trace = null,
    [property: Id(1), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ActorsContext? Context = null)
{
    /// <summary>That of the running code; null if it has neither a trace nor a context.</summary>
    internal static Metadata? Current => Of(Traces.Current, ActorsContext.Current);

    /// <summary>Returns null if there is nothing to store.</summary>
    internal static Metadata? Of(string? trace, ActorsContext? context)
    {
        if (context is { Count: > 0 }) return new Metadata(trace, context);
        return trace is null ? null : new Metadata(trace);
    }

    /// <summary>Reads the text of a column.</summary>
    /// <exception cref="JsonException">The text is damaged.</exception>
    internal static Metadata? Parse(string? json) => json is null ? null : JsonSerializer.Deserialize<Metadata>(json, ActorsJson.Options);

    /// <summary>Returns the text of a column.</summary>
    internal string ToJson() => JsonSerializer.Serialize(this, ActorsJson.Options);
}
