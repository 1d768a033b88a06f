using System.Globalization;
using Actors.Hosting;
using Actors.Storage.Backups;
using Actors.Storage.Import;
using Actors.Storage.Postgres.Backups;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Actors.Storage.Postgres.Import;

/// <summary>The transaction of an import. It has the lock of migrations, so nobody else can create a store beside it.</summary>
internal sealed class ImportTarget
{
    private const string Schema = "actors";
    private const string ImportKey = "import";

    private readonly NpgsqlConnection _connection;
    private readonly PostgresMigration _migration;

    private ImportTarget(NpgsqlConnection connection)
    {
        _connection = connection;
        _migration = new PostgresMigration(connection, NullLogger.Instance);
        Place = PostgresFaults.Place(new NpgsqlConnectionStringBuilder(connection.ConnectionString)).TrimEnd(',');
        Rows = new ImportCopy(connection);
    }

    /// <summary>The server and the database, for people.</summary>
    internal string Place { get; }

    internal ImportCopy Rows { get; }

    /// <summary>Checks the server as a silo does, and runs the import. Unless that commits, nothing is left in the database.</summary>
    /// <exception cref="StoreTaskException">The server cannot be reached, or has refused a statement.</exception>
    /// <exception cref="ActorsSetupException">The server is not safe.</exception>
    internal static async Task RunAsync(
        PostgresStorageOptions options, Func<ImportTarget, Task> import, CancellationToken cancellationToken)
    {
        var sources = new PostgresSources(options);
        await using var closing = sources.ConfigureAwait(false);
        var rules = new PostgresStartRules("Actors:Storage", Schema, StartTimeout: TimeSpan.Zero, options.AllowUnsafe);
        try
        {
            await new PostgresStart(sources.Start, rules, TimeProvider.System, NullLogger.Instance)
                .RunAsync(BeginAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsSetupException exception) when (exception.InnerException is NpgsqlException cause)
        {
            throw new StoreTaskException(FaultOf(cause), exception.Message, exception);
        }

        async Task BeginAsync(NpgsqlConnection connection, CancellationToken cancel)
        {
            var target = new ImportTarget(connection);

            // The transaction is idle while the file is checked, which takes as long as the file is large.
            await target._migration.RunAsync("begin; set local idle_in_transaction_session_timeout = 0", cancel).ConfigureAwait(false);
            await target._migration.BeginAsync(cancel).ConfigureAwait(false);
            await import(target).ConfigureAwait(false);
        }
    }

    internal async Task<TargetState> InspectAsync(CancellationToken cancellationToken)
    {
        var server = await IdentifyServerAsync(cancellationToken).ConfigureAwait(false);
        var database = await ScalarAsync("select oid from pg_database where datname = current_database()").ConfigureAwait(false);
        var hasTables = await ScalarAsync(TargetMark.HasOtherTables).ConfigureAwait(false) is true;
        var hasMeta = await ScalarAsync("select to_regclass('actors.meta') is not null").ConfigureAwait(false) is true;
        var importId = hasMeta ? await PostgresSchema.MetaAsync(_connection, ImportKey, cancellationToken).ConfigureAwait(false) : null;
        var isEmpty = !hasTables && (!hasMeta || await ScalarAsync(TargetMark.IsMark).ConfigureAwait(false) is true);
        return new TargetState($"{server}/{database}", isEmpty, importId);

        Task<object?> ScalarAsync(string sql) => _migration.RunAsync(sql, cancellationToken);
    }

    /// <summary>Creates the tables of a new store, in place of the mark.</summary>
    /// <param name="importId">The id that <see cref="InspectAsync"/> finds after the commit.</param>
    /// <param name="meta">The entries of the file, which replace those of the new store.</param>
    /// <param name="cancellationToken">Cancels the import.</param>
    internal async Task CreateAsync(string importId, IEnumerable<(string Key, string Value)> meta, CancellationToken cancellationToken)
    {
        await _migration.RunAsync("drop table if exists actors.meta", cancellationToken).ConfigureAwait(false);
        await PostgresSchema.StepAsync(_connection, _migration, cancellationToken).ConfigureAwait(false);
        foreach (var (key, value) in meta.Append((ImportKey, importId)))
        {
            await PostgresSchema.SetMetaAsync(_connection, key, value, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Numbers new events above the imported ones, and gives the planner its statistics.</summary>
    internal async Task CompleteAsync(long lastPosition, CancellationToken cancellationToken)
    {
        var next = (lastPosition + 1).ToString(CultureInfo.InvariantCulture);
        var restart = $"alter table actors.event alter position restart with {next}";
        await _migration.RunAsync(restart, cancellationToken).ConfigureAwait(false);
        var tables = ImportTable.All.Select(table => $"actors.{table.Name}").Append("actors.record_tag");
        await _migration.RunAsync($"analyze {string.Join(", ", tables)}", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Is never cancelled: the server would then stop waiting for a synchronous standby, and succeed.</summary>
    internal Task CommitAsync() => _migration.RunAsync("commit", CancellationToken.None);

    private async Task<object?> IdentifyServerAsync(CancellationToken cancellationToken)
    {
        await _migration.RunAsync("savepoint identify", cancellationToken).ConfigureAwait(false);
        try
        {
            const string identify = "select system_identifier from pg_control_system(); release identify";
            return await _migration.RunAsync(identify, cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException exception) when (ServerStamp.IsWithheld(exception))
        {
            // An interrupted import must then be repeated with the same address.
            await _migration.RunAsync("rollback to identify; release identify", cancellationToken).ConfigureAwait(false);
            return Place;
        }
    }

    private static StoreTaskFault FaultOf(NpgsqlException exception) => (exception as PostgresException)?.SqlState switch
    {
        ['2', '8', ..] or PostgresErrorCodes.InsufficientPrivilege => StoreTaskFault.NotAllowed,
        PostgresErrorCodes.InvalidCatalogName => StoreTaskFault.NotFound,
        _ when PostgresFaults.MayPass(exception) => StoreTaskFault.Unavailable,
        _ => StoreTaskFault.Failed,
    };
}

/// <summary>What an import finds in its target.</summary>
/// <param name="Identity">Identifies the server and the database, whatever their address is. A standby has that of its primary.</param>
/// <param name="IsEmpty">Whether the schema is missing, or has no tables but a mark.</param>
/// <param name="ImportId">The import that has created the store, if one has.</param>
internal sealed record TargetState(string Identity, bool IsEmpty, string? ImportId);
