using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Testing.Contracts;

/// <summary>Finds what the recorded types could store and the current ones cannot read.</summary>
/// <param name="recorded">The recorded contract.</param>
/// <param name="withFields">Whether the public fields of the current types count, as they do in results and signals.</param>
internal sealed class ContractComparison(Contract recorded, bool withFields = false)
{
    private const string Convert = "convert it in IUpgradable.Upgrade";

    private static readonly string[] Texts =
        ["char", "bytes", "Guid", "Uri", "DateTime", "DateTimeOffset", "DateOnly", "TimeOnly", "TimeSpan"];

    private static readonly Dictionary<string, string[]> Wider = new()
    {
        ["byte"] = ["short", "int", "long", "decimal", "double"],
        ["short"] = ["int", "long", "decimal", "double"],
        ["int"] = ["long", "decimal", "double"],
        ["long"] = ["decimal"],
        ["float"] = ["double"],
    };

    private readonly ContractSamples _samples = new(recorded);
    private readonly Dictionary<(string Recorded, Type Current), List<Problem>> _objects = [];

    internal List<string> Explain(SortedDictionary<string, Type> roots)
    {
        List<string> problems = [];
        var fields = new ContractComparison(recorded, withFields: true);
        foreach (var (root, name) in recorded.Stored)
        {
            if (roots.TryGetValue(root, out var type))
            {
                var comparison = ContractRoots.HasFields(root, type) ? fields : this;
                problems.AddRange(comparison.Compare(name, type, $"'{root}'").Select(problem => problem.Text));
            }
            else if (ContractRoots.ExplainGone(root) is { } gone)
            {
                problems.Add(gone);
            }
        }

        problems.AddRange(roots.Values.SelectMany(Declarations.ExplainAll).Select(contradiction => $"{contradiction}."));
        return [.. problems.Distinct()];
    }

    private List<Problem> Compare(string name, Type type, string place)
    {
        var shape = JsonShape.Of(type, withFields);
        var isValue = shape is { Kind: JsonTypeInfoKind.None, Values: null };
        var current = isValue ? ContractWriter.NameOfValue(shape) : shape.Name;
        if (isValue && current is Contract.Custom or "JsonElement" or "JsonNode") return [];
        if (name.EndsWith('?') && type.IsValueType && Nullable.GetUnderlyingType(type) is null)
        {
            return [new Problem($"{place} can be stored as null, unlike {current}. Restore the type, or {Convert}.", Witness: null)];
        }

        name = name.TrimEnd('?');
        if (current == Contract.Converted(shape.Name)) return CompareConverted(name, shape, place);

        var before = recorded.Types.GetValueOrDefault(name);
        if (Contract.SplitCollection(name) is var (item, key))
        {
            var kind = key.Length == 0 ? JsonTypeInfoKind.Enumerable : JsonTypeInfoKind.Dictionary;
            if (shape.Kind == kind) return CompareCollection(item, key, shape, place);
        }
        else if (before?.Values is { } values)
        {
            if (shape.Values is not null) return CompareEnum(values.Concat(before.FormerNames ?? []), shape);
            if (type == typeof(string)) return [];
        }
        else if (before is not null)
        {
            if (shape.Kind == JsonTypeInfoKind.Object) return CompareOnce(name, before, shape);
        }
        else if (isValue ? IsReadAs(name, current) : ContainsItself(name, shape))
        {
            return [];
        }

        return [new Problem($"{place} was stored as {name}, and is now {current}. Restore the type, or {Convert}.", _samples.Of(name))];
    }

    /// <summary>What a converter reads is unknown, so it is trusted only with the values of its own type.</summary>
    private List<Problem> CompareConverted(string name, JsonShape shape, string place)
    {
        var current = Contract.Converted(shape.Name);

        // The type may have had another converter or none. "custom" does not say which type it was.
        if (name == current || name == shape.Name || name == Contract.Custom) return [];

        var text = $"{place} was stored as {name}, and is now {shape.Name}. Restore the type, or {Convert}. "
            + $"If the converter of {shape.Name} reads the stored values, replace '{name}' with '{current}' at that place in the file.";
        return [new Problem(text, _samples.Of(name))];
    }

    private static bool IsReadAs(string before, string current)
        => before == current || (current == "string" && Texts.Contains(before)) || Wider.GetValueOrDefault(before, []).Contains(current);

    private static bool ContainsItself(string name, JsonShape shape)
        => name == Contract.Custom && shape.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary
            && shape.Item.Reachable().Contains(shape);

    private List<Problem> CompareCollection(string item, string key, JsonShape shape, string place)
    {
        var items = Compare(item, shape.ItemType, $"An item of {place}")
            .Select(problem => new Problem(problem.Text, _samples.Wrap(problem.Witness?.DeepClone(), key)));
        if (key.Length == 0 || shape.Key.Type == typeof(string)) return [.. items];

        var keys = Compare(key, shape.Key.Type, $"A key of {place}")
            .Select(problem => new Problem(problem.Text, new JsonObject { [$"{problem.Witness}"] = _samples.Of(item) }));
        return [.. items, .. keys];
    }

    private static List<Problem> CompareEnum(IEnumerable<string> values, JsonShape shape) =>
    [
        .. from value in values
           where shape.Values!.Normalize(shape.Values.Rename(value)) is null
           select new Problem($"{shape.Name} lacks the value '{value}'. Put [WasNamed(\"{value}\")] on the value that replaces it.", value),
    ];

    private List<Problem> CompareOnce(string name, TypeContract before, JsonShape shape)
    {
        // A type can contain itself.
        if (!_objects.TryAdd((name, shape.Type), [])) return _objects[(name, shape.Type)];

        var problems = CompareMembers(before, shape).Concat(CompareDeclarations(before, shape)).Concat(CompareDerived(before, shape));
        return _objects[(name, shape.Type)] = [.. problems.Where(problem => !IsUpgraded(problem, shape))];
    }

    private IEnumerable<Problem> CompareMembers(TypeContract before, JsonShape shape)
    {
        foreach (var (name, type) in before.Members ?? [])
        {
            var member = FindStored(shape, name);
            if (member is null && !shape.Removed.Contains(name))
            {
                var text = $"{shape.Name} no longer stores '{name}'. If it was renamed, put [WasNamed(\"{name}\")] on the new member. "
                    + $"If it was removed, put [RemovedMember(\"{name}\")] on {shape.Name}.";
                yield return At(before, name, _samples.Of(type), text);
            }

            if (member is null || member.HasConverter) continue;
            if (ContractWriter.IsSet(member) && before.Sets?.Contains(name) is not true && Contract.SplitCollection(type) is var (item, _))
            {
                var text = $"'{name}' of {shape.Name} was a list, and a set drops repeated items. Restore the type, or {Convert}.";
                yield return At(before, name, new JsonArray(_samples.Of(item), _samples.Of(item)), text);
            }

            foreach (var inner in Compare(type, member.Type, $"'{name}' of {shape.Name}"))
            {
                yield return At(before, name, inner.Witness, inner.Text);
            }
        }

        foreach (var member in shape.Members.Where(member => member.IsRequired))
        {
            if (member.FormerNames.Append(member.Name).Intersect(before.Required ?? []).Any()) continue;

            var witness = _samples.OfObject(before);
            foreach (var name in member.FormerNames.Append(member.Name)) witness.Remove(name);
            var text = $"{shape.Name} requires '{member.Name}', which stored values can lack. "
                + $"Give {member.CodeName} a default value or its former name, or set it in IUpgradable.Upgrade.";
            yield return new Problem(text, witness) { Member = member.Name };
        }
    }

    private IEnumerable<Problem> CompareDeclarations(TypeContract before, JsonShape shape)
    {
        IEnumerable<string> names = [.. before.FormerNames ?? [], .. before.Removed ?? [], .. before.Computed ?? []];
        foreach (var name in names.Where(name => !IsKnown(shape, name)))
        {
            var text = $"Stored values of {shape.Name} can still have '{name}'. "
                + $"Keep its [WasNamed], or put [RemovedMember(\"{name}\")] on {shape.Name}.";
            yield return At(before, name, _samples.Of("string"), text);
        }

        foreach (var name in (before.Removed ?? []).Where(name => FindStored(shape, name) is not null))
        {
            var text = $"Stored values of {shape.Name} can still have the removed member '{name}'. Give the new member another name.";
            yield return At(before, name, _samples.Of("string"), text);
        }

        if (before.Upgrades && shape.Upgrade is null)
        {
            yield return new Problem(
                $"Stored values of {shape.Name} can still need its upgrade. Keep IUpgradable.", _samples.OfObject(before));
        }
    }

    private IEnumerable<Problem> CompareDerived(TypeContract before, JsonShape shape)
    {
        if (before.Discriminator is not { } discriminator)
        {
            if (shape.Discriminator is not { } added || !shape.Type.IsAbstract) yield break;
            var text = $"Stored values of {shape.Name} lack '{added}'. Set it in IUpgradable.Upgrade.";
            yield return new Problem(text, _samples.OfObject(before)) { Member = added };
            yield break;
        }

        foreach (var (name, type) in before.Derived ?? [])
        {
            var derived = shape.Derived.FirstOrDefault(one => one.Name == name && shape.Discriminator == discriminator).Shape;
            var gone = $"No [JsonDerivedType] of {shape.Name} has '{name}' as its '{discriminator}'. Restore it, or {Convert}.";
            var problems = derived is null
                ? [new Problem(gone, _samples.Of(type)) { Member = discriminator }]
                : Compare(type, derived.Type, type);
            foreach (var problem in problems)
            {
                var witness = problem.Witness?.DeepClone() as JsonObject ?? [];
                witness[discriminator] = name;
                yield return problem with { Witness = witness };
            }
        }
    }

    private static MemberShape? FindStored(JsonShape shape, string name)
        => shape.Members.FirstOrDefault(member => member.IsRead && (member.Name == name || member.FormerNames.Contains(name)));

    // A declaration has the spellings of C# and of JSON, and either is enough.
    private static bool IsKnown(JsonShape shape, string name) => JsonShape.SpellingsOf(name)
        .Any(spelling => shape.Find(spelling) is not null || shape.Removed.Contains(spelling) || FindStored(shape, spelling) is not null);

    private Problem At(TypeContract before, string member, JsonNode? value, string text)
    {
        var witness = _samples.OfObject(before);
        witness[member] = value?.DeepClone();
        return new Problem(text, witness) { Member = member };
    }

    /// <summary>An upgrade function counts only for the members that it changes, so that it does not hide later mistakes.</summary>
    private static bool IsUpgraded(Problem problem, JsonShape shape)
    {
        if (shape.Upgrade is not { } upgrade || problem is not { Witness: JsonObject before, Member: { } member }) return false;

        var after = JsonNode.Parse(before.ToJsonString())!.AsObject();
        try
        {
            upgrade(after);
        }
        catch (Exception)
        {
            // It has found an earlier form, and only the made-up values do not suit it.
            return true;
        }

        return before.ContainsKey(member) != after.ContainsKey(member) || !JsonNode.DeepEquals(before[member], after[member]);
    }

    /// <summary>What cannot be read, with a stored value that shows it.</summary>
    private sealed record Problem(string Text, JsonNode? Witness)
    {
        /// <summary>The member of the witness that has the problem.</summary>
        internal string? Member { get; init; }
    }
}
