using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Streams;

/// <summary>A published item as JSON that restores it.</summary>
/// <param name="Name">The type of the event.</param>
/// <param name="Json">The data of the event.</param>
/// <param name="Type">The type as which the JSON is read.</param>
internal sealed record EventData(string Name, string Json, Type Type)
{
    /// <exception cref="ArgumentException">A grain would not get the item as it is.</exception>
    internal static EventData Of<T>(T item)
    {
        if (item is null) throw new ArgumentException("Null cannot be published. Publish a record such as 'PageViewed'.", nameof(item));
        var (declared, actual) = (typeof(T), item.GetType());
        var written = WritesDerivedTypes(declared) ? declared : actual;

        // In a stream of objects, a list or an anonymous type has the name of the stream's type.
        var name = Array.Find([WireNames.Of(written), WireNames.Of(declared)], name => Names.ValidateType("event type", name) is null)
            ?? throw Refuse(item, "its name is the type of the event. Publish a record such as 'PageViewed'");
        var writer = new EventWriter();
        var json = writer.Write(item, written);
        var data = new EventData(name, json, LacksDiscriminator(written, actual) ? actual : written);
        data.RequireRestored(item, writer);
        return data;
    }

    private void RequireRestored(object item, EventWriter writer)
    {
        string? loss;
        try
        {
            var restored = SecretJson.Read(Json, Type, ActorsJson.Stored);

            // Writing the item has filled the caches of its getters. This fills those of the restored one.
            JsonSerializer.Serialize(Stream.Null, restored, Type, ActorsJson.Stored);
            loss = ValueComparison.FindLoss(item, restored, writer);
        }
        catch (Exception exception)
        {
            // The type's own constructors and setters can throw anything.
            var faults = JsonRoundTrip.Explain(Type, ActorsJson.Stored).DefaultIfEmpty("The inner exception says why");
            throw Refuse(item, $"it cannot be read back from JSON. {string.Join(". ", faults)}", exception);
        }

        if (loss is not null) throw Refuse(item, loss);
    }

    /// <summary>Whether [JsonDerivedType] or a converter says how derived types are written.</summary>
    private static bool WritesDerivedTypes(Type declared)
        => declared != typeof(object)
            && ActorsJson.Options.GetTypeInfo(declared) is { PolymorphismOptions: not null } or { Kind: JsonTypeInfoKind.None };

    private static bool LacksDiscriminator(Type written, Type actual)
        => ActorsJson.Options.GetTypeInfo(written).PolymorphismOptions is { } polymorphism
            && !polymorphism.DerivedTypes.Any(derived => derived.DerivedType == actual && derived.TypeDiscriminator is not null);

    private static ArgumentException Refuse(object item, string reason, Exception? cause = null)
        => new($"A {TypeNames.Of(item.GetType())} cannot be published: {reason}.", nameof(item), cause);
}
