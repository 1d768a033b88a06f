using Actors.Tests.Support;

[assembly: AssemblyFixture(typeof(Actors.Tests.Storage.SharedPostgres))]

namespace Actors.Tests.Storage;

/// <summary>One PostgreSQL for the whole run, started when a test first asks for it; every test has a database of its own.</summary>
public sealed class SharedPostgres : IAsyncDisposable
{
    private readonly Lazy<Task<PostgresServer?>> _server = new(StartAsync);
    private int _databases;

    /// <summary>How to connect to a new, empty database. Skips the test where PostgreSQL is missing; fails it in CI.</summary>
    public async Task<string> CreateDatabaseAsync(CancellationToken cancellationToken)
    {
        var server = await _server.Value;
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        return await server.CreateDatabaseAsync($"test{Interlocked.Increment(ref _databases)}", cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server.IsValueCreated && await _server.Value is { } server) await server.DisposeAsync();
    }

    private static async Task<PostgresServer?> StartAsync()
    {
        if (await PostgresServer.TryStartAsync(CancellationToken.None) is not { } server) return null;
        try
        {
            await TuneAsync(server);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private static async Task TuneAsync(PostgresServer server)
    {
        server.KeepsConnections = true;

        // Hundreds of databases are used for seconds each. Vacuuming and flushing them would only hold up the tests.
        // In memory, flushing is cheap, and the log must stay small.
        server.HasCheapCheckpoints = server.Place.Disk is not null;
        var log = server.Place.Disk is null ? "10GB" : "512MB";
        foreach (var setting in (string[])["autovacuum = off", "checkpoint_timeout = '1d'", $"max_wal_size = '{log}'"])
        {
            await server.ExecuteAsync($"alter system set {setting}", CancellationToken.None);
        }

        await server.ExecuteAsync("select pg_reload_conf()", CancellationToken.None);

        // The first connection to a database writes a cache of its catalogs. Copies of the template's files then have it already.
        await server.ScalarAsync("template1", "select 1", CancellationToken.None);
    }
}
