using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>What a text is, which decides how it may differ from its type.</summary>
internal enum JsonOrigin
{
    Unknown = 0,

    /// <summary>A caller's text. Only the declarations are applied; the serializer checks the rest.</summary>
    Request = 1,

    /// <summary>The response of another service, in which unknown and absent members are normal.</summary>
    Response = 2,

    /// <summary>A stored value that is only read, so that its unknown members stay in the store.</summary>
    Stored = 3,

    /// <summary>A stored value that will be replaced, so that its unknown members must be kept.</summary>
    State = 4,

    /// <summary>A result in the description of a saga. It can be a response, or a stored value that has lost its fields.</summary>
    Description = 5,

    /// <summary>A stored command or input. It is carried out, so it must not be read without anything that it uses.</summary>
    Work = 6,

    /// <summary>A text that was written from a type, and that the serializer has read. Only its values are checked.</summary>
    Accepted = 7,
}

/// <summary>
/// Brings one JSON value into the form of its type. README.md has the rules. It throws <see cref="JsonException"/> to refuse.
/// </summary>
/// <param name="origin">What the text is.</param>
/// <param name="unused">The paths of the members that a command or an input lists as unused; null if it has no list.</param>
internal sealed class JsonWalk(JsonOrigin origin, string[]? unused)
{
    /// <summary>Whether the value was changed, or has other members than its type.</summary>
    internal bool Differs { get; private set; }

    /// <summary>Whether the text was written from a type. Reading it must then round no number, and drop no item.</summary>
    private bool MustStayExact => origin is JsonOrigin.Stored or JsonOrigin.State or JsonOrigin.Work or JsonOrigin.Accepted;

    private bool IsRequest => origin is JsonOrigin.Request or JsonOrigin.Accepted;

    /// <summary>Changes a value in place, or returns another one.</summary>
    internal (JsonNode? Value, KeptMembers? Kept) Run(JsonNode? value, JsonShape shape) => Visit(value, shape, new Place("$"));

    private (JsonNode? Value, KeptMembers? Kept) Visit(JsonNode? value, JsonShape shape, Place place, bool isSecretMember = false)
    {
        if (SecretNodes.IsMark(value, shape, isSecretMember) && !ReadsMark(value, shape, isSecretMember))
        {
            // The serializer reads a secret with and without its mark, and the type decides whether it is written with one.
            Differs |= !place.IsSecret;
            return Visit(SecretNodes.Open(value)?.DeepClone(), shape, place with { IsSecret = true });
        }

        if (MustStayExact && shape.IsFractional) CheckNumber(SecretNodes.Open(value), shape, place);
        return (value, shape.Kind) switch
        {
            (JsonObject members, JsonTypeInfoKind.Object) => (value, VisitObject(members, shape, place)),
            (JsonObject entries, JsonTypeInfoKind.Dictionary) => (value, VisitDictionary(entries, shape, place)),
            (JsonArray items, JsonTypeInfoKind.Enumerable) => (VisitList(items, shape, place), null),
            (JsonValue text, _) when shape.Values is not null => (VisitEnum(text, shape, place), null),
            _ => (value, null),
        };
    }

    /// <summary>Whether the serializer reads a single value with its mark: as a secret member, or as JSON of any form.</summary>
    private static bool ReadsMark(JsonNode? mark, JsonShape shape, bool isSecretMember)
    {
        var hasParts = shape.Kind != JsonTypeInfoKind.None || shape.Values is not null;
        return !hasParts && (isSecretMember || SecretNodes.Fits(mark, shape));
    }

    private KeptMembers? VisitObject(JsonObject stored, JsonShape declared, Place place)
    {
        Upgrade(stored, declared, place);
        var shape = FindDerived(stored, declared, place);
        if (shape != declared) Upgrade(stored, shape, place);
        foreach (var removed in shape.Removed.Where(name => shape.Find(name) is not { IsRead: true })) Differs |= stored.Remove(removed);
        foreach (var member in shape.Members) Rename(stored, member, place);

        var unknown = stored.Where(member => member.Key != declared.Discriminator && IsUnknown(member.Key, shape)).ToDictionary();
        if (unknown.Count > 0 && unused is [_, ..]) DropUnused(stored, unknown, shape, place);
        if (!IsRequest) Check(stored, unknown, shape, place);

        var below = new Dictionary<string, KeptMembers>();
        foreach (var member in shape.Members)
        {
            if (member.Shape is not { } part) continue;
            var inner = place with { Path = $"{place.Path}.{member.Name}", IsSecret = place.IsSecret || member.IsSecret };
            inner = inner with { Member = member, Owner = shape, Members = RequestJson.PathOf(place.Members, member.Name) };
            inner = inner with { IsInField = place.IsInField || member.IsOnlyForSagas };
            var kept = VisitChild(stored, member.Name, part, inner, member.IsSecret);
            if (kept is not null) below.Add(member.Name, kept with { IsMarked = member.IsSecret });
        }

        if (MustStayExact && Rewriting.FindMerged(stored, declared, shape) is { } merged) throw Misfits.Merged(place.Path, merged, shape);

        // A list says nothing about the members below a field.
        if (MustStayExact && unused is not null && !place.IsInField) CheckUnread(stored, declared, shape, place);
        if (origin != JsonOrigin.State || place.IsInList || unknown.Count + below.Count == 0) return null;
        var own = unknown.ToDictionary(member => member.Key, member => member.Value?.DeepClone());
        return new KeptMembers(own, below) { Discriminator = declared.Discriminator is { } name ? (name, stored[name]?.ToString()) : null };
    }

    /// <summary>A write would drop a member that is ignored, just like one that the type lacks.</summary>
    private bool IsUnknown(string name, JsonShape shape)
    {
        if (origin == JsonOrigin.Work && shape.SkipsUnknownMembers) return false;
        if (shape.Find(name) is not { } member) return !shape.HasExtensionData;
        return member.IsIgnored && origin is JsonOrigin.State or JsonOrigin.Work;
    }

    private void DropUnused(JsonObject stored, Dictionary<string, JsonNode?> unknown, JsonShape shape, Place place)
    {
        // The sender may have renamed the member that is lacking, and have given it another default.
        var looksRenamed = FindLacking(stored, shape).Count > 0;
        foreach (var (name, value) in unknown.ToList())
        {
            if (!IsUnused(name, place)) continue;
            if (looksRenamed && SecretNodes.Open(value) is not null) continue;
            stored.Remove(name);
            unknown.Remove(name);
            Differs = true;
        }
    }

    private bool IsUnused(string name, Place place)
        => unused!.Contains(RequestJson.PathOf(place.Members, name)) || IsComputedBySender(name, place);

    private bool IsComputedBySender(string name, Place place)
        => unused!.Contains(RequestJson.AsComputed(RequestJson.PathOf(place.Members, name)));

    /// <summary>A value that the sender has not computed was chosen, even a default. This type must arrive at the same.</summary>
    private void CheckUnread(JsonObject stored, JsonShape declared, JsonShape shape, Place place)
    {
        var used = shape.Members.Where(member => !member.IsRead && stored.ContainsKey(member.Name) && IsChosen(member)).ToList();
        if (used.Count == 0 || Rewriting.TryRewrite(stored, declared) is not JsonObject written) return;

        var lost = used.Find(member => !JsonNode.DeepEquals(SecretNodes.Open(stored[member.Name]), SecretNodes.Open(written[member.Name])));
        if (lost is not null) throw Misfits.Unread(place.Path, lost, shape);

        bool IsChosen(MemberShape member) => member.IsIgnored ? !IsUnused(member.Name, place) : !IsComputedBySender(member.Name, place);
    }

    private static List<MemberShape> FindLacking(JsonObject stored, JsonShape shape)
        => [.. shape.Members.Where(member => member.IsRead && member.IsAlwaysWritten && !stored.ContainsKey(member.Name))];

    private KeptMembers? VisitChild(JsonObject parent, string name, JsonShape shape, Place place, bool isSecretMember = false)
    {
        if (parent[name] is not { } child) return null;
        var (value, kept) = Visit(child, shape, place, isSecretMember);

        // Without a mark around the dictionary, the serializer would take this key for one.
        var isSecretDictionary = isSecretMember && shape.Kind == JsonTypeInfoKind.Dictionary;
        if (isSecretDictionary && value is JsonObject entries && entries.ContainsKey(SecretJson.Member))
        {
            Differs |= value == child;
            value = SecretNodes.Mark(entries);
        }

        if (value != child) parent[name] = value;
        return kept;
    }

    private KeptMembers? VisitDictionary(JsonObject entries, JsonShape shape, Place place)
    {
        var below = new Dictionary<string, KeptMembers>();
        foreach (var stored in entries.Select(entry => entry.Key).ToList())
        {
            var key = shape.Key.Values is null ? stored : ReadEnum(stored, shape.Key, place);
            if (key != stored)
            {
                entries.Remove(stored, out var value);
                if (!entries.TryAdd(key, value)) throw Misfits.TwoNames(place.Path, stored, key);
            }

            var inner = place with { Path = place.IsSecret ? $"{place.Path}.*" : $"{place.Path}.{key}" };
            if (VisitChild(entries, key, shape.Item, inner) is { } kept) below.Add(key, kept);
        }

        return below.Count == 0 ? null : new KeptMembers(new Dictionary<string, JsonNode?>(), below);
    }

    private JsonArray VisitList(JsonArray items, JsonShape shape, Place place)
    {
        var item = shape.Item;
        var isPlain = item is { Kind: JsonTypeInfoKind.None, Values: null, IsFractional: false };
        var isCheckedSet = MustStayExact && shape.IsSet;
        var repeats = isCheckedSet ? items.Count - Rewriting.CountDistinct(items) : 0;
        for (var i = 0; i < items.Count && !isPlain; i++)
        {
            var (value, _) = Visit(items[i], item, place with { Path = $"{place.Path}[{i}]", IsInList = true });
            if (value != items[i]) items[i] = value;
        }

        if (isCheckedSet) CheckSet(items, repeats, shape, place);
        return items;
    }

    /// <summary>Only items that a declaration has made equal may be merged, such as two enum values that have become one.</summary>
    private static void CheckSet(JsonArray items, int storedRepeats, JsonShape shape, Place place)
    {
        var expected = Rewriting.CountDistinct(items) + storedRepeats;
        if (Rewriting.TryRewrite(items, shape) is not JsonArray written) return;
        if (written.Count < expected) throw Misfits.Repeated(place.Path, place.Name);
    }

    private static void CheckNumber(JsonNode? number, JsonShape shape, Place place)
    {
        if (number?.GetValueKind() != JsonValueKind.Number || Rewriting.TryRewrite(number, shape) is not { } written) return;
        if (!JsonNode.DeepEquals(number, written)) throw Misfits.Rounded(place.Path, place.Name, shape);
    }

    private JsonValue VisitEnum(JsonValue value, JsonShape shape, Place place)
    {
        if (!value.TryGetValue<string>(out var stored)) return value;
        var current = ReadEnum(stored, shape, place);
        return current == stored ? value : JsonValue.Create(current);
    }

    private string ReadEnum(string stored, JsonShape shape, Place place)
    {
        var renamed = shape.Values!.Rename(stored);
        var current = IsRequest ? renamed : shape.Values.Normalize(renamed);
        Differs |= current != stored;
        return current ?? throw Misfits.UnknownValue(place.Path, place.IsSecret ? SecretJson.Hidden : stored, shape);
    }

    private void Upgrade(JsonObject stored, JsonShape shape, Place place)
    {
        if (shape.Upgrade is not { } upgrade) return;
        Differs = true;
        try
        {
            SecretNodes.ChangeRevealed(stored, shape, upgrade);
        }
        catch (Exception exception)
        {
            throw Misfits.UpgradeFailed(place.Path, shape, exception);
        }
    }

    private JsonShape FindDerived(JsonObject stored, JsonShape declared, Place place)
    {
        if (declared.Discriminator is not { } discriminator) return declared;

        var name = stored[discriminator]?.ToString();
        if (declared.Derived.FirstOrDefault(derived => derived.Name == name).Shape is { } found) return found;

        var isBase = name is null && !declared.Type.IsAbstract;
        if (isBase) return declared;
        if (origin is JsonOrigin.Stored or JsonOrigin.State or JsonOrigin.Work) throw Misfits.UnknownType(place.Path, name, declared);
        if (declared.IgnoresUnknownTypes && !declared.Type.IsAbstract) return declared;
        throw Misfits.NoType(place.Path, isMissing: name is null, declared);
    }

    private void Rename(JsonObject stored, MemberShape member, Place place)
    {
        foreach (var former in member.FormerNames)
        {
            if (!stored.Remove(former, out var value)) continue;
            Differs = true;
            if (stored[member.Name] is not { } current) stored[member.Name] = value;
            else if (value is not null && !JsonNode.DeepEquals(value, current)) throw Misfits.TwoNames(place.Path, former, member.Name);
        }
    }

    private void Check(JsonObject stored, Dictionary<string, JsonNode?> unknown, JsonShape shape, Place place)
    {
        var lacking = FindLacking(stored, shape);
        Differs |= unknown.Count + lacking.Count > 0;

        // A response can omit any field, but no service has meant a tuple of zeros.
        var needsFields = origin != JsonOrigin.Response || shape.IsTuple;
        if (needsFields && shape.FindMissingFields(stored) is [_, ..] fields) throw Misfits.NoFields(place.Path, fields, shape);

        // An unknown member that is null loses nothing.
        var strangers = unknown.Where(member => SecretNodes.Open(member.Value) is not null).Select(member => member.Key).ToList();
        var hasStrangers = strangers.Count > 0 && origin is not (JsonOrigin.Response or JsonOrigin.Description);
        if (hasStrangers && lacking.Count > 0) throw Misfits.Renamed(place.Path, strangers, lacking, shape);
        if (lacking.Find(member => member.IsRequired) is { } required) throw Misfits.Missing(place.Path, required, shape);
        if (hasStrangers && origin == JsonOrigin.State && place.IsInList) throw Misfits.InList(place.Path, strangers[0], shape);

        // Here null can be a choice, because the member may have another default.
        if (origin == JsonOrigin.Work && unknown.Count > 0) throw Misfits.Used(place.Path, unknown.Keys.First(), shape);
    }

    /// <summary>Where a value is. Items of a list have no identity, so nothing can be kept for them.</summary>
    private readonly record struct Place(string Path, bool IsInList = false, bool IsSecret = false)
    {
        internal MemberShape? Member { get; init; }

        internal JsonShape? Owner { get; init; }

        internal bool IsInField { get; init; }

        /// <summary>The path without keys and indexes, as a request lists it.</summary>
        internal string Members { get; init; } = "";

        /// <summary>The nearest member.</summary>
        internal string Name => Member is null ? "it" : $"'{Member.Name}' of {Owner!.Name}";
    }
}
