using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;

namespace Actors.EntityFrameworkCore;

/// <summary>The key and the new values of a row that a save writes. Values are compared as the model compares them.</summary>
internal sealed class WrittenRow(EntityEntry entry) : IEquatable<WrittenRow>
{
    private readonly string _type = entry.Metadata.Name;
    private readonly EntityState _state = entry.State;

    private readonly WrittenValue[] _values =
        [.. entry.Metadata.GetFlattenedProperties().Select(entry.Property).Where(IsWritten).Select(property => new WrittenValue(property))];

    public bool Equals(WrittenRow? other)
        => other is not null && (_type, _state) == (other._type, other._state) && _values.SequenceEqual(other._values);

    public override bool Equals(object? obj) => Equals(obj as WrittenRow);

    public override int GetHashCode() => _values.Aggregate(HashCode.Combine(_type, _state), HashCode.Combine);

    private static bool IsWritten(PropertyEntry property)
        => property.EntityEntry.State == EntityState.Added || property.IsModified || property.Metadata.IsPrimaryKey();

    private sealed class WrittenValue(PropertyEntry property) : IEquatable<WrittenValue>
    {
        private readonly string _name = property.Metadata.Name;
        private readonly ValueComparer _comparer = property.Metadata.GetValueComparer();

        // A copy, because the application can change a list or an array after the save.
        private readonly object? _value = property.Metadata.GetValueComparer().Snapshot(property.CurrentValue);

        public bool Equals(WrittenValue? other) => other is not null && _name == other._name && _comparer.Equals(_value, other._value);

        public override bool Equals(object? obj) => Equals(obj as WrittenValue);

        public override int GetHashCode() => _comparer.GetHashCode(_value);
    }
}
