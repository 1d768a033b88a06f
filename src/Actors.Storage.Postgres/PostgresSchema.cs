using System.Globalization;
using Actors.Hosting;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// The schema as a list of migration steps. The entry <c>schema</c> in the table <c>meta</c> is the number of steps that the database
/// has.
/// </summary>
internal static class PostgresSchema
{
    /// <summary>
    /// The setting of the tables whose dead rows lie in front of scans. By default, autovacuum waits until a fifth of a table is dead.
    /// </summary>
    internal const string EarlyVacuum = "autovacuum_vacuum_scale_factor = 0.02";

    // An operator's own value stays.
    private const string VacuumEarlier =
        $"""
        do $$
        declare
            target regclass;
        begin
            for target in
                select oid from pg_class where oid in ('actors.record'::regclass, to_regclass('actors.record_tag'))
                    and not exists (select from unnest(reloptions) o where starts_with(o, 'autovacuum_vacuum_scale_factor='))
            loop
                execute format('alter table %s set ({EarlyVacuum})', target);
            end loop;
        end $$;
        """;

    // Columns that change with every write (version, state, updated_at) are in no index, and the fillfactor leaves room on
    // the page: so a hot write is heap-only. PostgreSQL compares indexed values, so assigning an equal one costs nothing.
    // Every further index is partial: none can pass for the primary key in a plan made while the table was tiny.
    private static readonly SchemaStep[] Steps =
    [
        """
        create table actors.record (kind text collate "C" not null, key text collate "C" not null, slot smallint not null,
            version bigint not null, state text not null, status text not null, due_at timestamptz, tags text[] not null,
            updated_at timestamptz not null, primary key (kind, key)) with (fillfactor = 60);
        create index record_due on actors.record (slot, due_at) where due_at is not null;
        create index record_status on actors.record (kind, status, key) where status <> '';
        create index record_tags on actors.record using gin (tags) where tags <> '{}';
        create table actors.event (txid xid8 not null default pg_current_xact_id(), position bigint generated always as identity,
            id uuid not null default gen_random_uuid(),
            kind text collate "C" not null, key text collate "C" not null, version bigint not null, type text not null,
            data text not null, at timestamptz not null default now(), primary key (txid, position));
        create table actors.receipt (id uuid primary key, body_hash uuid not null, reply text not null, expires_at timestamptz not null);
        create index receipt_expiry on actors.receipt (expires_at);
        create table actors.slot_floor (kind text collate "C" not null, slot smallint not null, floor bigint not null default 0,
            primary key (kind, slot)) with (fillfactor = 60);
        insert into actors.meta values ('id', left(md5(gen_random_uuid()::text), 8)), ('feed_floor', '0.0.0');
        """,
        FenceFunction.Replace,
        // A state of a few kilobytes stays in its row as it is: compressing it costs several times what writing it does.
        "alter table actors.record set (toast_tuple_target = 8160);",
        // Not null, because a first null in a row would cost more than an empty text.
        "alter table actors.event add column if not exists by text not null default '';",
        PostgresUpgrade.Step,
        // It rewrites no row. A GIN index keeps every key that it has ever had, so record_tags would grow with each unique tag.
        $"""
        alter table actors.record add column if not exists ready_at timestamptz, add column if not exists lane text collate "C";
        drop index if exists actors.record_tags;
        {UnlistedTags.CreateFunction}
        {RecordIndexes.CreateIfSmall(RecordIndexes.OfJobs)}
        {VacuumEarlier}
        """,
        $"""
        {PostgresOwners.CreateFunction}
        {RecordIndexes.CreateIfSmall([PostgresOwners.Index])}
        """,
    ];

    internal static int Latest => Steps.Length;

    private const string CreateMeta = "create table actors.meta (key text primary key, value text not null)";

    internal const string UpsertMeta = "insert into actors.meta values ($1, $2) on conflict (key) do update set value = excluded.value";

    // Not to_regclass: after the wait for the migration's lock, it can still answer from what this session has cached before.
    private const string HasMeta =
        """
        select c.relname::text from pg_class c join pg_namespace n on n.oid = c.relnamespace
        where n.nspname = 'actors' and c.relname = 'meta'
        """;

    internal static async Task MigrateAsync(
        NpgsqlConnection connection, SlotRange slots, PostgresStorageOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            var migration = new PostgresMigration(connection, logger);
            await migration.BeginAsync(cancellationToken).ConfigureAwait(false);
            await StepAsync(connection, migration, cancellationToken).ConfigureAwait(false);
            await PinAsync(connection, "slot_hash", Slots.HashVersion.ToString(CultureInfo.InvariantCulture), cancellationToken).ConfigureAwait(false);
            await PinAsync(connection, "slots", slots.ToString(), cancellationToken).ConfigureAwait(false);
            if (options.ClusterId is { } cluster) await PinClusterAsync(connection, cluster, options.AllowOtherCluster, cancellationToken).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the version of the schema; null if the database has none yet.</summary>
    /// <exception cref="ActorsSetupException">This build does not know the version, or cannot migrate it while it is in use.</exception>
    internal static async Task<int?> CheckVersionAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var meta = await Sql.ScalarAsync(connection, HasMeta, cancellationToken).ConfigureAwait(false);
        if (meta is not string) return null;

        var place = $"The database '{connection.Database}'";

        // Before the number: silos of this build connect only after they have raised it.
        var silos = await EarlierSilos.FindAsync(connection, cancellationToken).ConfigureAwait(false);
        var text = await MetaAsync(connection, "schema", cancellationToken).ConfigureAwait(false);
        if (text is null && await Sql.ScalarAsync(connection, EmptiedStore.HasRecordTable, cancellationToken).ConfigureAwait(false) is not null)
        {
            throw new ActorsSetupException(SchemaVersion.ExplainMissing(place, "drop the schema 'actors'")) { IsTransient = true };
        }

        if (!SchemaVersion.TryParse(text, Steps.Length, out var version))
        {
            throw new ActorsSetupException(SchemaVersion.ExplainUnknown(place, text, Steps.Length))
            { IsTransient = SchemaVersion.IsUnfinished(text) };
        }

        if (version < Latest && silos is not null) throw EarlierSilos.Refuse(place, silos);
        return version;
    }

    internal static async Task StepAsync(NpgsqlConnection connection, PostgresMigration migration, CancellationToken cancellationToken)
    {
        // Checked first, so that a node needs no right to create the schema once it exists.
        var found = await CheckVersionAsync(connection, cancellationToken).ConfigureAwait(false);
        if (found is null) await CreateMetaAsync(connection, cancellationToken).ConfigureAwait(false);

        foreach (var (index, step) in Steps.Index().Skip(found ?? 0))
        {
            if (step.OnlyIf is { } query
                && await Sql.ScalarAsync(connection, query, cancellationToken).ConfigureAwait(false) is null) continue;

            var version = (index + 1).ToString(CultureInfo.InvariantCulture);
            if (found is not null) migration.LogStep(connection.Database, version);
            await migration.RunAsync(step.Sql, cancellationToken).ConfigureAwait(false);
            await SetMetaAsync(connection, "schema", version, cancellationToken).ConfigureAwait(false);
        }

        if (found < Latest) await migration.RunAsync(EarlierSilos.Fence, cancellationToken).ConfigureAwait(false);
        if (found is not null) return;
        await migration.RunAsync(ListIndexSchema.All, cancellationToken).ConfigureAwait(false);
        await migration.RunAsync(MetadataColumn.Add, cancellationToken).ConfigureAwait(false);
    }

    private static async Task CreateMetaAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // "If not exists" needs the right to create schemas, which the owner of this one may lack.
        var schema = await Sql.ScalarAsync(connection, "select to_regnamespace('actors')::text", cancellationToken).ConfigureAwait(false);
        if (schema is not string) await Sql.ScalarAsync(connection, "create schema actors", cancellationToken).ConfigureAwait(false);
        await Sql.ScalarAsync(connection, CreateMeta, cancellationToken).ConfigureAwait(false);
    }

    private static async Task PinAsync(NpgsqlConnection connection, string key, string value, CancellationToken cancellationToken)
    {
        var found = await MetaAsync(connection, key, cancellationToken).ConfigureAwait(false);
        if (found is null) await SetMetaAsync(connection, key, value, cancellationToken).ConfigureAwait(false);
        else if (found != value)
        {
            throw new ActorsSetupException(
                $"The database '{connection.Database}' was created with {key} {found} and cannot be used with {value}, because records would not be found. "
                + "Configure the same databases in the same order as at the first start.");
        }
    }

    private static async Task PinClusterAsync(NpgsqlConnection connection, string cluster, bool takeOver, CancellationToken cancellationToken)
    {
        var found = await MetaAsync(connection, "cluster", cancellationToken).ConfigureAwait(false);
        if (found == cluster) return;
        if (found is not null && !takeOver)
        {
            throw new ActorsSetupException(
                $"The database '{connection.Database}' belongs to the cluster '{found}', but this process belongs to the cluster '{cluster}'. Set Actors:ClusterId to '{found}', "
                + "or use another database. To take over the database of a cluster that has ended, set Actors:Storage:AllowOtherCluster (Actors__Storage__AllowOtherCluster) to true.");
        }

        await SetMetaAsync(connection, "cluster", cluster, cancellationToken).ConfigureAwait(false);
    }

    internal static async Task<string?> MetaAsync(NpgsqlConnection connection, string key, CancellationToken cancellationToken)
        => (string?)await Sql.ScalarAsync(connection, "select value from actors.meta where key = $1", cancellationToken, Sql.Text(key))
            .ConfigureAwait(false);

    internal static Task<object?> SetMetaAsync(NpgsqlConnection connection, string key, string value, CancellationToken cancellationToken)
        => Sql.ScalarAsync(connection, UpsertMeta, cancellationToken, Sql.Text(key), Sql.Text(value));

    internal static NpgsqlBatchCommand SetMeta(string key, string value) => Sql.Command(UpsertMeta, Sql.Text(key), Sql.Text(value));
}
