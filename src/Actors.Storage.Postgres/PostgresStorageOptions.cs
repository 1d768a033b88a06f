using Actors.Hosting;

namespace Actors.Storage.Postgres;

/// <summary>Options of one PostgreSQL database. Requires PostgreSQL 14 or newer, and the encoding UTF8.</summary>
public sealed class PostgresStorageOptions
{
    /// <summary>
    /// An Npgsql or libpq connection string, or a <c>postgres://</c> URL. Its pool sizes and command timeout are replaced by the options
    /// here, and connections for commits have the application name "actors-commits". Default: none; it is required.
    /// </summary>
    public string ConnectionString { get; set; } = "";

    /// <summary>
    /// Returns the password for a new connection, such as a token of AWS IAM or Microsoft Entra. It is called for each one, so it
    /// should cache what is slow to get. It replaces a password in <see cref="ConnectionString"/>. Default: none.
    /// <c>UsePostgres</c> then follows the password in the settings file from which the connection string was read, if there is one.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; set; }

    /// <summary>The number of batches that are committed at the same time, each on its own connection. 1 to 4. Default: 2.</summary>
    public int Lanes { get; set; } = 2;

    /// <summary>
    /// The number of connections for reads. In addition there is one for each lane, and four for lists and counts. 1 to 100. Default:
    /// 8.
    /// </summary>
    public int ReadConnectionsMax { get; set; } = 8;

    /// <summary>
    /// How long a batch waits for a row that another transaction holds, before it continues without it. 10 ms to 10 s. Default: 100 ms.
    /// </summary>
    public TimeSpan LockTimeout { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long to wait for a response. After that, the outcome of a commit is unknown. 1 to 300 s. Default: 10 s.</summary>
    public TimeSpan CommandTimeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long <see cref="PostgresDatabase.MigrateAsync"/> waits for a server that is not reachable or is a standby. 0 to 1 h. Default: 0,
    /// and 30 s in <c>UsePostgres</c>.
    /// </summary>
    public TimeSpan StartTimeout { get; set; }

    /// <summary>
    /// Whether to use a server that may lose acknowledged data (fsync, full_page_writes or synchronous_commit is off), or whose clock
    /// differs too much from this machine's. A warning is logged instead of an error. Default: false.
    /// </summary>
    public bool AllowUnsafe { get; set; }

    /// <summary>
    /// The id of the cluster that owns the database, recorded at the first start. Default: none, which disables the check.
    /// <c>UsePostgres</c> then takes the id of the silo's cluster.
    /// </summary>
    public string? ClusterId { get; set; }

    /// <summary>
    /// Whether to take over a database that belongs to another cluster, which can no longer use it afterwards. Default: false.
    /// </summary>
    public bool AllowOtherCluster { get; set; }

    /// <summary>
    /// How long the rest of a commit must have been missing before its session is ended. Half the time that a batch waits for a slot floor, so that a session
    /// that blocks it the whole time is found.
    /// </summary>
    internal TimeSpan HalfSentAge => CommandTimeout / 4;

    /// <summary>See <see cref="DatabaseHost.RenewsEmptiedStore"/>. Default: false.</summary>
    internal bool RenewsEmptiedStore { get; private set; }

    /// <summary>Returns a copy that has the silo's values for what is not set.</summary>
    internal PostgresStorageOptions CompletedBy(DatabaseHost host)
    {
        var completed = (PostgresStorageOptions)MemberwiseClone();
        completed.ClusterId ??= host.ClusterId;
        completed.AllowOtherCluster |= host.AllowOtherCluster;
        completed.AllowUnsafe |= host.AllowUnsafe;
        completed.RenewsEmptiedStore = host.RenewsEmptiedStore;
        completed.PasswordProvider ??= host.FollowPassword(ConnectionString);
        return completed;
    }

    internal void Check()
    {
        if (string.IsNullOrWhiteSpace(ConnectionString)) throw new ActorsSetupException("The connection string of PostgreSQL is missing. Example: 'Host=db;Username=actors;Database=actors'.");
        Range(Lanes is >= 1 and <= 4, nameof(Lanes), Lanes, "1 to 4");
        Range(ReadConnectionsMax is >= 1 and <= 100, nameof(ReadConnectionsMax), ReadConnectionsMax, "1 to 100");
        Range(LockTimeout.TotalSeconds is >= 0.01 and <= 10, nameof(LockTimeout), LockTimeout, "10 ms to 10 s");
        Range(StartTimeout >= TimeSpan.Zero && StartTimeout.TotalHours <= 1, nameof(StartTimeout), StartTimeout, "0 s to 1 h");
        Range(CommandTimeout.TotalSeconds is >= 1 and <= 300, nameof(CommandTimeout), CommandTimeout, "1 s to 300 s");

        static void Range(bool holds, string name, object value, string allowed)
        {
            if (!holds) throw new ActorsSetupException($"{name} is {value}. Use {allowed}.");
        }
    }
}
