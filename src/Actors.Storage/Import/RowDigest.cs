using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace Actors.Storage.Import;

/// <summary>The number of some rows and the sum of their hashes. It does not depend on their order, so nothing is sorted.</summary>
internal sealed class RowDigest
{
    private readonly XxHash128 _hash = new();
    private UInt128 _sum;

    internal long Count { get; private set; }

    /// <summary>Adds a row with the values that <see cref="ImportType"/> describes.</summary>
    internal void Add(object?[] row)
    {
        foreach (var value in row) Append(value);
        _sum = unchecked(_sum + _hash.GetCurrentHashAsUInt128());
        _hash.Reset();
        Count++;
    }

    internal bool Matches(RowDigest other) => Count == other.Count && _sum == other._sum;

    // Each value begins with its length, so that two rows cannot have the same bytes.
    private void Append(object? value)
    {
        switch (value)
        {
            case null:
                AppendBytes<byte>([]);
                break;
            case string text:
                AppendBytes(text.AsSpan());
                break;
            case long number:
                AppendBytes([number]);
                break;
            case Guid id:
                AppendBytes([id]);
                break;
            case string[] tags:
                AppendBytes([tags.Length]);
                foreach (var tag in tags) Append(tag);
                break;
            default:
                throw new ArgumentException($"A row cannot contain a {value.GetType().Name}.", nameof(value));
        }
    }

    private void AppendBytes<T>(ReadOnlySpan<T> values)
        where T : struct
    {
        _hash.Append(MemoryMarshal.AsBytes([values.Length]));
        _hash.Append(MemoryMarshal.AsBytes(values));
    }
}
