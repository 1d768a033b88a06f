using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>The condition of <see cref="RecordQuery.Viewer"/>: a row has the viewer's tag, or is an entity without an owner's.</summary>
internal static class OwnerTags
{
    internal static readonly string Prefix = StoredKind.Owned.OwnerTag!;

    internal static bool IsOwner(string tag) => tag.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether every viewer sees the rows of a kind that have no owner.</summary>
    internal static bool SharesUnowned(string kind) => StoredKind.Of(kind).OwnerTag is not null;

    internal static bool IsUnowned(string kind, ImmutableArray<string> tags) => SharesUnowned(kind) && !tags.Any(IsOwner);

    /// <summary>The indexes that together have all visible rows of a kind, each once.</summary>
    internal static RowSource[] SourcesOf(string kind) => SharesUnowned(kind) ? [RowSource.Viewer, RowSource.Unowned] : [RowSource.Viewer];
}

/// <summary>The index from which a query reads its rows.</summary>
internal enum RowSource
{
    /// <summary>That of its tag, its status or its keys.</summary>
    Conditions = 0,

    /// <summary>That of the viewer's tag.</summary>
    Viewer = 1,

    /// <summary>That of the entities without an owner.</summary>
    Unowned = 2,
}
