namespace Actors.Storage.Postgres;

/// <summary>
/// The indexes for lists by tag and by start time. They are no step of the schema, because a large store gets them in the background.
/// See "Lists" in src/Upgrades/README.md.
/// </summary>
internal static class ListIndexSchema
{
    private static readonly string UnlistedKind = StoredKind.PartlyListed.Name;
    private static readonly string UnlistedTag = StoredKind.PartlyListed.UnlistedTag!;

    internal static readonly string Index = $"record_start on actors.record (kind, status, start, key) where {StartQuery.IsIndexed}";

    internal const string MarkComplete = "insert into actors.meta values ('list_indexes', 'complete') on conflict do nothing";

    // Security definer: a silo's user may have been granted only the tables that existed before.
    internal static string Additions { get; } =
        $"""
        alter table actors.record add column start bigint not null default 0;
        create table actors.record_tag (tag text collate "C" not null, kind text collate "C" not null, key text collate "C" not null,
            primary key (tag, kind, key)) with ({PostgresSchema.EarlyVacuum});
        create function actors.index_tags() returns trigger
        language plpgsql security definer set search_path = pg_catalog, pg_temp as $function$
        begin
            if tg_op <> 'INSERT' then
                delete from actors.record_tag t where t.tag = any (old.tags) and t.kind = old.kind and t.key = old.key;
            end if;
            if tg_op <> 'DELETE' then
                insert into actors.record_tag select tag, new.kind, new.key from unnest(new.tags) tag
                where not starts_with(tag, '{UnlistedTag}') or not starts_with(new.kind, '{UnlistedKind}') on conflict do nothing;
            end if;
            return null;
        end
        $function$;
        create trigger record_tag_insert after insert on actors.record
            for each row when ({HasTags("new")}) execute function actors.index_tags();
        create trigger record_tag_update after update of tags on actors.record
            for each row when (old.tags <> new.tags) execute function actors.index_tags();
        create trigger record_tag_delete after delete on actors.record
            for each row when ({HasTags("old")}) execute function actors.index_tags();
        """;

    /// <summary>For a database without records.</summary>
    internal static string All => $"{Additions} create index {Index}; {MarkComplete}";

    /// <summary>
    /// Copies the tags of the records after the kind $1 and the key $2. Returns the last of them, or no row at the end. Rows with index
    /// entries are locked, because queries rely on the table having no entry that was just removed.
    /// </summary>
    internal static string CopyTags =>
        $"""
        with chunk as (select kind, key, tags from actors.record where (kind, key) > ($1, $2) order by kind, key limit 1000),
        entries as (
            select r.* from chunk c cross join lateral (
                select r.kind, r.key, r.tags from actors.record r where r.kind = c.kind and r.key = c.key for share) r
            where exists (select from unnest(c.tags) tag where starts_with(tag, chr(1)))),
        copied as (
            insert into actors.record_tag
            select tag, kind, key from chunk, unnest(tags) tag
            where not starts_with(tag, chr(1)) and (not starts_with(tag, '{UnlistedTag}') or not starts_with(kind, '{UnlistedKind}'))
            union all select tag, kind, key from entries, unnest(tags) tag where starts_with(tag, chr(1))
            on conflict do nothing)
        select array[kind, key] from chunk order by kind desc, key desc limit 1
        """;

    /// <summary>Whether the table of tags has all records that the query can find.</summary>
    internal static bool Lists(RecordQuery query) => query.Tag is not null && !UnlistedTags.MayMatch(query);

    private static string HasTags(string row)
        => $"cardinality({row}.tags) > 1 or not (starts_with({row}.tags[1], '{UnlistedTag}') and starts_with({row}.kind, '{UnlistedKind}'))"
            + $" and cardinality({row}.tags) = 1";
}
