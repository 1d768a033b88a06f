using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// The user's state. An immutable state is kept as an object and written as JSON only when it is stored, so a busy entity writes JSON once
/// per commit and not once per command. A mutable state is kept as JSON and each command gets its own copy, because a handler may change
/// its state and then refuse, or run again.
/// </summary>
[JsonConverter(typeof(EntityValueConverter))]
internal sealed class EntityValue
{
    private readonly Type? _type;
    private object? _object;
    private string? _json;

    // The text in the form of this build; null until it is known that the stored text fits.
    private string? _current;
    private KeptMembers? _kept;

    private EntityValue(object? value, Type? type, string? json)
    {
        _object = value;
        _type = type;
        _json = json;
    }

    internal string Json => _json ??= StateJson.WriteWhole(_object!, _type!);

    /// <param name="state">The state.</param>
    /// <param name="replaced">The state that it was made from. Its members that this build does not know are kept.</param>
    internal static EntityValue Of<T>(T state, EntityValue? replaced = null)
        where T : class
    {
        var immutable = Immutability.Of<T>() ? state : null;
        if (immutable is not null && replaced?._kept is null) return new EntityValue(state, typeof(T), null);

        var current = StateJson.WriteWhole(state, typeof(T));
        var (json, kept) = replaced?._kept is { } unknown ? StoredJson.Merge(current, unknown) : (current, null);
        return new EntityValue(immutable, typeof(T), json) { _current = current, _kept = kept };
    }

    internal static EntityValue Parse(string json) => new(null, null, json);

    /// <exception cref="JsonException">The stored text does not fit the type.</exception>
    internal T As<T>()
        where T : class
    {
        if (_object is T known) return known;
        if (_current is not null) return StateJson.Read<T>(_current);

        (var state, _current, _kept) = StateJson.Checked.Read(Json, typeof(T), JsonOrigin.State);
        if (Immutability.Of<T>()) _object = state;
        return (T)state;
    }

    /// <summary>Returns why the stored text does not fit the type, or null if it does.</summary>
    internal Refusal? Validate<T>()
        where T : class
    {
        if (_object is T || _current is not null) return null;
        try
        {
            As<T>();
            return null;
        }
        catch (JsonException exception)
        {
            var detail = $"This build cannot read the entity, so nothing was changed. {exception.Message}";
            return new Refusal(ActorsErrorCode.StateUnreadable, detail) { Thrown = UpgradeException.CauseOf(exception) }
                .With("path", exception.Path ?? "$");
        }
    }
}

internal sealed class EntityValueConverter : JsonConverter<EntityValue>
{
    public override EntityValue Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using var document = JsonDocument.ParseValue(ref reader);
        return EntityValue.Parse(document.RootElement.GetRawText());
    }

    // The same serializer has written or read the text, so it is valid.
    public override void Write(Utf8JsonWriter writer, EntityValue value, JsonSerializerOptions options)
        => writer.WriteRawValue(value.Json, skipInputValidation: true);
}
