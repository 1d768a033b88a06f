using Npgsql;

namespace Actors.Faults.Growth;

/// <summary>
/// Stops whoever executes one step of a move, inside its statement, until this is disposed. Triggers recognize the step by what it writes.
/// They wait while the test has the step's advisory lock, and show the waiting silo's number as a second lock.
/// </summary>
internal sealed class StepHold : IAsyncDisposable
{
    private const int StepLocks = 3501;
    private const int SiloLocks = 3502;

    // The function sleeps instead of waiting for the lock, so that the silo's lock_timeout does not end the wait.
    private static readonly string Triggers =
        $"""
        create schema faults;
        create function faults.has(ranges text, unit int) returns boolean language sql as $$
            select exists (
                select from unnest(string_to_array(ranges, ',')) r
                where unit between split_part(r, '-', 1)::int and split_part(r, '-', -1)::int) $$;
        create function faults.hold(step int) returns void language plpgsql as $$
        begin
            while not pg_try_advisory_xact_lock_shared({StepLocks}, step) loop
                perform pg_advisory_xact_lock_shared({SiloLocks}, current_setting('faults.silo')::int), pg_sleep(0.02);
            end loop;
        end $$;
        create function faults.on_layout() returns trigger language plpgsql as $$
        declare
            was json := old.value::json -> 'move';
            now json := new.value::json -> 'move';
        begin
            if old.value::json ->> 'held' <> new.value::json ->> 'held' and was ->> 'isIncoming' = 'true' then
                perform faults.hold({(int)HeldStep.Open});
            elsif now ->> 'isIncoming' = 'true' and now ->> 'attempt' is distinct from was ->> 'attempt' then
                perform faults.hold({(int)HeldStep.Accept});
            elsif now ->> 'isIncoming' = 'false' and now ->> 'stage' = 'Paused' and was ->> 'stage' = 'Copying' then
                perform faults.hold({(int)HeldStep.Pause});
            elsif now ->> 'stage' = 'Given' and was ->> 'stage' = 'Paused' then
                perform faults.hold({(int)HeldStep.Give});
            end if;
            return new;
        end $$;
        create function faults.on_record() returns trigger language plpgsql as $$
        declare
            layout json := (select value from actors.meta where key = 'layout');
            is_target boolean := coalesce(layout -> 'move' ->> 'isIncoming' = 'true', false);
        begin
            if tg_op = 'INSERT' and is_target and faults.has(layout -> 'move' ->> 'units', new.slot) then
                perform faults.hold({(int)HeldStep.Copy});
            elsif tg_op = 'DELETE' and not is_target and faults.has(layout ->> 'remains', old.slot) then
                perform faults.hold({(int)HeldStep.Clean});
            end if;
            return coalesce(new, old);
        end $$;
        create trigger faults_layout before update on actors.meta
            for each row when (new.key = 'layout') execute function faults.on_layout();
        create trigger faults_copy before insert on actors.record
            for each row when (new.kind = 'entity/document') execute function faults.on_record();
        create trigger faults_clean before delete on actors.record
            for each row when (old.kind = 'entity/document') execute function faults.on_record();
        """;

    private static readonly string WaitingSilo = $"select objid::int from pg_locks where locktype = 'advisory' and classid = {SiloLocks}";

    private readonly Dictionary<StoreDatabase, NpgsqlConnection> _sessions = [];

    /// <summary>The connection string with which the triggers recognize a silo.</summary>
    internal static string ForSilo(StoreDatabase database, int silo) => $"{database.ConnectionString};Options=-c faults.silo={silo}";

    internal static Task InstallAsync(StoreDatabase database) => database.ScalarAsync(Triggers);

    internal static async Task<StepHold> ArmAsync(IEnumerable<StoreDatabase> databases, HeldStep step)
    {
        var hold = new StepHold();
        foreach (var database in databases)
        {
            var session = hold._sessions[database] = new NpgsqlConnection($"{database.ConnectionString};Pooling=false");
            await session.OpenAsync(Cancel);
            await using var command = new NpgsqlCommand($"select pg_advisory_lock({StepLocks}, {(int)step})", session);
            await command.ExecuteNonQueryAsync(Cancel);
        }

        return hold;
    }

    /// <summary>Returns who is held, and where; null if nobody has reached the step.</summary>
    internal async Task<(int Silo, StoreDatabase Database)?> FindAsync()
    {
        foreach (var (database, session) in _sessions)
        {
            await using var command = new NpgsqlCommand(WaitingSilo, session);
            if (await command.ExecuteScalarAsync(Cancel) is int silo) return (silo, database);
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var session in _sessions.Values) await session.DisposeAsync();
        _sessions.Clear();
    }
}
