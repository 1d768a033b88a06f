using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The generated keys of the rows that a context has added, and not saved yet.</summary>
internal sealed class NewRows
{
    private readonly List<GeneratedKey> _all;
    private readonly HashSet<GeneratedKey> _added = [];

    /// <summary>Those that only the save generates. EF Core has generated the others when it began to track their rows.</summary>
    private readonly HashSet<GeneratedKey> _temporary = [];

    internal NewRows(DbContext context)
    {
        _all = GeneratedKey.AllOf(context.Model);
        var keysOfRows = _all.ToLookup(key => key.Row);
        foreach (var entry in context.ChangeTracker.Entries().Where(entry => entry.State == EntityState.Added))
        {
            _added.UnionWith(keysOfRows[entry.Metadata]);
            _temporary.UnionWith(keysOfRows[entry.Metadata].Where(key => entry.Property(key.Property).IsTemporary));
        }
    }

    /// <summary>Returns the key that a value has copied too early, or null.</summary>
    internal GeneratedKey? FindKeyOf(UnsetValue value)
    {
        if (_added.FirstOrDefault(key => key.IsNamedBy(value)) is { } named) return named;

        var isOfOtherRow = _all.Exists(key => key.IsNamedWithRow(value));
        return isOfOtherRow ? null : _temporary.FirstOrDefault(key => key.MayBe(value));
    }

    /// <summary>Returns the key that a result has copied too early, or null. A bare value is an id if it has that type.</summary>
    internal GeneratedKey? FindKeyOf(object result, UnsetValue value)
    {
        var isBare = value is { Name: "", IsWhole: true };
        return isBare ? _added.FirstOrDefault(key => HasType(key.Property.ClrType)) : FindKeyOf(value);

        bool HasType(Type key) => key.IsInstanceOfType(result) || typeof(IEnumerable<>).MakeGenericType(key).IsInstanceOfType(result);
    }
}
