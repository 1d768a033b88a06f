namespace Actors.Storage.Postgres;

/// <summary>Finds records by their <see cref="StoredKind.UnlistedTag"/>, which the table of tags does not have.</summary>
internal static class UnlistedTags
{
    internal const string Function = "unlisted_tag(text[])";

    private static readonly string Kind = StoredKind.PartlyListed.Name;
    private static readonly string Tag = StoredKind.PartlyListed.UnlistedTag!;

    // Not "language sql", which every statement that writes would plan again. Every writer needs the right to call it.
    internal static string CreateFunction =>
        $"""
        create or replace function actors.{Function} returns text language plpgsql immutable strict parallel safe as $function$
        declare
            tag text;
        begin
            foreach tag in array $1 loop
                if pg_catalog.starts_with(tag, '{Tag}') then
                    return tag;
                end if;
            end loop;
            return null;
        end
        $function$;
        grant execute on function actors.{Function} to public;
        """;

    /// <summary>The definition of the index. A row without tags does not call the function.</summary>
    internal static string Index => "on actors.record (kind, actors.unlisted_tag(tags), status, key) "
        + $"where tags <> '{{}}' and {HasKind("kind")} and actors.unlisted_tag(tags) is not null";

    /// <summary>Whether the index has all records that a query can find.</summary>
    internal static bool Lists(RecordQuery query) => IsAskedFor(query) && query.Kind.StartsWith(Kind, StringComparison.Ordinal);

    /// <summary>Whether a query can find a record by a tag that the table of tags does not have.</summary>
    internal static bool MayMatch(RecordQuery query) => Lists(query) || (IsAskedFor(query) && query.HasKind(Kind));

    /// <summary>The condition for the record <c>r</c> and the placeholder of a tag, in the form that allows the index.</summary>
    internal static string Match(string tag)
        => $"r.tags <> '{{}}' and {HasKind("r.kind")} and actors.unlisted_tag(r.tags) = {tag}";

    // The planner would take starts_with for a narrow range of the primary key.
    private static string HasKind(string column) => $"left({column}, {Kind.Length}) = '{Kind}'";

    private static bool IsAskedFor(RecordQuery query) => query.Tag is { } tag && tag.StartsWith(Tag, StringComparison.Ordinal);
}
