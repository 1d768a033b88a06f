using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Streams;

/// <summary>Finds the .NET types that have the name of an event, and knows how they relate to the type that a grain wants.</summary>
internal static class EventTypes
{
    private static readonly Type[] Plain = [typeof(string), typeof(int), typeof(long), typeof(double), typeof(decimal), typeof(Guid)];
    private static readonly ConcurrentDictionary<Type, ILookup<string, Type>> Relatives = [];
    private static readonly ConcurrentDictionary<Type, bool> Bases = [];
    private static readonly ConcurrentDictionary<Assembly, HashSet<string>> NamesByAssembly = [];

    /// <summary>The type that an event of this name has unless its envelope names another; null if there is not exactly one.</summary>
    internal static Type? FindDefault(string name)
        => FindRelatives(typeof(object), name).Where(IsSerializable).ToList() is [var only] ? only : null;

    /// <summary>The types with this name whose events can be for a grain that wants the type.</summary>
    internal static Type[] FindRelatives(Type wanted, string name) => [.. RelativesOf(wanted)[name]];

    /// <summary>The types that had this name before, and whose events can be for a grain that wants the type.</summary>
    internal static Type[] FindRenamed(Type wanted, string name)
        => [.. RelativesOf(wanted).SelectMany(types => types).Where(type => Declarations.FormerNamesOf(type).Contains(name))];

    /// <summary>Whether this silo has any type of this name, in the assembly of the wanted one or in one that Orleans knows.</summary>
    internal static bool Exists(Type wanted, string name)
        => RelativesOf(typeof(object)).Contains(name) || NamesByAssembly.GetOrAdd(wanted.Assembly, IndexNames).Contains(name);

    /// <summary>The name by which an envelope identifies a type. It has no version, so that the next build finds the type too.</summary>
    internal static string ExactNameOf(Type type) => $"{type.FullName}, {type.Assembly.GetName().Name}";

    /// <summary>The name of the type without its namespace and assembly, as an event would have it.</summary>
    internal static string ShortNameOf(string exactName) => WireNames.Policy.ConvertName(exactName.Split(',', '[')[0].Split('.', '+')[^1]);

    // An event that was published as a base type with a discriminator has the name of that base.
    internal static bool AreRelated(Type wanted, Type type)
        => type.IsAssignableTo(wanted)
            || type.GetCustomAttributes<JsonDerivedTypeAttribute>()
                .Any(derived => derived.DerivedType.IsAssignableTo(wanted));

    /// <summary>Whether a grain that wants this type expects events of other types.</summary>
    internal static bool IsBase(Type wanted) => wanted.IsAbstract || Bases.GetOrAdd(wanted, HasSubclass);

    /// <summary>Whether a type with the name of the published one is a reader's own copy of it, perhaps of another version.</summary>
    internal static bool IsCopy(Type wanted, Type published)
    {
        if (AreSiblings(wanted, published)) return false;
        var sent = MembersOf(published).Select(member => member.Name).ToHashSet();
        var read = MembersOf(wanted);
        var lacking = read.Where(member => !sent.Contains(member.Name)).ToList();
        var shared = read.Count - lacking.Count;
        if (lacking.Count == 0 || shared == sent.Count) return true;
        return shared > 0 && !lacking.Exists(member => member.IsRequired && !member.IsSetNullable);
    }

    // Nobody copies a record within one assembly and hierarchy. A copy in another assembly may well share a marker interface.
    private static bool AreSiblings(Type one, Type other)
        => one.Assembly == other.Assembly && OwnBasesOf(one).Any(other.IsAssignableTo);

    private static IEnumerable<Type> OwnBasesOf(Type type)
    {
        List<Type> bases = [.. type.GetInterfaces()];
        for (var part = type.BaseType; part is not null; part = part.BaseType) bases.Add(part);
        return bases.Where(part => !EventMembers.IsOfFramework(part));
    }

    private static IList<JsonPropertyInfo> MembersOf(Type type) => ActorsJson.Options.GetTypeInfo(type).Properties;

    private static bool HasSubclass(Type wanted) => RelativesOf(wanted).SelectMany(types => types).Any(type => type.IsSubclassOf(wanted));

    private static bool IsSerializable(Type type)
        => Plain.Contains(type) || type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);

    private static ILookup<string, Type> RelativesOf(Type wanted) => Relatives.GetOrAdd(wanted, IndexRelatives);

    private static ILookup<string, Type> IndexRelatives(Type wanted)
    {
        var types = AppDomain.CurrentDomain.GetAssemblies()
            .Where(assembly => assembly.IsDefined(typeof(ApplicationPartAttribute)))
            .Union(wanted == typeof(object) ? [] : [wanted.Assembly])
            .SelectMany(LoadableTypes);
        return types.Union(Plain).Where(type => AreRelated(wanted, type)).ToLookup(WireNames.Of);
    }

    private static HashSet<string> IndexNames(Assembly assembly) => [.. LoadableTypes(assembly).Select(WireNames.Of)];

    private static IEnumerable<Type> LoadableTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException exception)
        {
            // A type that cannot be loaded cannot be that of an event.
            return exception.Types.OfType<Type>();
        }
    }
}
