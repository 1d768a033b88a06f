using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Contracts;

/// <summary>The members that one build stores in a state. Another build compares its own type with them.</summary>
/// <param name="Objects">The state's own object, and then those that it contains.</param>
internal sealed record StateForm(IReadOnlyList<StateForm.Part> Objects)
{
    /// <summary>Stands for a value that has no members.</summary>
    private const int NoObject = -1;

    /// <summary>Equal for two builds whose types store, compute and declare the same names.</summary>
    internal string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(StateJson.Write(Objects))), 0, 8);

    internal static StateForm Of(Type state)
    {
        List<JsonShape> shapes = [];
        List<Part> objects = [];
        NumberOf(JsonShape.Of(state));
        while (objects.Count < shapes.Count) objects.Add(Describe(shapes[objects.Count]));
        return new StateForm(objects);

        Part Describe(JsonShape shape) => new(
            Number(shape.Members.Where(member => member.IsRead).Select(member => (member.Name, member.Shape))),
            shape.Discriminator is null ? null : Number(shape.Derived.Select(derived => (derived.Name, (JsonShape?)derived.Shape))),
            DeclarationsOf(shape));

        SortedDictionary<string, int> Number(IEnumerable<(string Name, JsonShape? Shape)> parts) => new(
            parts.OrderBy(part => part.Name, StringComparer.Ordinal).ToDictionary(part => part.Name, part => NumberOf(part.Shape)),
            StringComparer.Ordinal);

        int NumberOf(JsonShape? shape)
        {
            if (shape?.Innermost is not { Kind: JsonTypeInfoKind.Object } inner) return NoObject;
            if (!shapes.Contains(inner)) shapes.Add(inner);
            return shapes.IndexOf(inner);
        }
    }

    /// <summary>Says which members of this form a type hides from its handlers without a declaration, and what to declare.</summary>
    internal List<string> Explain(Type state)
    {
        List<string> faults = [];
        HashSet<(int, JsonShape)> compared = [];
        Compare(Objects.Count == 0 ? NoObject : 0, JsonShape.Of(state));
        return faults;

        void Compare(int number, JsonShape? type)
        {
            if (number == NoObject || type?.Innermost is not { Kind: JsonTypeInfoKind.Object } shape) return;

            // An upgrade function can do anything with its object.
            if (shape.Upgrade is not null || !compared.Add((number, shape))) return;

            var before = Objects[number];
            foreach (var (name, inner) in before.Members)
            {
                if (FindStored(shape, name) is { } member) Compare(inner, member.Shape);
                else if (ExplainMissing(name, before, shape) is { } fault) faults.Add(fault);
            }

            foreach (var (name, derived) in shape.Derived) Compare(before.Derived?.GetValueOrDefault(name, NoObject) ?? NoObject, derived);
        }
    }

    private static MemberShape? FindStored(JsonShape shape, string name)
        => shape.Members.FirstOrDefault(member => member.IsRead && (member.Name == name || member.FormerNames.Contains(name)));

    private static string? ExplainMissing(string name, Part before, JsonShape shape)
    {
        if (shape.Removed.Contains(name)) return null;
        var remove = $"put [RemovedMember(\"{name}\")] on {shape.Name}.";
        if (shape.Find(name) is { IsComputed: true } computed)
        {
            return $"'{name}' of {shape.Name} was stored, and is now computed, so the next write would replace its values. "
                + $"Give {computed.CodeName} a setter again. If the stored values may go, {remove}";
        }

        var added = shape.Members.Where(member => member.IsRead && !before.Has(member)).ToList();

        // An entity would keep the value, and look renamed to the first build that adds a member.
        if (added.Count == 0) return $"{shape.Name} no longer has '{name}'. If its values are still needed, keep it. Otherwise {remove}";
        return $"{shape.Name} no longer has '{name}', and has gained '{added[0].Name}'. "
            + $"After a rename, put [WasNamed(\"{name}\")] on {(added is [var only] ? only.CodeName : "the new member")}. "
            + $"If its values are still needed, as after a rollback, keep the member. After a removal, {remove}";
    }

    private static string? DeclarationsOf(JsonShape shape)
    {
        List<string> all =
        [
            .. shape.Members.Where(member => member.IsComputed).Select(member => $"computes {member.Name}"),
            .. shape.Members.SelectMany(member => member.FormerNames).Select(name => $"renames {name}"),
            .. shape.Removed.Select(name => $"removes {name}"),
        ];
        if (shape.Upgrade is not null) all.Add("upgrades");
        return all.Count == 0 ? null : string.Join(", ", all.Order(StringComparer.Ordinal));
    }

    /// <summary>One object of a form.</summary>
    /// <param name="Members">The stored members, each with the number of the object that it has or collects.</param>
    /// <param name="Derived">The numbers of its derived types, by their discriminators; null if it is not polymorphic.</param>
    /// <param name="Declarations">Only for the hash, so that a build which drops a declaration is compared again.</param>
    internal sealed record Part(SortedDictionary<string, int> Members, SortedDictionary<string, int>? Derived, string? Declarations)
    {
        internal bool Has(MemberShape member) => Members.ContainsKey(member.Name) || member.FormerNames.Any(Members.ContainsKey);
    }
}
