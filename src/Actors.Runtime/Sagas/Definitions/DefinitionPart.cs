using System.Text.Json;

namespace Actors.Sagas.Definitions;

/// <summary>A value in a definition with its JSON pointer (RFC 6901), so that every error can say where it is.</summary>
internal sealed record DefinitionPart(JsonElement Value, string Pointer)
{
    internal string Text => Expect(JsonValueKind.String, "a string").GetString()!;

    internal bool Boolean => Value.ValueKind == JsonValueKind.True || Expect(JsonValueKind.False, "true or false").GetBoolean();

    internal IEnumerable<DefinitionPart> Items => Expect(JsonValueKind.Array, "an array").EnumerateArray().Select((item, i) => Child($"{i}", item));

    internal IEnumerable<(string Name, DefinitionPart Part)> Members
        => Expect(JsonValueKind.Object, "an object").EnumerateObject().Select(member => (member.Name, Child(member.Name, member.Value)));

    /// <summary>An optional member.</summary>
    internal DefinitionPart? this[string name] => Expect(JsonValueKind.Object, "an object").TryGetProperty(name, out var value) ? Child(name, value) : null;

    internal DefinitionPart Require(string name) => this[name] ?? throw Fault($"The member '{name}' is missing. Add it.");

    /// <summary>Refuses all other members.</summary>
    internal void Allow(params string[] names)
    {
        foreach (var (name, part) in Members)
        {
            if (!names.Contains(name)) throw part.Fault($"The member '{name}' is unknown here. Use one of: {string.Join(", ", names)}.");
        }
    }

    internal string OneOf(params string[] words) => words.Contains(Text) ? Text : throw Fault($"'{Text}' is unknown. Use one of: {string.Join(", ", words)}.");

    internal string Name(string what) => Names.ValidateType(what, Text) is { } wrong ? throw Fault(wrong.Detail) : Text;

    internal double Number(double min, double max) => Expect(JsonValueKind.Number, "a number").TryGetDouble(out var number) && number >= min && number <= max
        ? number
        : throw Fault(FormattableString.Invariant($"Use a number from {min} to {max}."));

    internal int Integer(int min, int max) => Number(min, max) is var number && double.IsInteger(number) ? (int)number : throw Fault("Use a whole number.");

    internal TimeSpan Seconds(TimeSpan min, TimeSpan max) => TimeSpan.FromSeconds(Number(min.TotalSeconds, max.TotalSeconds));

    internal DefinitionException Fault(string detail) => new(Pointer, detail);

    private JsonElement Expect(JsonValueKind kind, string name) => Value.ValueKind == kind ? Value : throw Fault($"The value must be {name}.");

    private DefinitionPart Child(string name, JsonElement value)
        => new(value, $"{Pointer}/{name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal)}");
}

/// <summary>A part of a definition is not valid, or cannot be used with the data of a saga.</summary>
internal sealed class DefinitionException(string pointer, string detail) : JsonException(pointer.Length == 0 ? detail : $"At {pointer}: {detail}")
{
    internal string Pointer { get; } = pointer;

    /// <summary>Whether a test for equality has met values of different types.</summary>
    internal bool IsAcrossTypes { get; set; }
}
