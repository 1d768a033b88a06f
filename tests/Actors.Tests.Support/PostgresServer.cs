using System.Diagnostics;
using Npgsql;

namespace Actors.Tests.Support;

/// <summary>A PostgreSQL of our own on a free loopback port, durable as in production. Its superuser "postgres" needs no password.</summary>
public sealed class PostgresServer : ServerProcess
{
    /// <summary>Ends the address of a connection of a test's own. Npgsql's limits of 15 s and 30 s are too short for a busy machine.</summary>
    public const string Patient = ";Pooling=false;Timeout=120;Command Timeout=120" + BuiltInTypes;

    /// <summary>Without this, the first connection to each database begins with a costly query of the catalog.</summary>
    public const string BuiltInTypes = ";Server Compatibility Mode=NoTypeLoading";

    private readonly string _programs;

    private PostgresServer(string programs, ServerPlace place) : base("postgres", place) => _programs = programs;

    /// <summary>Where a server runs unless its test names a place.</summary>
    public static ServerPlace DefaultPlace { get; set; } = ServerPlace.Loopback;

    public string ConnectionString => For("postgres");

    /// <summary>Further arguments for the next start, such as <c>--ssl=on</c>. They replace the usual ones.</summary>
    public IReadOnlyList<string> Arguments { get; set; } = [];

    /// <summary>Set this if its files are in memory. It then creates databases in a quicker way.</summary>
    public bool HasCheapCheckpoints { get; set; }

    /// <summary>Set this if it is never stopped. It then keeps the connections that create databases.</summary>
    public bool KeepsConnections { get; set; }

    private string Data => Path.Combine(Folder, "data");

    private string ChildrenFile => $"/proc/{ProcessId}/task/{ProcessId}/children";

    /// <summary>Starts one; null when the programs are missing (say <see cref="ServerBinaries.PostgresMissing"/> and skip).</summary>
    public static Task<PostgresServer?> TryStartAsync(CancellationToken cancellationToken)
        => TryStartAsync(DefaultPlace, cancellationToken);

    /// <summary>Starts one on another host.</summary>
    public static Task<PostgresServer?> TryStartAsync(ServerPlace place, CancellationToken cancellationToken)
        => TryStartAsync(place, server => server.CreateAsync(cancellationToken), cancellationToken);

    /// <summary>Starts a server from a base backup of this one: on its own, or as a standby that follows it.</summary>
    public async Task<PostgresServer> CloneAsync(bool follows, CancellationToken cancellationToken)
        => (await TryStartAsync(Place, clone => clone.CopyAsync(this, follows, cancellationToken), cancellationToken))!;

    private static async Task<PostgresServer?> TryStartAsync(
        ServerPlace place, Func<PostgresServer, Task> createFiles, CancellationToken cancellationToken)
    {
        if (ServerBinaries.FindPostgres() is not { } programs) return null;
        var server = new PostgresServer(programs, place);
        try
        {
            if (Environment.IsPrivilegedProcess) await server.RunToEndAsync(["chown", $"{ServerUser()}", server.Folder], cancellationToken);
            await createFiles(server);
            await server.StartAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Drops a schema that running silos may read. They lock its tables in another order than the drop, so PostgreSQL can end the drop
    /// as a deadlock. It has then changed nothing, and is repeated.
    /// </summary>
    public static Task DropSchemaAsync(string address, string schema, CancellationToken cancellationToken)
    {
        return Eventually.HoldsAsync(TryDropAsync, $"the schema '{schema}' is dropped without a deadlock");

        async Task<bool> TryDropAsync()
        {
            await using var source = NpgsqlDataSource.Create(address + Patient);
            await using var command = source.CreateCommand($"drop schema if exists {schema} cascade");
            try
            {
                await command.ExecuteNonQueryAsync(cancellationToken);
                return true;
            }
            catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.DeadlockDetected)
            {
                return false;
            }
        }
    }

    /// <summary>Creates an empty database and returns how to connect to it.</summary>
    public async Task<string> CreateDatabaseAsync(string name, CancellationToken cancellationToken)
    {
        var pooling = KeepsConnections ? ";Pooling=true" : "";
        await using var connection = new NpgsqlConnection(ConnectionString + Patient + pooling);
        await connection.OpenAsync(cancellationToken);

        // Since version 15, the default copies each page through the log, to avoid two checkpoints.
        var strategy = HasCheapCheckpoints && connection.PostgreSqlVersion.Major >= 15 ? "strategy file_copy" : "";
        await using var command = new NpgsqlCommand($"create database \"{name}\" {strategy}", connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
        return For(name);
    }

    /// <summary>Executes a statement as the superuser.</summary>
    public async Task ExecuteAsync(string sql, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection(ConnectionString + Patient);
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    /// <summary>The first column of the first row in a database, as text.</summary>
    public async Task<string> ScalarAsync(string database, string sql, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection(For(database) + Patient);
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        return $"{await command.ExecuteScalarAsync(cancellationToken)}";
    }

    /// <summary>From now on this user is asked for a password; the superuser is not.</summary>
    public async Task AskForPasswordAsync(string user, CancellationToken cancellationToken)
    {
        var file = Path.Combine(Data, "pg_hba.conf");
        await File.WriteAllTextAsync(file, $"host all {user} 127.0.0.1/32 scram-sha-256\n{await File.ReadAllTextAsync(file, cancellationToken)}", cancellationToken);
        await ExecuteAsync("select pg_reload_conf()", cancellationToken);
    }

    /// <summary>Restarts as a replica that has nothing more to follow: it answers, and takes no writes.</summary>
    public async Task BecomeReplicaAsync(CancellationToken cancellationToken)
    {
        await StopAsync(cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(Data, "standby.signal"), "", cancellationToken);
        await StartAsync(cancellationToken);
    }

    /// <summary>Freezes the sessions too, each of which is a process. Needs Linux.</summary>
    public override async Task FreezeAsync(CancellationToken cancellationToken)
    {
        await base.FreezeAsync(cancellationToken);
        await SignalAsync("STOP", Children(), cancellationToken);
    }

    public override async Task ThawAsync(CancellationToken cancellationToken)
    {
        await SignalAsync("CONT", Children(), cancellationToken);
        await base.ThawAsync(cancellationToken);
    }

    // .NET would read the whole list of processes once for each session. A frozen server starts no new session.
    protected override void Kill(Process process)
    {
        if (process.HasExited) return;
        if (File.Exists(ChildrenFile))
        {
            using var shell = Process.Start("sh", ["-c", $"kill -s STOP {ProcessId}; kill -s KILL $(cat {ChildrenFile}) {ProcessId}"]);
            shell.WaitForExit();
        }
        else
        {
            base.Kill(process);
        }
    }

    protected override IReadOnlyList<string> Command() => AsServerUser(
    [
        Path.Combine(_programs, "postgres"), "-D", Data, "-p", $"{Port}", "-c", $"listen_addresses={Place.Address}", "-c", "unix_socket_directories=",
        "-c", "max_connections=200",

        // With the default, each killed server would leave a megabyte in /dev/shm.
        "-c", "dynamic_shared_memory_type=mmap",
        .. Arguments,
    ]);

    protected override async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = new NpgsqlConnection(ConnectionString + ";Pooling=false" + BuiltInTypes);
            await connection.OpenAsync(cancellationToken);
            return true;
        }
        catch (NpgsqlException)
        {
            return false;
        }
    }

    private Task CreateAsync(CancellationToken cancellationToken)
        => Place.IsInMemory ? CopySeedAsync(cancellationToken) : InitializeAsync(cancellationToken);

    private async Task CopySeedAsync(CancellationToken cancellationToken)
    {
        var seed = Path.Combine(PostgresSeeds.Reserve(Place, Folder), "data");
        if (!Directory.Exists(seed))
        {
            // Moved in one step, so that a cancelled test leaves no half seed.
            await InitializeAsync(cancellationToken);
            Directory.Move(Data, seed);
        }

        await RunToEndAsync(["cp", "-a", seed, Data], cancellationToken);
    }

    private async Task InitializeAsync(CancellationToken cancellationToken)
    {
        // "-N" skips the flush of the new files only; the server itself flushes.
        await RunToEndAsync(
            AsServerUser([Path.Combine(_programs, "initdb"), "-N", "-D", Data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C"]), cancellationToken);

        // initdb lets in callers of this host only.
        if (Place.Address != ServerPlace.Loopback.Address) await File.AppendAllTextAsync(Path.Combine(Data, "pg_hba.conf"), "host all all samenet trust\n", cancellationToken);
    }

    private async Task CopyAsync(PostgresServer source, bool follows, CancellationToken cancellationToken)
    {
        var url = $"postgresql://postgres@{source.Place.Address}:{source.Port}/postgres";
        string[] standby = follows ? ["--write-recovery-conf"] : [];
        string[] options = [$"--dbname={url}", $"--pgdata={Data}", "--checkpoint=fast", "--no-sync", .. standby];
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(Eventually.DefaultTimeout);
        await RunToEndAsync(AsServerUser([Path.Combine(_programs, "pg_basebackup"), .. options]), limited.Token);
    }

    private string Children() => File.ReadAllText(ChildrenFile);

    private string For(string database) => $"Host={Place.Address};Port={Port};Username=postgres;Database={database}";

    // PostgreSQL refuses to run as root, as which containers run their tests.
    private static IReadOnlyList<string> AsServerUser(IReadOnlyList<string> command) => Environment.IsPrivilegedProcess
        ? ["setpriv", $"--reuid={ServerUser()}", $"--regid={ServerUser()}", "--clear-groups", .. command]
        : command;

    private static int ServerUser()
    {
        const int nobody = 65534;
        var entry = File.ReadLines("/etc/passwd").FirstOrDefault(line => line.StartsWith("postgres:", StringComparison.Ordinal));
        return entry is null ? nobody : int.Parse(entry.Split(':')[2], System.Globalization.CultureInfo.InvariantCulture);
    }
}
