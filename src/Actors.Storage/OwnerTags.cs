using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>The condition of <see cref="RecordQuery.Viewer"/>: a row has the viewer's tag, or that of no owner at all.</summary>
internal static class OwnerTags
{
    private static readonly string Prefix = StoredKind.Owned.OwnerTag!;

    internal static bool IsOwner(string tag) => tag.StartsWith(Prefix, StringComparison.Ordinal);

    internal static bool AreVisibleTo(ImmutableArray<string> tags, string? viewer)
        => viewer is null || tags.Contains(viewer) || !tags.Any(IsOwner);

    /// <summary>The condition in PostgreSQL, for the record <c>r</c> and the placeholder of the viewer.</summary>
    internal static string InPostgres(string viewer)
        => $"coalesce((select bool_or(o = {viewer}) from unnest(r.tags) o where starts_with(o, '{Prefix}')), true)";

    /// <summary>The condition in SQLite, for the record <c>r</c> and the placeholder of the viewer.</summary>
    internal static string InSqlite(string viewer)
        => $"coalesce((select max(o.value = {viewer}) from json_each(r.tags) o where o.value glob '{Prefix}*'), true)";
}
