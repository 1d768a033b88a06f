using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>Marks the secrets in a command that is stored for later, without losing a member of it.</summary>
internal static class SecretMarks
{
    /// <summary>Returns the text as it is if it has no secret, or is not valid.</summary>
    internal static string Add(string json, Type type)
    {
        try
        {
            var tree = OtherForms.Parse(StoredJson.Modernize(json, type));
            var shape = JsonShape.Of(type);

            // Only writing finds the secrets behind a converter, and gives the text that earlier releases stored.
            var written = TryWrite(json, type);
            if (written is not null && !HasUnwrittenMember(tree, shape) && ReadsBack(written, json, type))
            {
                if (!written.Contains(SecretJson.Member, StringComparison.Ordinal)) return json;
                return RequestJson.WithList(written, SecretJson.Read(json, type, ActorsJson.Stored)!);
            }

            var marks = DeclaredSecrets.Mark(tree, shape) + (written is null ? 0 : CopyMarks(OtherForms.Parse(written), tree));
            return marks > 0 ? tree!.ToJsonString(ActorsJson.Stored) : json;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            // The code that uses the value reports what is wrong with it.
            return json;
        }
    }

    private static string? TryWrite(string json, Type type)
    {
        try
        {
            return JsonSerializer.Serialize(SecretJson.Read(json, type, ActorsJson.Stored), type, ActorsJson.Stored);
        }
        catch (Exception)
        {
            // The type's constructor and properties can throw anything. The declarations still tell its secrets.
            return null;
        }
    }

    /// <summary>Whether the written text is read as the same value. A member that is left out as 0 can have another default.</summary>
    private static bool ReadsBack(string written, string sent, Type type)
    {
        if (TryWrite(written, type) is not { } again) return false;
        if (again == written) return true;

        // If a computed member varies, such as the time, only a member that has appeared shows a loss.
        var varies = TryWrite(sent, type) != written;
        return varies && MembersOf(OtherForms.Parse(again)).Count() == MembersOf(OtherForms.Parse(written)).Count();
    }

    /// <summary>Marks the members that are marked in the written text, and returns the number of new marks.</summary>
    private static int CopyMarks(JsonNode? written, JsonNode? sent)
    {
        var secrets = MembersOf(written).Where(member => IsMark(member.Owner[member.Name])).Select(member => member.Path).ToHashSet();
        var unmarked = MembersOf(sent).Where(member => secrets.Contains(member.Path)).ToList();
        return unmarked.Sum(member => DeclaredSecrets.Mark(member.Owner, member.Name)) + ExpandShortForms(written, sent);
    }

    /// <summary>A converter can read a single value and write an object with a secret. Only that object has a place for the mark.</summary>
    private static int ExpandShortForms(JsonNode? written, JsonNode? sent)
    {
        if (written is not JsonObject all || sent is not JsonObject some) return 0;
        var shortOnes = some.Where(member => !MembersOf(member.Value).Any() && HasMark(all[member.Key])).ToList();
        foreach (var (name, _) in shortOnes) some[name] = all[name]!.DeepClone();
        return shortOnes.Count + some.Sum(member => ExpandShortForms(all[member.Key], member.Value));

        static bool HasMark(JsonNode? value) => MembersOf(value).Any(member => member.Name == SecretJson.Member);
    }

    // The items of a list share one path, because a set changes their order.
    private static IEnumerable<(string Path, JsonObject Owner, string Name)> MembersOf(JsonNode? node, string path = "") => node switch
    {
        JsonObject members => members.SelectMany(
            member => MembersOf(member.Value, $"{path}\0{member.Key}").Append(($"{path}\0{member.Key}", members, member.Key))),
        JsonArray items => items.SelectMany(item => MembersOf(item, path)),
        _ => [],
    };

    private static bool HasUnwrittenMember(JsonNode? node, JsonShape shape) => (node, shape.Kind) switch
    {
        (JsonObject marked, _) when IsMark(marked) => HasUnwrittenMember(marked[SecretJson.Member], shape),
        (JsonObject members, JsonTypeInfoKind.Object) => shape.ShapeOf(members).Members.Any(member => IsUnwritten(members, member)),
        (JsonObject entries, JsonTypeInfoKind.Dictionary) => entries.Any(entry => HasUnwrittenMember(entry.Value, shape.Item)),
        (JsonArray items, JsonTypeInfoKind.Enumerable) => items.Any(item => HasUnwrittenMember(item, shape.Item)),
        _ => false,
    };

    // Also behind a converter, which can hand the value back to the serializer.
    private static bool IsUnwritten(JsonObject members, MemberShape member)
    {
        if (!member.IsRead || !members.TryGetPropertyValue(member.Name, out var value)) return false;
        return member.IsNeverWritten || HasUnwrittenMember(value, JsonShape.Of(member.Type));
    }

    private static bool IsMark(JsonNode? value) => value is JsonObject { Count: 1 } members && members.ContainsKey(SecretJson.Member);
}
