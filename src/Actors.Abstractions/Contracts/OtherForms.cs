using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>
/// Finds the texts in which other builds send the same value: with former names, and without members that have their default. A receipt
/// keeps only a hash of its request, so a repeat from another build is recognized by trying them.
/// </summary>
internal sealed class OtherForms
{
    private const int FormsMax = 256;

    /// <summary>Limits the work for large values.</summary>
    private const int TotalLengthMax = 4 * 1024 * 1024;

    private readonly JsonNode _current;
    private readonly JsonShape _shape;

    /// <summary>Whether members may be left out. A former name is the same request in any case.</summary>
    private readonly bool _mayOmit;

    /// <summary>The spellings of each member and enum value, the current one first. Null leaves a member out.</summary>
    private readonly OrderedDictionary<(JsonShape Owner, string Name), List<string?>> _spellings = [];

    private OtherForms(JsonNode current, Type type, bool mayOmit)
    {
        _current = current;
        _mayOmit = mayOmit;
        _shape = JsonShape.Of(type);
    }

    /// <summary>
    /// Returns a request's text as this build writes it, without the marks of secrets. Null if it does not fit the type, or if writing
    /// would lose a member.
    /// </summary>
    internal static string? Normalize(string json, Type type)
    {
        try
        {
            var written = SecretJson.Reveal(JsonSerializer.Serialize(ActorsJson.ReadSent(json, type), type, ActorsJson.Stored));
            return IsPartOf(ParseSent(json, type), Parse(written)) ? written : null;
        }
        catch (Exception)
        {
            // The type's constructor and properties can refuse a text with any exception. That only means that it is no form of the value.
            return null;
        }
    }

    /// <summary>Returns texts that this build reads as the same value; none if this one is not valid.</summary>
    internal static IEnumerable<string> Of(string json, Type type)
    {
        if (TryParseSent(json, type) is not { } sent) return [];

        // Items are paired by their places, which a set changes. So the result must still be the same value.
        var written = Normalize(json, type);
        var whole = written is null ? null : Respell(Parse(written), sent);
        var isSame = whole is not null && Normalize(whole.ToJsonString(), type) == written;
        var formsMax = Math.Min(FormsMax, TotalLengthMax / (written ?? json).Length);
        return new OtherForms(isSame ? whole! : sent, type, mayOmit: isSame).Find(formsMax);
    }

    private static JsonNode? TryParseSent(string json, Type type)
    {
        try
        {
            // Half of a surrogate pair is only found by writing it.
            return Parse(ParseSent(json, type)?.ToJsonString() ?? "null");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    internal static JsonNode? Parse(string json)
        => JsonNode.Parse(json, documentOptions: new() { AllowDuplicateProperties = false, MaxDepth = ActorsJson.DepthMax });

    private static JsonNode? ParseSent(string json, Type type) => Parse(SecretJson.Reveal(StoredJson.Modernize(json, type)));

    // Single values are not compared: times and ids have several spellings, and converters are trusted.
    private static bool IsPartOf(JsonNode? part, JsonNode? whole) => (part, whole) switch
    {
        (JsonObject some, JsonObject all) => some.All(member => all.ContainsKey(member.Key) && IsPartOf(member.Value, all[member.Key])),
        (JsonArray some, JsonArray all) => some.Count == all.Count && some.Zip(all).All(items => IsPartOf(items.First, items.Second)),
        _ => true,
    };

    /// <summary>Returns the written text with the caller's own spelling of each single value, because that is what was hashed.</summary>
    private static JsonNode? Respell(JsonNode? written, JsonNode? sent) => (written, sent) switch
    {
        (JsonObject all, JsonObject some) => new JsonObject(all.Select(member => KeyValuePair.Create(
            member.Key, Respell(member.Value, some.ContainsKey(member.Key) ? some[member.Key] : member.Value)))),
        (JsonArray all, JsonArray some) => new JsonArray([.. all.Zip(some, Respell)]),
        _ => sent?.DeepClone(),
    };

    private IEnumerable<string> Find(int formsMax)
    {
        var current = Write([]);
        var expected = Normalize(current, _shape.Type);

        // Renames come first, and then the last members, because new ones are usually appended.
        var places = _spellings.Reverse().OrderByDescending(place => place.Value.Skip(1).Any(name => name is not null));
        List<Dictionary<(JsonShape, string), string?>> forms = [[]];
        yield return current;
        foreach (var (place, spellings) in places.Where(place => place.Value.Count > 1).Take(formsMax).ToList())
        {
            var earlier = forms.ToList();
            foreach (var spelling in spellings.Skip(1).Where(one => IsSame(place, one)))
            {
                foreach (var form in earlier)
                {
                    if (forms.Count >= formsMax) yield break;
                    forms.Add(new(form) { [place] = spelling });
                    yield return Write(forms[^1]);
                }
            }
        }

        bool IsSame((JsonShape, string) place, string? spelling)
            => !_mayOmit || Normalize(Write(new() { [place] = spelling }), _shape.Type) == expected;
    }

    private string Write(Dictionary<(JsonShape, string), string?> form) => Rewrite(_current, _shape, form)!.ToJsonString();

    private JsonNode? Rewrite(JsonNode? node, JsonShape? shape, Dictionary<(JsonShape, string), string?> form) => (node, shape) switch
    {
        (JsonObject members, { Kind: JsonTypeInfoKind.Object }) => RewriteObject(members, shape, form),
        (JsonObject entries, { Kind: JsonTypeInfoKind.Dictionary }) => RewriteDictionary(entries, shape, form),
        (JsonArray items, { Kind: JsonTypeInfoKind.Enumerable })
            => new JsonArray([.. items.Select(item => Rewrite(item, shape.Item, form))]),
        (JsonValue value, { Values.HasFormerNames: true }) => RewriteEnum(value.ToString(), shape, form),
        _ => node?.DeepClone(),
    };

    private JsonObject RewriteObject(JsonObject members, JsonShape declared, Dictionary<(JsonShape, string), string?> form)
    {
        var shape = declared.ShapeOf(members);
        var written = new JsonObject();
        foreach (var (name, value) in members)
        {
            var member = shape.Find(name);
            if (member is not null) _spellings.TryAdd((shape, name), SpellingsOf(member));
            if (form.GetValueOrDefault((shape, name), name) is { } chosen) written[chosen] = Rewrite(value, member?.Shape, form);
        }

        return written;
    }

    private JsonObject RewriteDictionary(JsonObject entries, JsonShape shape, Dictionary<(JsonShape, string), string?> form)
    {
        return new JsonObject(entries.Select(entry => KeyValuePair.Create(KeyOf(entry.Key), Rewrite(entry.Value, shape.Item, form))));

        string KeyOf(string key) => shape.Key.Values is { HasFormerNames: true } ? RewriteEnum(key, shape.Key, form) : key;
    }

    // A value of flags has several names.
    private string RewriteEnum(string value, JsonShape shape, Dictionary<(JsonShape, string), string?> form)
        => string.Join(", ", value.Split(", ").Select(name => RewriteEnumName(name, shape, form)));

    private string? RewriteEnumName(string value, JsonShape shape, Dictionary<(JsonShape, string), string?> form)
    {
        var former = shape.Values!.FormerNames.Where(pair => pair.Current == value)
            .Select(pair => WireNames.Policy.ConvertName(pair.Former));
        _spellings.TryAdd((shape, value), [value, .. former]);
        return form.GetValueOrDefault((shape, value), value);
    }

    private List<string?> SpellingsOf(MemberShape member)
        => member.IsRequired || !_mayOmit ? [member.Name, .. member.FormerNames] : [member.Name, .. member.FormerNames, null];
}
