using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Actors.EntityFrameworkCore;

/// <summary>The rows that saves have written, each with its key and its new values.</summary>
internal sealed class RowWrites
{
    private const int RowsMax = 10_000;

    private readonly HashSet<WrittenRow> _rows = [];

    /// <summary>False if more may have been written.</summary>
    private bool _isComplete = true;

    /// <summary>Notes a write whose rows are not known.</summary>
    internal void AddUnknown() => _isComplete = false;

    /// <summary>Adds the rows that a context is about to save.</summary>
    internal void Add(DbContext context)
    {
        if (!_isComplete) return;

        var written = context.ChangeTracker.Entries()
            .Where(entry => entry.State is EntityState.Added or EntityState.Modified or EntityState.Deleted)
            .Where(entry => entry.Entity is not OutboxMessage)
            .ToList();
        _isComplete = _rows.Count + written.Count <= RowsMax && written.TrueForAll(IsComparable);
        if (_isComplete) _rows.UnionWith(written.Select(entry => new WrittenRow(entry)));
    }

    internal void Add(RowWrites other)
    {
        _rows.UnionWith(other._rows);
        _isComplete &= other._isComplete;
    }

    /// <summary>Whether the others are known to write nothing new. A context does not write accepted changes again.</summary>
    internal bool Covers(RowWrites others) => _isComplete && others._isComplete && _rows.IsSupersetOf(others._rows);

    /// <summary>A row whose key the database generates is a new one in each run. A complex collection has no single value.</summary>
    private static bool IsComparable(EntityEntry entry)
    {
        if (entry.Properties.Any(property => property.IsTemporary)) return false;
        return !entry.Metadata.GetFlattenedComplexProperties().Any(property => property.IsCollection);
    }
}
