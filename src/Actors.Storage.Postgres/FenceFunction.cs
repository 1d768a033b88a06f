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

    internal static string Create { get; } = Define("create", isCurrent: "");

    /// <summary>After a recovery, a lease from before it may have had a successor that the database has lost.</summary>
    internal static string Replace { get; } = Define(
        "create or replace",
        $" and check_fence.token > coalesce((select m.value::bigint from actors.meta m where m.key = '{MetaKeys.Epoch}'), 0)");

    // Volatile, so that under "read committed" it sees the newest row however long the transaction has run; under a stricter
    // level a row that has changed since its snapshot is an error of its own (40001). Security definer, so that callers need no
    // right on the table but only usage of the schema. A lock has its grants in "holders"; "holder" is how older rows have it.
    private static string Define(string verb, string isCurrent) =>
        $"""
        {verb} function actors.check_fence(name text, token bigint) returns void
        language plpgsql volatile security definer set search_path = pg_catalog, pg_temp as $function$
        declare
            lock_state jsonb;
        begin
            select r.state::jsonb into lock_state from actors.record r
            where r.kind = 'lock' and r.key = check_fence.name for share;
            if not exists (
                select from jsonb_array_elements(coalesce(lock_state -> 'holders', '[]') || jsonb_build_array(lock_state -> 'holder')) as held
                where (held ->> 'token')::bigint = check_fence.token{isCurrent})
            then
                raise exception 'The token % of lock "%" is not that of a present grant: %. Roll back and stop the work that it stands for.',
                    check_fence.token, check_fence.name, coalesce('the last one is ' || (lock_state ->> 'lastToken'), 'this database has no such lock')
                using errcode = '{StaleToken}', hint = 'Acquire the lock again for a new token.';
            end if;
        end
        $function$;
        """;
}
