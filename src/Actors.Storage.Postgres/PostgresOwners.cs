namespace Actors.Storage.Postgres;

/// <summary>The conditions of <see cref="OwnerTags"/> in PostgreSQL.</summary>
internal static class PostgresOwners
{
    internal const string Function = "has_owner(text[])";

    // Not "language sql", which every statement that writes would plan again. Every writer needs the right to call it.
    internal static string CreateFunction =>
        $"""
        create or replace function actors.{Function} returns boolean language plpgsql immutable strict parallel safe as $function$
        declare
            tag text;
        begin
            foreach tag in array $1 loop
                if pg_catalog.starts_with(tag, '{OwnerTags.Prefix}') then
                    return true;
                end if;
            end loop;
            return false;
        end
        $function$;
        grant execute on function actors.{Function} to public;
        """;

    internal static (string Name, string Definition) Index { get; } =
        ("record_unowned", $"on actors.record (kind, key) where {IsUnowned("record")}");

    /// <summary>The condition of the index. Only an entity with tags calls the function.</summary>
    internal static string IsUnowned(string row)
        => $"left({row}.kind, {StoredKind.Owned.Name.Length}) = '{StoredKind.Owned.Name}' "
            + $"and ({row}.tags = '{{}}' or not actors.has_owner({row}.tags))";

    /// <summary>The condition for the record <c>r</c> and the placeholder of the viewer.</summary>
    internal static string IsVisible(string viewer)
        => $"({viewer} = any (r.tags) or left(r.kind, {StoredKind.Owned.Name.Length}) = '{StoredKind.Owned.Name}' "
            + $"and not exists (select from unnest(r.tags) o where starts_with(o, '{OwnerTags.Prefix}')))";
}
