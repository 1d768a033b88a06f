using Actors.Hosting;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// A mark is a session that has the silo's name and a shared advisory lock. The server ends it when the silo ends or falls silent.
/// See src/Actors.Runtime/Cluster/README.md.
/// </summary>
internal sealed class PostgresSiloMarks(PostgresStorageOptions options, string place, Func<bool> isAwaited)
    : ISiloMarks, IAsyncDisposable
{
    private const int High = 0x41637472; // "Actr"
    private const int Low = 0x53696C6F; // "Silo"

    // The name comes first, so that nobody sees the lock without it.
    private const string Name = "select set_config('application_name', $1, false), set_config('idle_session_timeout', $2, false)";

    private static readonly string Take = $"select pg_advisory_lock_shared({High}, {Low})";

    private static readonly string Holders =
        $"""
        select pid from pg_locks where locktype = 'advisory' and classid = {High} and objid = {Low} and objsubid = 2
            and database = (select oid from pg_database where datname = current_database()) and pid <> pg_backend_pid()
        """;

    // The names are read after the locks, so that each is the one that its session had when it took the lock.
    private static readonly string Others =
        $"select string_agg((select application_name from pg_stat_get_activity(holder.pid)), ',') from ({Holders}) holder";

    private readonly NpgsqlDataSource _source = PostgresSources.BuildPlain(options, "actors-mark");
    private NpgsqlConnection? _session;

    public string Place => place;

    public bool AllowsOtherCluster => options.AllowOtherCluster;

    public async Task<IReadOnlyList<string>> KeepAsync(string name, TimeSpan silenceMax, CancellationToken cancellationToken)
    {
        // The database may still need its migration, which would take this mark for that of an earlier release.
        if (isAwaited()) throw new ActorsSetupException($"{place} is not open yet.") { IsTransient = true };
        try
        {
            if (_session is not null)
            {
                await Sql.ScalarAsync(_session, "select", cancellationToken).ConfigureAwait(false);
                return [];
            }

            _session = await _source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            var silence = Sql.Text(PostgresSources.Milliseconds(silenceMax));
            await Sql.ScalarAsync(_session, Name, cancellationToken, Sql.Text(name), silence).ConfigureAwait(false);
            await Sql.ScalarAsync(_session, Take, cancellationToken).ConfigureAwait(false);
            var others = await Sql.ScalarAsync(_session, Others, cancellationToken).ConfigureAwait(false);
            return others is string names ? names.Split(',') : [];
        }
        catch
        {
            await RemoveAsync().ConfigureAwait(false);
            throw;
        }
    }

    public async Task RemoveAsync()
    {
        if (Interlocked.Exchange(ref _session, null) is { } session) await session.DisposeAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await RemoveAsync().ConfigureAwait(false);
        await _source.DisposeAsync().ConfigureAwait(false);
    }
}
