using Actors.Storage.Queries;

namespace Actors.Storage.Postgres.Queries;

/// <summary>The triggers that mark the rows which lack an index entry. A store without indexes does not have them.</summary>
internal static class MarkTriggers
{
    /// <summary>
    /// Waits for the writes in progress, and makes the triggers fire for all kinds with a registration. They name their kinds, so that a
    /// write of any other kind costs one comparison, and a hot write nothing. Only a new kind needs the rights of the tables' owner.
    /// </summary>
    internal static string Update { get; } =
        $"""
        do $update$
        declare
            kinds text[];
            watched text;
        begin
            lock table actors.record in share row exclusive mode;
            select array_agg(distinct split_part(key, ':', 2)) into kinds
            from actors.meta where starts_with(key, '{IndexRegistration.KeyPrefix}');
            select pg_get_triggerdef(oid) into watched
            from pg_trigger where tgrelid = 'actors.record'::regclass and tgname = 'record_mark_insert';
            if (select bool_and(strpos(watched, quote_literal(kind)) > 0) from unnest(kinds) kind) then
                return;
            end if;
            {Function}
            select string_agg(quote_literal(kind), ', ') into watched from unnest(kinds) kind;
            execute format('create or replace trigger record_mark_insert after insert on actors.record for each row
                when (new.kind in (%s)) execute function actors.mark_unindexed()', watched);
            execute format('create or replace trigger record_mark_update after update of tags, status on actors.record for each row
                when (new.kind in (%s) and (old.tags <> new.tags or old.status <> new.status))
                execute function actors.mark_unindexed()', watched);
            execute format('create or replace trigger record_mark_delete after delete on actors.record for each row
                when (old.kind in (%s)) execute function actors.mark_unindexed()', watched);
        end
        $update$
        """;

    // Security definer: a silo's user may have been granted only the tables of 0.2.0.
    private static string Function =>
        $"""
        create or replace function actors.mark_unindexed() returns trigger
        language plpgsql security definer set search_path = pg_catalog, pg_temp as $function$
        declare
            registration jsonb;
        begin
            for registration in
                select m.value::jsonb from actors.meta m
                where starts_with(m.key, '{IndexRegistration.KeyPrefix}' || coalesce(new.kind, old.kind) || ':')
            loop
                if tg_op <> 'DELETE' and not (registration ->> 'isDropped')::boolean and {Lacks("new", "(registration ->> 'id')")} then
                    insert into actors.record_tag values (registration ->> 'mark', new.kind, new.key) on conflict do nothing;
                elsif tg_op <> 'INSERT' then
                    delete from actors.record_tag t where t.tag = registration ->> 'mark' and t.kind = old.kind and t.key = old.key;
                end if;
            end loop;
            return null;
        end
        $function$;
        """;

    /// <summary>The condition that a row needs an entry of an index, and has none.</summary>
    internal static string Lacks(string row, string id)
        => $"{row}.status = '{EntryTags.Status}' and not exists (select from unnest({row}.tags) e where starts_with(e, chr(1) || {id}))";
}
