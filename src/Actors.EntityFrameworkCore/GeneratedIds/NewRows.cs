using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Actors.EntityFrameworkCore;

/// <summary>The generated keys of the rows that a context has added.</summary>
internal sealed class NewRows
{
    private readonly List<GeneratedKey> _all;
    private readonly HashSet<GeneratedKey> _added = [];

    /// <summary>Those that only the save generates. EF Core has generated the others when it began to track their rows.</summary>
    private readonly HashSet<GeneratedKey> _temporary = [];

    /// <summary>The keys that foreign keys wait for, by the names of those, such as "AuthorId".</summary>
    private readonly Dictionary<string, GeneratedKey> _awaited = new(StringComparer.OrdinalIgnoreCase);

    private readonly List<GeneratedKey> _saved;

    internal NewRows(DbContext context)
    {
        _all = GeneratedKey.AllOf(context.Model);
        _saved = _all.FindAll(key => SavedRows.Contains(context, key.Row));
        var keysOfRows = _all.ToLookup(key => key.Row);
        foreach (var entry in context.ChangeTracker.Entries().Where(entry => entry.State is EntityState.Added or EntityState.Modified))
        {
            AddAwaited(entry);
            if (entry.State != EntityState.Added) continue;

            _added.UnionWith(keysOfRows[entry.Metadata]);
            _temporary.UnionWith(keysOfRows[entry.Metadata].Where(key => entry.Property(key.Property).IsTemporary));
        }
    }

    internal bool IsEmpty => _added.Count == 0 && _saved.Count == 0;

    /// <summary>Returns the key that a value has copied too early, or null.</summary>
    internal GeneratedKey? FindKeyOf(UnsetValue value)
    {
        if (_added.FirstOrDefault(key => key.IsNamedBy(value)) is { } named) return named;
        if (_saved.Find(key => key.IsNamedExactlyBy(value)) is { } saved) return saved;
        if (value.IsWhole && _awaited.TryGetValue(value.Name, out var awaited)) return awaited;

        var isOfOtherRow = _all.Exists(key => key.IsNamedWithRow(value));
        var isOtherColumn = _added.Any(key => key.HasOtherColumn(value.Name));
        return isOfOtherRow || isOtherColumn ? null : _temporary.FirstOrDefault(key => key.MayBe(value));
    }

    /// <summary>Returns the key that a result has copied too early, or null. A bare value is an id if its type can hold one.</summary>
    internal GeneratedKey? FindKeyOf(object result, UnsetValue value)
    {
        var isBare = value is { Name: "", IsWhole: true };
        return isBare ? _added.FirstOrDefault(key => key.TypesOfCopies(value).Any(HasType)) : FindKeyOf(value);

        bool HasType(Type copy) => copy.IsInstanceOfType(result) || typeof(IEnumerable<>).MakeGenericType(copy).IsInstanceOfType(result);
    }

    private void AddAwaited(EntityEntry entry)
    {
        var columns = entry.Metadata.GetForeignKeys().SelectMany(reference => reference.Properties);
        foreach (var column in columns.Where(column => entry.Property(column).IsTemporary))
        {
            var principal = column.FindFirstPrincipal();
            if (_all.Find(key => key.Property == principal) is { } awaited) _awaited.TryAdd(column.Name, awaited);
        }
    }
}
