using System.Net.Sockets;
using Npgsql;

namespace Actors.Tests.Support;

/// <summary>A PgBouncer of our own on a free loopback port, in front of one database. Other settings have their defaults.</summary>
public sealed class PgBouncerServer : ServerProcess
{
    private readonly string _program;

    private PgBouncerServer(string program) : base("pgbouncer") => _program = program;

    public string ConnectionString { get; private set; } = "";

    private string Settings => Path.Combine(Folder, "pgbouncer.ini");

    /// <summary>Starts one; null when the program is missing (say <see cref="ServerBinaries.PgBouncerMissing"/> and skip).</summary>
    /// <param name="database">The connection string of the database. Its user needs no password.</param>
    /// <param name="settings">Further lines of the section [pgbouncer].</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static async Task<PgBouncerServer?> TryStartAsync(string database, string settings, CancellationToken cancellationToken)
    {
        if (ServerBinaries.FindPgBouncer() is not { } program) return null;
        var server = new PgBouncerServer(program);
        try
        {
            await server.ConfigureAsync(new NpgsqlConnectionStringBuilder(database), settings, cancellationToken);
            await server.StartAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    // PgBouncer refuses to run as root, as which containers run their tests.
    protected override IReadOnlyList<string> Command()
        => Environment.IsPrivilegedProcess ? [_program, "--user", "nobody", Settings] : [_program, Settings];

    protected override async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(Place.Address, Port, cancellationToken);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task ConfigureAsync(NpgsqlConnectionStringBuilder database, string settings, CancellationToken cancellationToken)
    {
        var users = Path.Combine(Folder, "users.txt");
        var text = $"""
            [databases]
            * = host={database.Host} port={database.Port}
            [pgbouncer]
            listen_addr = {Place.Address}
            listen_port = {Port}
            unix_socket_dir =
            auth_type = trust
            auth_file = {users}
            {settings}

            """;
        await File.WriteAllTextAsync(users, $"\"{database.Username}\" \"\"\n", cancellationToken);
        await File.WriteAllTextAsync(Settings, text, cancellationToken);
        if (Environment.IsPrivilegedProcess) await RunToEndAsync(["chown", "-R", "nobody", Folder], cancellationToken);
        database.Port = Port;
        ConnectionString = database.ConnectionString;
    }
}
