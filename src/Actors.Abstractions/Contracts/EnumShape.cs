using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;

namespace Actors.Contracts;

/// <summary>The names of an enum's values in JSON, and their former names.</summary>
internal sealed class EnumShape
{
    private readonly Type _type;

    internal EnumShape(Type type)
    {
        _type = type;
        var fields = type.GetFields(BindingFlags.Public | BindingFlags.Static);
        Names = [.. fields.Select(NameOf).Distinct()];
        FormerNames =
        [
            .. from field in fields
               from former in field.GetCustomAttributes<WasNamedAttribute>()
               select (former.Name ?? "", NameOf(field)),
        ];
    }

    internal ImmutableArray<string> Names { get; }

    internal ImmutableArray<(string Former, string Current)> FormerNames { get; }

    internal bool HasFormerNames => !FormerNames.IsEmpty;

    /// <summary>Whether two names differ only as those of C#, of JSON, and of the JSON of 0.1.0 do.</summary>
    internal static bool AreAlike(string one, string other) => string.Equals(Bare(one), Bare(other), StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns a value with current names. A value of flags has several.</summary>
    internal string Rename(string value)
    {
        if (!HasFormerNames) return value;
        var parts = value.Split(',', StringSplitOptions.TrimEntries);
        var renamed = Array.ConvertAll(parts, part => FormerNames.FirstOrDefault(pair => AreAlike(pair.Former, part)).Current ?? part);
        return renamed.SequenceEqual(parts) ? value : string.Join(", ", renamed);
    }

    /// <summary>Returns a value as this build writes it, or null if this build cannot read it.</summary>
    internal string? Normalize(string value)
    {
        if (Names.Contains(value)) return value;
        try
        {
            return Write(JsonSerializer.SerializeToElement(value).Deserialize(_type, ActorsJson.Options)!);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string Bare(string name) => string.Concat(name.Where(character => character is not ('-' or '_')));

    private string NameOf(FieldInfo field) => Write(field.GetValue(null)!);

    private string Write(object value) => JsonSerializer.SerializeToElement(value, _type, ActorsJson.Options).GetString()!;
}
