using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Actors.Tests.Telemetry;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>All of a silo's sweepers share one statement, so they must not depend on its connection.</summary>
[SecondTier]
public sealed class DueScansTests(SharedPostgres postgres)
{
    private static readonly RecordKey Due = RecordKey.Create("test", "due");

    [Fact]
    public async Task Sweeps_find_their_records_while_the_shared_connection_hangs()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var wire = new TcpProxy(new NpgsqlConnectionStringBuilder(address).Port);
        await using var silo = await OpenWithDueRecordAsync(Through(address, wire.Port));

        wire.KeepRequests();
        var sweep = SweepAsync(silo);
        await Eventually.HoldsAsync(() => Task.FromResult(wire.RequestsKept > 0));
        wire.HealOthers();

        Assert.Equal([Due], await sweep);
        wire.Heal();
    }

    [Fact]
    public async Task Sweeps_find_their_records_after_the_server_has_closed_the_shared_connection()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OpenWithDueRecordAsync(address);

        var closed = await SqlAsync(address, """
            select count(pg_terminate_backend(pid, 5000)) from pg_stat_activity
            where datname = current_database() and pid <> pg_backend_pid() and backend_type = 'client backend'
            """);

        Assert.NotEqual("0", closed);
        Assert.Equal([Due], await SweepAsync(silo));
    }

    [Fact]
    public async Task Sweeps_share_no_statement_while_they_find_full_pages()
    {
        await using var silo = await OpenWithDueRecordAsync(await postgres.CreateDatabaseAsync(Cancel));
        using var traces = new TraceLog("Npgsql");

        await SendsOwnStatementAsync(limit: 1);

        Assert.True(await SendsOwnStatementAsync(limit: 1));
        await Eventually.HoldsAsync(async () => !await SendsOwnStatementAsync(limit: 2));

        // A shared statement belongs to no caller's trace.
        async Task<bool> SendsOwnStatementAsync(int limit)
        {
            var trace = await traces.RunAsync(async () =>
            {
                var scan = Assert.Single(silo.Store.ScanAhead(SlotRange.All, TimeSpan.Zero, limit, Cancel));
                Assert.Equal(Due, Assert.Single(await scan.WaitAsync(Eventually.DefaultTimeout, Cancel)).Key);
            });
            return traces.Spans.Any(span => span.TraceId == trace && span.Source.Name == "Npgsql");
        }
    }

    private static async Task<OpenStore> OpenWithDueRecordAsync(string address)
    {
        // Longer than the test waits, so that no timeout of the driver ends a hang.
        var options = new PostgresStorageOptions { ConnectionString = address, CommandTimeout = TimeSpan.FromMinutes(5) };
        var silo = await OfAsync(TimeProvider.System, new PostgresDatabase(options));
        var insert = new RecordWrite { Key = Due, Action = WriteAction.Insert, ExpectedVersion = 0, State = "{}" };
        await silo.Store.CommitAsync(insert with { Due = DueChange.In(TimeSpan.Zero) });
        Assert.Equal([Due], await SweepAsync(silo));
        return silo;
    }

    private static async Task<IEnumerable<RecordKey>> SweepAsync(OpenStore silo)
    {
        var scans = SlotRange.Split(4).SelectMany(slots => silo.Store.ScanAhead(slots, TimeSpan.Zero, limit: 10, Cancel));
        var found = await Task.WhenAll(scans).WaitAsync(Eventually.DefaultTimeout, Cancel);
        return found.SelectMany(records => records).Select(record => record.Key);
    }
}
