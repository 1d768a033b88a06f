using Actors.Hosting;
using Npgsql;

namespace Actors.Clustering;

/// <summary>
/// The schema of the membership table in PostgreSQL. It includes the queries of Orleans' provider, which reads them from the table
/// OrleansQuery by their keys; its package (Microsoft.Orleans.Clustering.AdoNet) has none. Its deployment id is the cluster's id.
/// </summary>
/// <remarks>
/// Orleans' membership requires that a change is only made to the version of the table that the silo has read. So every change is one
/// statement: its first part increments that version, and its second part writes only if the first part did. If two changes run at the same
/// time, the second one waits at the version's row until the first has committed. It then reads the row again, finds another version, and
/// changes nothing. Every change updates that row. So if the version is unchanged, everything else that the statement has read, such as
/// whether a silo's row exists, is still true.
/// </remarks>
internal static class PostgresMembershipSchema
{
    internal const string Name = "actors_membership";

    private const int Version = 1;
    private const long AdvisoryLock = 0x4D656D62657273; // "Members"

    // Not to_regclass: after the wait for the lock, it can still answer from what this session has cached before.
    private const string HasVersion = $"select tablename::text from pg_tables where (schemaname, tablename) = ('{Name}', 'schema_version')";

    private const string Tables = """
        create table cluster_version (deployment_id text primary key, version integer not null default 0);
        create table silo (deployment_id text not null references cluster_version, address text not null, port integer not null,
            generation integer not null, silo_name text not null, host_name text not null, status integer not null, proxy_port integer not null,
            suspect_times text, start_time timestamptz not null, i_am_alive_time timestamptz not null,
            primary key (deployment_id, address, port, generation));
        create table OrleansQuery (QueryKey text primary key, QueryText text not null);
        """;

    private const string DropTables = $"drop table {Name}.schema_version, {Name}.silo, {Name}.cluster_version, {Name}.OrleansQuery";

    private const string IsSilo = "deployment_id = @DeploymentId and address = @Address and port = @Port and generation = @Generation";

    private const string Read = """
        select silo.address as Address, silo.port as Port, silo.generation as Generation, silo.silo_name as SiloName, silo.host_name as HostName,
            silo.status as Status, silo.proxy_port as ProxyPort, silo.suspect_times as SuspectTimes, silo.start_time as StartTime,
            silo.i_am_alive_time as IAmAliveTime, cluster_version.version as Version
        from cluster_version left join silo on silo.deployment_id = cluster_version.deployment_id
        """;

    // 3 is SiloStatus.Active.
    private static readonly (string Key, string Text)[] Queries =
    [
        ("InsertMembershipVersionKey", """
            with added as (insert into cluster_version (deployment_id) values (@DeploymentId) on conflict do nothing returning 1)
            select exists (select from added)
            """),
        ("InsertMembershipKey", $"""
            with moved as (update cluster_version set version = version + 1 where deployment_id = @DeploymentId and version = @Version
                and not exists (select from silo where {IsSilo}) returning 1),
            added as (insert into silo select @DeploymentId, @Address, @Port, @Generation, @SiloName, @HostName, @Status, @ProxyPort, null,
                @StartTime, @IAmAliveTime from moved returning 1)
            select exists (select from added)
            """),
        ("UpdateMembershipKey", $"""
            with moved as (update cluster_version set version = version + 1 where deployment_id = @DeploymentId and version = @Version
                and exists (select from silo where {IsSilo}) returning 1),
            changed as (update silo set status = @Status, suspect_times = @SuspectTimes, i_am_alive_time = @IAmAliveTime
                from moved where {IsSilo} returning 1)
            select exists (select from changed)
            """),
        ("UpdateIAmAlivetimeKey", $"update silo set i_am_alive_time = @IAmAliveTime where {IsSilo}"),
        ("MembershipReadRowKey", $"{Read} and address = @Address and port = @Port and generation = @Generation where cluster_version.deployment_id = @DeploymentId"),
        ("MembershipReadAllKey", $"{Read} where cluster_version.deployment_id = @DeploymentId"),
        ("GatewaysQueryKey", """
            select address as Address, proxy_port as ProxyPort, generation as Generation from silo
            where deployment_id = @DeploymentId and status = @Status and proxy_port > 0
            """),
        ("CleanupDefunctSiloEntriesKey", "delete from silo where deployment_id = @DeploymentId and i_am_alive_time < @IAmAliveTime and status <> 3"),
        ("DeleteMembershipTableEntriesKey", """
            delete from silo where deployment_id = @DeploymentId;
            delete from cluster_version where deployment_id = @DeploymentId
            """),
    ];

    internal static async Task MigrateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        var transaction = await connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            // Held until the commit. If several silos start at the same time, one creates the tables and the others find them.
            await ScalarAsync(connection, $"select pg_advisory_xact_lock({AdvisoryLock})", cancellationToken).ConfigureAwait(false);
            // Check first, so that a silo needs no permission to create tables if the schema exists.
            const string read = $"select version from {Name}.schema_version";
            var found = await ScalarAsync(connection, HasVersion, cancellationToken).ConfigureAwait(false) is string
                ? (int?)await ScalarAsync(connection, read, cancellationToken).ConfigureAwait(false)
                : 0;
            if (found > Version)
            {
                throw new ActorsSetupException(
                    $"The database '{connection.Database}' has version {found} of the schema '{Name}', "
                    + $"but this program only supports versions up to {Version}. Run the newer program.");
            }

            // A tool has emptied the tables, as Respawn does between tests. The provider's queries were rows too.
            if (found is null) await ScalarAsync(connection, DropTables, cancellationToken).ConfigureAwait(false);
            if (found is null or 0) await CreateAsync(connection, cancellationToken).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task CreateAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        // "If not exists" would need the right to create schemas, which the owner of this one may lack.
        if (await ScalarAsync(connection, $"select to_regnamespace('{Name}')::text", cancellationToken).ConfigureAwait(false) is not string)
        {
            await ScalarAsync(connection, $"create schema {Name}", cancellationToken).ConfigureAwait(false);
        }

        var tables = $"create table {Name}.schema_version as select {Version} as version; {Tables}";
        await ScalarAsync(connection, tables, cancellationToken).ConfigureAwait(false);
        foreach (var (key, text) in Queries)
        {
            await ScalarAsync(connection, "insert into OrleansQuery values ($1, $2)", cancellationToken, key, text).ConfigureAwait(false);
        }
    }

    private static async Task<object?> ScalarAsync(NpgsqlConnection connection, string sql, CancellationToken cancellationToken, params string[] arguments)
    {
        var command = new NpgsqlCommand(sql, connection);
        await using (command.ConfigureAwait(false))
        {
            foreach (var argument in arguments) command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = argument });
            return await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
