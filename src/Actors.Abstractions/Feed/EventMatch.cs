using System.Collections.Immutable;

namespace Actors.Feed;

/// <summary>The rule that selects events. The store compiles this file too. Only its searches repeat the rule in SQL.</summary>
/// <param name="Kind">A kind, which includes the kinds below it; null for all.</param>
/// <param name="Types">The types of events; empty for all.</param>
/// <param name="Prefix">The beginning of the keys.</param>
internal readonly record struct EventMatch(string? Kind, ImmutableArray<string> Types, string Prefix)
{
    public bool Equals(EventMatch other) => Kind == other.Kind && Prefix == other.Prefix && Types.SequenceEqual(other.Types);

    public override int GetHashCode() => HashCode.Combine(Kind, Prefix, Types.FirstOrDefault());

    internal bool Includes(string kind, string key, string type)
        => key.StartsWith(Prefix, StringComparison.Ordinal)
            && IncludesKind(kind)
            && (Types.IsEmpty || Types.AsSpan().Contains(type));

    internal bool IncludesKind(string kind)
    {
        if (Kind is null) return true;
        if (!kind.StartsWith(Kind, StringComparison.Ordinal)) return false;
        return kind.Length == Kind.Length || kind[Kind.Length] == '/';
    }
}
