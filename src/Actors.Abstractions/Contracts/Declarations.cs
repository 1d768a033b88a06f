using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>Finds declarations about earlier forms of a type that contradict each other or the type.</summary>
internal static class Declarations
{
    private static readonly ConcurrentDictionary<Type, ImmutableArray<string>> KnownNames = new();

    /// <summary>All names of a command or an event, the current one first. Whatever refers to one by its name asks here.</summary>
    internal static ImmutableArray<string> NamesOf(Type type)
        => KnownNames.GetOrAdd(type, static type => [.. FormerNamesOf(type).Prepend(WireNames.Of(type)).Distinct()]);

    /// <summary>The former names of a command or an event, in kebab case.</summary>
    internal static IEnumerable<string> FormerNamesOf(Type type)
        => type.GetCustomAttributes<WasNamedAttribute>().Select(former => WireNames.Policy.ConvertName(former.Name ?? "")).Distinct();

    /// <summary>Returns the problems of one type, without those of its members' types, each without the last full stop.</summary>
    internal static IEnumerable<string> Explain(Type type)
    {
        var shape = JsonShape.Of(type);
        if (shape.Values is { } values) return ExplainValues(shape, values);
        if (shape.Kind == JsonTypeInfoKind.Object) return ExplainMembers(shape).Distinct();

        var declares = !shape.Removed.IsEmpty || type.IsAssignableTo(typeof(IUpgradable));
        if (!declares) return [];
        return [$"{shape.Name} is a collection or has a converter, so [RemovedMember] and IUpgradable have no effect on it. Remove them"];
    }

    /// <summary>As <see cref="Explain"/>, for a type and all types that it contains.</summary>
    internal static IEnumerable<string> ExplainAll(Type type) => JsonShape.Of(type).Reachable().SelectMany(shape => Explain(shape.Type));

    /// <summary>Returns the problems with the former names of an entity's commands.</summary>
    internal static IEnumerable<string> ExplainCommands(IReadOnlyCollection<Type> commands)
    {
        foreach (var command in commands)
        {
            foreach (var former in FormerNamesOf(command))
            {
                var rival = commands.FirstOrDefault(other => other != command && Claims(other, former));
                if (Names.ValidateType("command", former) is not null)
                {
                    yield return $"has the command {command.Name} with the invalid former name '{former}'. Use its record's earlier name";
                }
                else if (rival is not null)
                {
                    yield return $"has two commands that claim '{former}': {command.Name} and {rival.Name}. Remove a [WasNamed]";
                }
            }
        }
    }

    private static bool Claims(Type command, string name) => NamesOf(command).Contains(name);

    private static IEnumerable<string> ExplainMembers(JsonShape shape)
    {
        if (shape.Removed.Contains("")) yield return $"{shape.Name} has a [RemovedMember] without a name. Give it the member's name";
        foreach (var member in shape.Members)
        {
            var place = $"'{member.CodeName}' of {shape.Name}";
            if (member.IsRead && shape.Removed.Contains(member.Name))
            {
                yield return $"{place} is declared as removed. Remove the [RemovedMember], or give the member another name";
            }

            if (!member.FormerNames.IsEmpty && !member.IsRead)
            {
                yield return $"{place} is not stored, so it cannot have [WasNamed]. Remove that";
            }
            foreach (var former in member.FormerNames)
            {
                if (ExplainFormer(shape, member, former) is { } fault) yield return $"{place} {fault}";
            }
        }
    }

    private static string? ExplainFormer(JsonShape shape, MemberShape member, string former)
    {
        if (string.IsNullOrWhiteSpace(former)) return "has a [WasNamed] without a name. Give it the former name";
        if (shape.Find(former) is { } current)
        {
            return $"has the former name '{former}', which is the name of '{current.CodeName}'. Give that member another name";
        }

        if (shape.Removed.Contains(former))
        {
            return $"has the former name '{former}', which is also declared as removed. Keep one of the two";
        }
        var rival = shape.Members.FirstOrDefault(other => other.Name != member.Name && other.FormerNames.Contains(former));
        return rival is null
            ? null
            : $"has the former name '{former}', and so has '{rival.CodeName}'. Copy the value in IUpgradable.Upgrade";
    }

    private static IEnumerable<string> ExplainValues(JsonShape shape, EnumShape values)
    {
        foreach (var (former, current) in values.FormerNames)
        {
            var place = $"The value '{current}' of {shape.Name}";
            var claims = values.FormerNames.Concat(values.Names.Select(name => (Former: name, Current: name)));
            var rival = claims.FirstOrDefault(claim => claim.Current != current && EnumShape.AreAlike(claim.Former, former)).Current;
            if (string.IsNullOrWhiteSpace(former)) yield return $"{place} has a [WasNamed] without a name. Give it the former name";
            else if (rival is not null) yield return $"{place} has the former name '{former}', which also names '{rival}'. Remove it";
        }
    }
}
