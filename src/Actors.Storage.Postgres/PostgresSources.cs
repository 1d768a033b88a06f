using System.Globalization;
using Actors.Hosting;
using Actors.Upgrades;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// The connection pools: a few long-lived connections for commits, more for reads, and a few for lists and counts, which may take long.
/// </summary>
internal sealed class PostgresSources : IAsyncDisposable
{
    // A statement over arrays must process the rows in the order of the arrays, one by one through an index. That keeps the order of
    // the row locks, and a plan that was made while the table was small stays good when it is large.
    private const string Plans = "set enable_hashjoin = off; set enable_mergejoin = off; set enable_seqscan = off; "
        + "set random_page_cost = 1; set jit = off; set plan_cache_mode = force_generic_plan;";

    // CommitPipeline and FeedOrder rely on read committed.
    private const string Transactions =
        "set default_transaction_isolation = 'read committed'; set idle_in_transaction_session_timeout = 30000;";

    private const int ListConnectionsMax = 4;

    private const int MoveConnectionsMax = 3;
    private const string StartName = "actors-start";

    /// <summary>The application name of the connections for commits. Users' programs with the same connection string do not have it.</summary>
    internal const string CommitsName = "actors-commits";

    internal PostgresSources(PostgresStorageOptions options)
    {
        options.Check();
        // No timeout in the driver; see CommitConnection.
        var forCommits = $"{EarlierSilos.PassTrigger}; set lock_timeout = {Milliseconds(options.LockTimeout)}";
        Commits = Build(options, options.Lanes, TimeSpan.Zero, forCommits, CommitsName);
        Moves = Build(options, MoveConnectionsMax, TimeSpan.Zero, forCommits, CommitsName);
        Reads = Build(options, options.ReadConnectionsMax, options.CommandTimeout, "");
        Start = Build(options, 1, options.CommandTimeout, "", StartName);
        // Also limited by the server, so that a count does not outlive its caller.
        var limit = $"set statement_timeout = {Milliseconds(options.CommandTimeout)}";
        Lists = Build(options, ListConnectionsMax, options.CommandTimeout, limit);
    }

    internal NpgsqlDataSource Commits { get; }

    /// <summary>For the commits of a mover, which must not take a lane. It has no connection unless slots move.</summary>
    internal NpgsqlDataSource Moves { get; }

    internal NpgsqlDataSource Reads { get; }

    internal NpgsqlDataSource Lists { get; }

    /// <summary>For the migration. Its name tells a silo that is starting from one that uses the database.</summary>
    internal NpgsqlDataSource Start { get; }

    internal static string Milliseconds(TimeSpan time) => time.TotalMilliseconds.ToString("0", CultureInfo.InvariantCulture);

    /// <summary>Returns an address in any of its forms as a connection string of Npgsql.</summary>
    /// <exception cref="ActorsSetupException">It is invalid.</exception>
    internal static string ReadAddress(string text)
    {
        try
        {
            return PostgresAddress.Read(text);
        }
        catch (FormatException fault)
        {
            throw new ActorsSetupException(
                $"The connection string of PostgreSQL is invalid. {fault.Message} {PostgresAddress.Allowed}", fault);
        }
    }

    /// <summary>Closes the connections that serve requests, each when it is idle. New ones look the address up again.</summary>
    internal void Clear()
    {
        Commits.Clear();
        Moves.Clear();
        Reads.Clear();
        Lists.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await Commits.DisposeAsync().ConfigureAwait(false);
        await Moves.DisposeAsync().ConfigureAwait(false);
        await Reads.DisposeAsync().ConfigureAwait(false);
        await Start.DisposeAsync().ConfigureAwait(false);
        await Lists.DisposeAsync().ConfigureAwait(false);
    }

    private static NpgsqlDataSource Build(PostgresStorageOptions options, int connections, TimeSpan commandTimeout, string more, string? name = null)
    {
        var builder = CreateBuilder(options, name);
        var text = builder.ConnectionStringBuilder;
        var session = new PostgresSession($"{Plans} {Transactions} {more}", needsPrimary: name == StartName, () => BuildPlain(options));
        builder.UsePhysicalConnectionInitializer(session.Prepare, session.PrepareAsync);
        text.Pooling = true;
        text.MaxPoolSize = connections;
        // All sessions are alike and only used here, so resetting them is unnecessary. It would also undo their settings.
        text.NoResetOnClose = true;
        // A batch of hundreds of rows is sent in one piece, because each piece wakes the server.
        text.WriteBufferSize = 64 * 1024;
        text.CommandTimeout = (int)Math.Ceiling(commandTimeout.TotalSeconds);
        return builder.Build();
    }

    /// <summary>Creates a source without a pool and without the settings of our sessions.</summary>
    internal static NpgsqlDataSource BuildPlain(PostgresStorageOptions options, string name = StartName)
    {
        var builder = CreateBuilder(options, name);
        builder.ConnectionStringBuilder.Pooling = false;
        return builder.Build();
    }

    private static NpgsqlSlimDataSourceBuilder CreateBuilder(PostgresStorageOptions options, string? name)
    {
        // A migration is silent for long and has no timeout.
        var builder = PostgresConnections.CreateSlim(ReadAddress(options.ConnectionString), isLongSilent: name == StartName);
        // The schema has only built-in types. Each pool would otherwise begin with a costly query of the catalog.
        builder.ConfigureTypeLoading(types => types.EnableTypeLoading(false));
        builder.EnableArrays();
        var text = builder.ConnectionStringBuilder;
        text.ApplicationName = name ?? text.ApplicationName ?? "actors";
        if (options.PasswordProvider is not { } provider) return builder;

        var password = new PostgresPassword(provider);
        PostgresPassword.RemoveFrom(text);
        return builder.UsePasswordProvider(password.Get, password.GetAsync);
    }
}
