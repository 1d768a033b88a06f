using System.Collections.Immutable;
using System.Reflection;
using Actors.Records;
using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Entities.Queries;

/// <summary>An entity type with its indexes, which may be none. It computes their entries from the typed state.</summary>
internal sealed class IndexedType
{
    internal const int IndexesMax = 8;

    private readonly Func<EntityValue, object> _read;

    private IndexedType(Type entity, Type state, string name, ImmutableArray<IndexDefinition> indexes)
    {
        (Class, State, Name, Indexes) = (entity, state, name, indexes);
        _read = typeof(IndexedType).GetMethod(nameof(ReadState), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(state).CreateDelegate<Func<EntityValue, object>>();
    }

    internal Type Class { get; }

    internal Type State { get; }

    internal string Name { get; }

    internal string Kind => EntityAttribute.KindOf(Name);

    internal ImmutableArray<IndexDefinition> Indexes { get; }

    /// <summary>Reads the declarations of a valid entity class. Those that are wrong are reported, and left out.</summary>
    internal static IndexedType Read(Type entity, Action<string> report)
    {
        var state = EntityTypeReader.StateOf(entity)!;
        var name = entity.GetCustomAttribute<EntityAttribute>()!.Type;
        var declared = entity.GetCustomAttributes<IndexedAttribute>().ToList();
        if (declared.Count > IndexesMax) report($"has {declared.Count} indexes. Use at most {IndexesMax}");

        var indexes = new List<IndexDefinition>();
        foreach (var attribute in declared)
        {
            if (ReadMembers(state, attribute, report) is not { } members) continue;
            var index = new IndexDefinition(EntityAttribute.KindOf(name), members, attribute.Version);
            if (indexes.Exists(other => other.Name == index.Name)) report($"has the index ({index.Name}) twice. Remove one");
            else indexes.Add(index);
        }

        return new IndexedType(entity, state, name, [.. indexes.OrderBy(index => index.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Adds the entries of a state to the facets of its row. Reports the exception if the state cannot be read.</summary>
    internal Facets AddEntries(Facets facets, EntityState row, Action<Exception> onFault)
    {
        if (row.State is not { } state) return facets;

        var entries = EntriesOf(() => state);
        if (entries.Fault is { } fault) onFault(fault);
        return facets with { Tags = facets.Tags.AddRange(entries.Tags) };
    }

    /// <summary>Returns the entries of a stored entity, one for each index.</summary>
    internal StateEntries EntriesOf(StoredRecord row) => EntriesOf(() => EntityState.Type.Read(row).State!);

    private static ImmutableArray<StateMember>? ReadMembers(Type state, IndexedAttribute attribute, Action<string> report)
    {
        if (attribute.Members.Length is 0 or > IndexDefinition.MembersMax)
        {
            report($"has an index of {attribute.Members.Length} members. Use 1 to {IndexDefinition.MembersMax}");
            return null;
        }

        var members = new List<StateMember>();
        foreach (var path in attribute.Members)
        {
            if (!StateMember.TryFind(state, path ?? "", out var member, out var fault)) report($"has an invalid index: {fault}");
            else if (members.Exists(other => other.Name == member.Name)) report($"has an index with '{member.Name}' twice. Remove one");
            else members.Add(member);
        }

        return members.Count == attribute.Members.Length ? [.. members] : null;
    }

    private static object ReadState<TState>(EntityValue value)
        where TState : class
        => value.As<TState>();

    private StateEntries EntriesOf(Func<EntityValue> value)
    {
        try
        {
            var state = _read(value());
            return new StateEntries([.. Indexes.Select(index => index.EntryOf(state))], Fault: null);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Users' getters and upgrade functions can throw anything. The row must stay writable, and every query reports it.
            return new StateEntries([.. Indexes.Select(index => EntryTags.Unreadable(index.Id))], exception);
        }
    }
}

/// <summary>The entries of one entity. With a <paramref name="Fault"/>, they say that its state could not be read.</summary>
internal readonly record struct StateEntries(ImmutableArray<string> Tags, Exception? Fault);
