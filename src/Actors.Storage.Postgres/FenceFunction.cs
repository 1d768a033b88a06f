using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// <c>actors.check_fence(name, token)</c>, for users' own transactions in this database. It locks the row of the lock or role in share
/// mode, so that the next grant, which updates that row, waits until the transaction ends. It raises an error unless the token belongs to
/// a current grant or term. Several transactions may share the row. This is the only place that depends on the format of a state, because
/// no code of ours runs in a user's transaction. See "Fenced transactions" in Actors.Runtime/Leases/README.md.
/// </summary>
internal static class FenceFunction
{
    /// <summary>The SQLSTATE for a token that is not current.</summary>
    internal const string StaleToken = "AC001";

    /// <summary>The SQLSTATE for a lock or role that may be in another database.</summary>
    internal const string OtherDatabase = "AC002";

    /// <summary>The setting that ends the transaction of a frozen holder.</summary>
    internal const string IdleLimit = "idle_in_transaction_session_timeout";

    // "1" for each slot whose locks this database has. Absent if it has all.
    private const string HeldKey = "held_locks";
    private const string OthersKey = "other_locks";
    private const string Held = $"(select m.value from actors.meta m where m.key = '{HeldKey}')";

    // Such as "0-511,700". Roles move with their slots.
    private const string HeldUnits =
        $"""
        coalesce((select m.value::jsonb ->> 'held' from actors.meta m where m.key = '{MetaKeys.Layout}'),
                (select nullif(m.value, 'none') from actors.meta m where m.key = 'slots'), '')
        """;

    // A lock and a role can have one name. If both have issued the number, the caller may mean the one that has ended.
    private const string ChooseKind =
        $"""

            if exists (select from actors.record r where r.kind = 'role' and r.key = check_fence.name) then
                with namesake as materialized (
                    select r.kind, r.state from actors.record r where r.kind in ('lock', 'role') and r.key = check_fence.name)
                select min(n.kind) filter (where knows), count(*) filter (where knows), min(n.kind) into fenced_kind, issuers, first_kind
                from namesake n, coalesce(jsonb_path_exists(case when left(n.state, 1) = chr(123) then n.state::jsonb end,
                    '$ ? (@.holders.token == $t || @.holder.token == $t || @.history.fencingToken == $t'
                    ' || @.leaders.lease.token == $t || @.terms.term == $t)', jsonb_build_object('t', check_fence.token)), false) as knows;
                fenced_kind := coalesce(fenced_kind, first_kind, 'lock');
                units_before := {HeldUnits};
            end if;
        """;

    // A row counts only if its slot was held before and after it was locked: it can be the unfinished copy of a move. Without a row,
    // the slot is not known, because SQL does not have the hash.
    private const string CheckOwner =
        $"""

            if fenced_kind = 'role' then
                if exists (
                    select from unnest(array[units_before, {HeldUnits}]) as units
                    where fenced_slot is not null and not exists (
                        select from unnest(string_to_array(units, ',')) as run
                        where fenced_slot between substring(run from '^[0-9]+')::integer and substring(run from '[0-9]+$')::integer))
                then
                    raise exception 'This database does not have the role "%", so it cannot check its term.', check_fence.name
                    using errcode = '{OtherDatabase}', hint = 'Roll back. Keep the highest term beside your data instead.';
                end if;
            elsif strpos(coalesce(
                substr(held_before, fenced_slot + 1, 1) || substr({Held}, fenced_slot + 1, 1), concat(held_before, {Held})), '0') > 0
            then
                raise exception 'This database does not have the lock "%", so it cannot check its token. Other locks are in %.',
                    check_fence.name, (select m.value from actors.meta m where m.key = '{OthersKey}')
                using errcode = '{OtherDatabase}', hint = 'Roll back. "actors store locate lock NAME" names its database, and '
                    '"actors store add ID --all-locks" moves all locks into one.';
            end if;
        """;

    // A lease from before a recovery may have had a successor that was lost.
    private const string IsOfThisEpoch =
        $" and check_fence.token > coalesce((select m.value::bigint from actors.meta m where m.key = '{MetaKeys.Epoch}'), 0)";

    // A lock learns of its session's end only a moment later, or, after a failover, when it is next used.
    private const string SessionIsOpen =
        """
         and not exists (
                    select from actors.record s where s.kind = 'session' and s.key = held ->> 'session' and (
                        (s.state::jsonb #>> '{lease,token}')::bigint, s.state::jsonb ->> 'endedAt' is not null
                    ) > ((held ->> 'sessionToken')::bigint, false))
        """;

    // Only for this transaction, so it suits a pooler. A TTL is written as "1.00:00:00". That of a saga's lease is zero.
    private const string LimitIdleTime =
        $"""

            idle_max := coalesce(nullif(regexp_replace(lease ->> 'ttl', '^([0-9]+)[.]', '\1 days ')::interval, '0'), '15 s');
            idle_max := least(idle_max, nullif(current_setting('{IdleLimit}')::interval, '0'));
            perform set_config('{IdleLimit}', ceil(extract(epoch from idle_max) * 1000)::bigint::text, true);
        """;

    /// <summary>Stores which locks the database has, and which databases have the others.</summary>
    internal static NpgsqlBatchCommand[] Describe(UnitSet held, IEnumerable<string> others) =>
    [
        PostgresSchema.SetMeta(HeldKey, held.ToBits()[Slots.Count..]),
        PostgresSchema.SetMeta(OthersKey, $"the database {string.Join(" or ", others.DefaultIfEmpty("that is being added"))}"),
    ];

    /// <summary>Rewrites the roles of slots that leave the database. That waits for open fences, and fails older snapshots.</summary>
    internal static NpgsqlBatchCommand TouchRoles((int First, int Last) slots) => Sql.Command(
        FormattableString.Invariant(
            $"update actors.record set version = version where kind = 'role' and slot between {slots.First} and {slots.Last}"));

    // Volatile, so that under "read committed" it sees the newest row however long the transaction has run; under a stricter
    // level a row that has changed since its snapshot is an error of its own (40001). Security definer, so that callers need no
    // right on the table but only usage of the schema. A lock has its grants in "holders"; "holder" is how older rows have it.
    internal const string Replace =
        $"""
        create or replace function actors.check_fence(name text, token bigint) returns void
        language plpgsql volatile security definer set search_path = pg_catalog, pg_temp as $function$
        declare
            fenced_kind text := 'lock'; first_kind text; issuers integer := 0; fenced_state jsonb; fenced_slot integer;
            held_before text := {Held}; units_before text; lease jsonb; idle_max interval;
        begin{ChooseKind}
            select r.state::jsonb, r.slot into fenced_state, fenced_slot from actors.record r
            where r.kind = fenced_kind and r.key = check_fence.name for share;{CheckOwner}
            select held into lease from jsonb_array_elements(coalesce(fenced_state -> 'holders', '[]')
                || jsonb_build_array(fenced_state -> 'holder') || coalesce(jsonb_path_query_array(fenced_state, '$.leaders.lease'), '[]')
            ) as held
            where issuers < 2 and (held ->> 'token')::bigint = check_fence.token{IsOfThisEpoch}{SessionIsOpen};
            if lease is null then
                raise exception 'The token % of % "%" is not that of a present grant: %. Roll back and stop the work that it stands for.',
                    check_fence.token, fenced_kind, check_fence.name, case
                        when issuers = 2 then 'a role of that name has had the same number as a term'
                        else coalesce('the last one is ' || coalesce(fenced_state ->> 'lastToken', fenced_state ->> 'lastTerm'),
                            'this database has no such lock or role') end
                using errcode = '{StaleToken}', hint = 'Acquire the lock or campaign again for a new token.';
            end if;{LimitIdleTime}
        end
        $function$;
        """;
}
