using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>
/// The text of a command or an input. It has the value of every member, and ends with a list of the members that it does not use. A build
/// that lacks only such members can do the work. A text without a list was not written from a type. README.md has the argument.
/// </summary>
internal static class RequestJson
{
    /// <summary>The last member of the outer object.</summary>
    internal const string Member = "$actors-unused";

    private const string Start = $",\"{Member}\":";
    private const char Computed = '=';
    private const string EmptyEnd = $"{Start}[]}}";

    /// <summary>Writes a request as <see cref="ActorsJson.WriteRequest"/> does, and lists its unused members.</summary>
    /// <exception cref="ActorsException">It exceeds the <see cref="RequestLimit"/>.</exception>
    internal static string Write(object request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return WithList(RequestLimit.Write(request, RequestLimit.Tolerant), request);
    }

    /// <summary>As <see cref="Write"/>, but throws if a member is null that must not be.</summary>
    internal static string WriteChecked(object request) => WithList(RequestLimit.Write(request, RequestLimit.Strict), request);

    /// <summary>As <see cref="WriteChecked"/>. A grain of the application reads its commands itself, so it gets no list.</summary>
    internal static string WriteFor(string kind, object command)
    {
        var json = RequestLimit.Write(command, RequestLimit.Strict);
        return kind.StartsWith($"{GrainTypes.Entity}/", StringComparison.Ordinal) ? WithList(json, command) : json;
    }

    /// <summary>Adds the list to the text that the serializer has written for a request.</summary>
    internal static string WithList(string json, object request)
    {
        if (json is "{}" || JsonShape.Of(request.GetType()).Kind != JsonTypeInfoKind.Object) return json;

        var unused = UnusedMembers.Of(request);
        if (unused.Count == 0) return string.Concat(json.AsSpan(..^1), EmptyEnd);
        return $"{json.AsSpan(..^1)}{Start}{JsonSerializer.Serialize(unused)}}}";
    }

    /// <summary>Returns only the values. They identify the request, and are what users see.</summary>
    internal static string WithoutList(string json) => Split(json).Values;

    /// <summary>Whether the values have more characters than a limit. The list does not count, because its sender never sees it.</summary>
    internal static bool Exceeds(string json, int lengthMax)
    {
        if (json.Length <= lengthMax) return false;
        var start = json.LastIndexOf(Start, StringComparison.Ordinal);

        // Only a text that was not written from a type can have such a long list.
        return start < 0 || start + "}".Length > lengthMax || json.Length - start > lengthMax;
    }

    /// <summary>Returns a text that users see and may send again. An empty list would tell them nothing.</summary>
    internal static string WithoutEmptyList(string json) => json.EndsWith(EmptyEnd, StringComparison.Ordinal) ? WithoutList(json) : json;

    /// <summary>Returns the values, and the paths of the unused members. Those are null for a text without a valid list.</summary>
    internal static (string Values, string[]? Unused) Split(string json)
    {
        if (json.EndsWith(EmptyEnd, StringComparison.Ordinal)) return (string.Concat(json.AsSpan(..^EmptyEnd.Length), "}"), []);
        if (!json.EndsWith("]}", StringComparison.Ordinal)) return (json, null);
        var start = json.LastIndexOf(Start, StringComparison.Ordinal);
        if (start < 0) return (json, null);
        try
        {
            var unused = JsonSerializer.Deserialize<string?[]>(json.AsSpan((start + Start.Length)..^1))!;
            return ($"{json.AsSpan(0, start)}}}", [.. unused.OfType<string>()]);
        }
        catch (JsonException)
        {
            // The name is that of an inner member, or a caller's mistake, which the reader of the values reports.
            return (json, null);
        }
    }

    /// <summary>Whether a type has all of these members, so that none has to be left out before it is read.</summary>
    internal static bool HasAll(JsonShape shape, string[]? paths)
        => Array.TrueForAll(paths ?? [], path => Has(shape, path.TrimStart(Computed)));

    /// <summary>Returns the text that a job or a saga stores for an input that it has read.</summary>
    /// <remarks>The unused members of a newer build stay, because a later build may have another default for them.</remarks>
    internal static string Normalize<TInput>(string sent, TInput input)
        where TInput : class
    {
        var written = ActorsJson.Write(input);
        if (HasAll(JsonShape.Of(typeof(TInput)), Split(sent).Unused)) return WithList(written, input);

        var known = StoredJson.Modernize(sent, typeof(TInput));
        var hasSameForm = JsonNode.DeepEquals(OtherForms.Parse(SecretJson.Hide(known)), OtherForms.Parse(SecretJson.Hide(written)));
        return hasSameForm ? sent : WithList(written, input);
    }

    /// <summary>The path of a member. All items of a collection have the path of that collection.</summary>
    internal static string PathOf(string owner, string member) => owner.Length == 0 ? member : $"{owner}.{member}";

    /// <summary>The entry of a member that the sender computes. Any other entry has its default.</summary>
    internal static string AsComputed(string path) => $"{Computed}{path}";

    private static bool Has(JsonShape shape, string path)
    {
        var owner = shape;
        foreach (var name in path.Split('.'))
        {
            if (owner?.Innermost is not { Kind: JsonTypeInfoKind.Object, Discriminator: null } plain) return false;
            if (plain.Find(name) is not { } member) return false;
            owner = member.Shape;
        }

        return true;
    }
}
