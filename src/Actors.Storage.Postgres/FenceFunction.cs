using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// <c>actors.check_fence(name, token)</c>, for users' own transactions in this database. It locks the lock's row in share mode, so that
/// the next grant, which updates that row, waits until the transaction ends. It raises an error unless the token belongs to a current
/// grant. Several transactions may share the row. This is the only place that depends on the format of a state, because no code of ours
/// runs in a user's transaction.
/// </summary>
internal static class FenceFunction
{
    /// <summary>The SQLSTATE for a token that is not current.</summary>
    internal const string StaleToken = "AC001";

    /// <summary>The SQLSTATE for a lock that may be in another database.</summary>
    internal const string OtherDatabase = "AC002";

    // "1" for each slot whose locks this database has. Absent if it has all.
    private const string HeldKey = "held_locks";
    private const string OthersKey = "other_locks";
    private const string Held = $"(select m.value from actors.meta m where m.key = '{HeldKey}')";

    // A row counts only if its slot was held before and after it was locked: it can be the unfinished copy of a move. Without a row,
    // the slot is not known, because SQL does not have the hash.
    private const string CheckOwner =
        $"""

            select r.slot into lock_slot from actors.record r where r.kind = 'lock' and r.key = check_fence.name and lock_state is not null;
            if strpos(coalesce(
                substr(held_before, lock_slot + 1, 1) || substr({Held}, lock_slot + 1, 1), concat(held_before, {Held})), '0') > 0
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

    /// <summary>Stores which locks the database has, and which databases have the others.</summary>
    internal static NpgsqlBatchCommand[] Describe(UnitSet held, IEnumerable<string> others) =>
    [
        PostgresSchema.SetMeta(HeldKey, held.ToBits()[Slots.Count..]),
        PostgresSchema.SetMeta(OthersKey, $"the database {string.Join(" or ", others.DefaultIfEmpty("that is being added"))}"),
    ];

    // Volatile, so that under "read committed" it sees the newest row however long the transaction has run; under a stricter
    // level a row that has changed since its snapshot is an error of its own (40001). Security definer, so that callers need no
    // right on the table but only usage of the schema. A lock has its grants in "holders"; "holder" is how older rows have it.
    internal const string Replace =
        $"""
        create or replace function actors.check_fence(name text, token bigint) returns void
        language plpgsql volatile security definer set search_path = pg_catalog, pg_temp as $function$
        declare
            lock_state jsonb; lock_slot integer; held_before text := {Held};
        begin
            select r.state::jsonb into lock_state from actors.record r
            where r.kind = 'lock' and r.key = check_fence.name for share;{CheckOwner}
            if not exists (
                select from jsonb_array_elements(coalesce(lock_state -> 'holders', '[]') || jsonb_build_array(lock_state -> 'holder')) as held
                where (held ->> 'token')::bigint = check_fence.token{IsOfThisEpoch}{SessionIsOpen})
            then
                raise exception 'The token % of lock "%" is not that of a present grant: %. Roll back and stop the work that it stands for.',
                    check_fence.token, check_fence.name, coalesce('the last one is ' || (lock_state ->> 'lastToken'), 'this database has no such lock')
                using errcode = '{StaleToken}', hint = 'Acquire the lock again for a new token.';
            end if;
        end
        $function$;
        """;
}
