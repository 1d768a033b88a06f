using System.Text.Json.Serialization;

namespace Actors;

/// <summary>
/// Registers an application's JSON converters. Derive an attribute from this one, and put it on the assembly that declares your states,
/// commands and inputs. The converters then apply wherever a process that has loaded this assembly stores or sends a value.
/// </summary>
/// <remarks>A type can have one converter. The types that Actors stores itself, such as numbers, dates and Guids, can have none.</remarks>
/// <example>
/// <code>
/// [assembly: NodaConverters]
///
/// public sealed class NodaConvertersAttribute : JsonConvertersAttribute
/// {
///     public override IEnumerable&lt;JsonConverter&gt; CreateConverters()
///         => new JsonSerializerOptions().ConfigureForNodaTime(DateTimeZoneProviders.Tzdb).Converters;
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Assembly)]
public abstract class JsonConvertersAttribute : Attribute
{
    /// <summary>Creates the converters. If several of them accept a type, the first one is used. It is called once in a process.</summary>
    public abstract IEnumerable<JsonConverter> CreateConverters();
}
