using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Npgsql;
using Npgsql.Internal;

namespace Actors.Storage.Postgres;

/// <summary>
/// A connection for commits, with its own timeout instead of the driver's. The driver asks the server to cancel a slow request, and a
/// commit that waits for a synchronous standby would then succeed without one. This class only closes the socket: the server continues
/// to wait, and the write stays invisible until a standby has it.
/// </summary>
internal sealed class CommitConnection : IDisposable
{
    // The id that the driver knows is not that of the server's process if there is a pooler in between.
    private static readonly ConditionalWeakTable<Socket, StrongBox<int>> ServerProcesses = [];

    private readonly NpgsqlConnection _connection;
    private readonly TimeSpan _timeout;
    private readonly Timer _limit;
    private bool _standbyWasSkipped;

    internal CommitConnection(NpgsqlDataSource source, TimeSpan timeout)
    {
        _timeout = timeout;
        _connection = source.OpenConnection();
        _connection.Notice += (_, told) => _standbyWasSkipped |= IsCancelledWait(told.Notice);
        // Looked up before anything is sent, so that an incompatible driver fails at the first commit and not at the first slow one.
        var socket = SocketOf(_connection);
        _limit = new Timer(GiveUp, socket, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            ServerProcess = ServerProcesses.GetOrAdd(socket, static (_, self) => self.ReadServerProcess(), this).Value;
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The id of the server process of this connection.</summary>
    internal int ServerProcess { get; }

    /// <summary>Whether a response took too long. The server process may still be working.</summary>
    internal bool HasTimedOut { get; private set; }

    /// <summary>Runs the commands in one round trip and in one transaction, because there is one sync at the end.</summary>
    /// <exception cref="PostgresException">The server refused a command.</exception>
    /// <exception cref="NpgsqlException">
    /// With any other exception the transaction may be committed, or committed without a standby.
    /// </exception>
    internal T Run<T>(NpgsqlBatch batch, Func<NpgsqlDataReader, T> read)
    {
        batch.Connection = _connection;
        _limit.Change(_timeout, Timeout.InfiniteTimeSpan);
        // Costs a round trip only the first time that a connection uses a statement.
        batch.Prepare();
        T result;
        using (var reader = batch.ExecuteReader())
        {
            result = read(reader);
            // Errors of later statements, and notices about the commit, only appear when all results are read.
            while (reader.NextResult()) { }
        }

        _limit.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        return !_standbyWasSkipped ? result : throw new NpgsqlException("The wait for a synchronous standby was cancelled. The standby may not have this commit.");
    }

    public void Dispose()
    {
        _limit.Dispose();
        _connection.Dispose();
    }

    private StrongBox<int> ReadServerProcess()
    {
        using var batch = new NpgsqlBatch { BatchCommands = { Sql.Command("select pg_backend_pid()") } };
        return Run(batch, static reader => new StrongBox<int>(reader.Read() ? reader.GetInt32(0) : 0));
    }

    private void GiveUp(object? socket)
    {
        HasTimedOut = true;
        ((Socket)socket!).Close();
    }

    // Identified by the server function that sends it: the text is translated, and other warnings share its code, 01000.
    private static bool IsCancelledWait(PostgresNotice notice) => notice.Routine == "SyncRepWaitForLSN";

#pragma warning disable NPG9001 // The driver has no public way to give up an answer without asking the server to cancel first.
    private static Socket SocketOf(NpgsqlConnection connection) => SocketOf(ConnectorOf(connection)!);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Connector")]
    private static extern NpgsqlConnector? ConnectorOf(NpgsqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_socket")]
    private static extern ref Socket SocketOf(NpgsqlConnector connector);
#pragma warning restore NPG9001
}
