using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>The properties of a server that decide whether it stores data safely.</summary>
/// <param name="Version">The version of the server.</param>
/// <param name="Encoding">The encoding of the database.</param>
/// <param name="Replica">Whether the server is a replica.</param>
/// <param name="Off">The disabled settings that commits need to be durable, here and on synchronous standbys.</param>
/// <param name="Clock">How far the server's clock is ahead of this machine's.</param>
internal sealed record PostgresServerState(Version Version, string Encoding, bool Replica, IReadOnlyList<string> Off, TimeSpan Clock)
{
    /// <summary>The id of the branch if the server is Neon's; otherwise null.</summary>
    internal const string NeonBranchSql = "nullif(current_setting('neon.timeline_id', true), '')";

    // With PostgreSQL our own code does not depend on the machine's clock: leases use monotonic clocks, due times and retention the
    // server's clock. But Orleans' membership does: votes that a silo is dead count for two minutes by the voters' clocks, so two silos
    // that are both within a minute of the server agree.
    private static readonly TimeSpan ClockMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ClockWarning = TimeSpan.FromSeconds(1);

    internal bool ClockIsOff => Clock.Duration() > ClockWarning;

    /// <summary>Whether a failover can end its <see cref="Faults"/>.</summary>
    internal bool OnlyAwaitsPromotion => Replica && Faults().Count == 1;

    /// <summary>Whether NTP can end its <see cref="Risks"/>, as it does soon after a machine has booted.</summary>
    internal bool HasOnlyWrongClock => Off.Count == 0 && Clock.Duration() > ClockMax;

    internal static async Task<PostgresServerState> ReadAsync(NpgsqlConnection connection, TimeProvider time, CancellationToken cancellationToken)
    {
        // Neon never reads a server's own files after a crash. A commit waits for a majority of its log servers instead.
        const string sql = $"""
            select pg_is_in_recovery(), current_setting('server_encoding'), clock_timestamp(),
                array (select name || ' ' || setting from pg_settings where name in ('fsync', 'full_page_writes', 'synchronous_commit') and (setting = 'off'
                    or (setting = 'local' and current_setting('synchronous_standby_names') <> ''))
                    and (name = 'synchronous_commit' or {NeonBranchSql} is null) order by name)
            """;
        var command = new NpgsqlCommand(sql, connection);
        await using (command.ConfigureAwait(false))
        {
            var (asked, timestamp) = (time.GetUtcNow(), time.GetTimestamp());
            var reader = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await using (reader.ConfigureAwait(false))
            {
                await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
                var middle = asked + (time.GetElapsedTime(timestamp) / 2);
                return new PostgresServerState(
                    connection.PostgreSqlVersion,
                    reader.GetString(1),
                    reader.GetBoolean(0),
                    await reader.GetFieldValueAsync<string[]>(3, cancellationToken).ConfigureAwait(false),
                    await reader.GetFieldValueAsync<DateTimeOffset>(2, cancellationToken).ConfigureAwait(false) - middle);
            }
        }
    }

    /// <summary>Returns why the server cannot be used.</summary>
    internal List<string> Faults()
    {
        var faults = new List<string>();
        if (Version.Major < 14) faults.Add($"has version {Version}, but 14 or newer is required");
        if (Encoding != "UTF8") faults.Add($"has the encoding {Encoding}, but UTF8 is required. Create it with ENCODING 'UTF8' TEMPLATE template0");
        if (Replica) faults.Add("is a replica (pg_is_in_recovery), which accepts no writes. Use the primary in the connection string");
        return faults;
    }

    /// <summary>Returns why the server should not be used.</summary>
    internal List<string> Risks()
    {
        var risks = Off.Select(setting => $"has {setting}, so it may lose acknowledged data. Set it to on").ToList();
        if (Clock.Duration() > ClockMax)
        {
            risks.Add($"has a clock {Clock.Duration().TotalSeconds:0} s {(Clock > TimeSpan.Zero ? "ahead of" : "behind")} this machine's, but at most {ClockMax.TotalSeconds:0} s are allowed. Synchronize both clocks (NTP)");
        }

        return risks;
    }
}
