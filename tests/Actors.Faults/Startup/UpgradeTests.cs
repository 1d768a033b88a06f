using System.Net;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Faults.Startup;

/// <summary>The last release and this build never share a store or a cluster. See src/Actors.Runtime/Cluster/README.md.</summary>
public sealed class UpgradeTests(StartupServers servers) : IClassFixture<StartupServers>
{
    private const string Store = "ConnectionStrings:actors-postgres";
    private const string Add = "/v1/entities/counter/hits/commands/add";
    private const string Leases = "/v1/locks/held-throughout/leases";
    private const string Advice = "Stop all silos, front ends and .NET clients of the earlier release, then start this one.";
    private const string TooNew = "but this program only supports versions up to";

    // A running silo rewrites other entries.
    private const string Format =
        "select string_agg(key || '=' || value, ',' order by key) from actors.meta where key in ('schema', 'epoch')";

    [Fact]
    [AlwaysRun]
    [Seconds(30)]
    public async Task A_silo_does_not_start_beside_the_last_release()
    {
        var settings = await servers.ClusterAsync();
        await using var old = await StartOldAsync(settings);
        await AddAsync(old);
        var format = await QueryAsync(settings, Format);

        Assert.Contains(Advice, await RefusalOfAsync(settings), StringComparison.Ordinal);

        Assert.Equal(format, await QueryAsync(settings, Format));
        Assert.Equal(2, await AddAsync(old));
    }

    [Fact]
    [Seconds(30)]
    public async Task A_frozen_silo_of_the_last_release_keeps_every_row_as_it_is()
    {
        const string Rows =
            """
            select md5(string_agg(line, ',' order by line)) from (select m::text from actors.meta m
                union all select r::text from actors.record r union all select e::text from actors.event e) stored (line)
            """;
        var settings = await servers.ClusterAsync();
        await using var old = await StartOldAsync(settings);
        await AddAsync(old);
        await old.FreezeAsync(Cancel);
        await Eventually.ReadAsync(() => CountSessionsAsync(settings, "state = 'active'"), active => active == 0);
        var rows = await QueryAsync(settings, Rows);

        Assert.Contains(Advice, await RefusalOfAsync(settings), StringComparison.Ordinal);

        Assert.Equal(rows, await QueryAsync(settings, Rows));
    }

    [Fact]
    [Seconds(20)]
    public async Task A_silo_with_an_empty_database_does_not_join_the_last_release()
    {
        var settings = await servers.ClusterAsync();
        await using var old = await StartOldAsync(settings);
        settings[Store] = (await servers.EmbeddedAsync())[Store];

        Assert.Contains($"(release 0.8). {Advice}", await RefusalOfAsync(settings), StringComparison.Ordinal);
    }

    [Fact]
    [AlwaysRun]
    [Seconds(60)]
    public async Task The_store_continues_after_the_old_silos_were_killed_and_refuses_them_afterwards()
    {
        var settings = await servers.ClusterAsync();
        await using var first = await StartOldAsync(settings);
        await using var second = await StartOldAsync(settings);
        await AddAsync(first);
        var lease = await first.Http.OkAsync(HttpMethod.Post, Leases, new { owner = "holder", ttlSeconds = 600 });

        // The membership table still calls them active.
        first.Kill();
        second.Kill();
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        Assert.Equal(2, await AddAsync(silo));
        Assert.Equal(HttpStatusCode.Conflict, (await silo.Http.SendAsync(HttpMethod.Post, Leases, new { owner = "rival" })).Status);
        var renewed = await silo.Http.OkAsync(HttpMethod.Put, $"{Leases}/{lease.Text("leaseId")}");
        Assert.Equal(lease.Number("fencingToken"), renewed.Number("fencingToken"));
        Assert.Contains(TooNew, await RefusalOfAsync(settings, PreviousRelease.Last.SiloFolder), StringComparison.Ordinal);
    }

    [Fact]
    [Seconds(40)]
    public async Task An_old_silo_that_had_no_session_during_the_migration_cannot_write()
    {
        // Single nodes share no membership table, so only the store can stop the old one.
        var settings = await servers.EmbeddedAsync();
        await using var old = await StartOldAsync(settings);
        await AddAsync(old);
        await old.FreezeAsync(Cancel);
        await CountSessionsAsync(settings, "pg_terminate_backend(pid, 10000)");
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        await old.ThawAsync(Cancel);
        var (status, _) = await old.Http.SendAsync(HttpMethod.Post, Add, new { amount = 1 });

        Assert.InRange((int)status, 500, 504);
        await Eventually.HoldsAsync(() => old.Output.Contains(TooNew, StringComparison.Ordinal), "the old silo has found the new number");
        Assert.Equal(2, await AddAsync(silo));
    }

    [Fact]
    [Seconds(30)]
    public async Task A_SQLite_file_is_upgraded_after_its_node_has_stopped_and_refuses_that_node_afterwards()
    {
        using var folder = new TempFolder();
        Dictionary<string, string> settings = new() { ["Actors:Data"] = folder.Combine("data") };
        await using var old = await StartOldAsync(settings);
        await AddAsync(old);
        Assert.Contains("actors.db", await RefusalOfAsync(settings), StringComparison.Ordinal);
        Assert.Equal(0, await old.StopAsync(Cancel));

        await using (var node = await NodeProcess.StartSiloAsync(settings, Cancel)) Assert.Equal(2, await AddAsync(node));

        Assert.Contains(TooNew, await RefusalOfAsync(settings, PreviousRelease.Last.SiloFolder), StringComparison.Ordinal);
    }

    private static async Task<NodeProcess> StartOldAsync(IReadOnlyDictionary<string, string> settings)
    {
        await PreviousRelease.Last.BuildAsync();
        var old = NodeProcess.Silo(settings);
        old.OtherBuild = PreviousRelease.Last.SiloFolder;
        try
        {
            await old.StartAsync(Cancel);
            return old;
        }
        catch
        {
            await old.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a silo that must end by itself, and returns its output.</summary>
    private static async Task<string> RefusalOfAsync(IReadOnlyDictionary<string, string> settings, string? otherBuild = null)
    {
        await using var silo = NodeProcess.Silo(settings);
        silo.OtherBuild = otherBuild;
        silo.Launch();
        Assert.NotEqual(0, await silo.EndAsync(Cancel));
        return silo.Output;
    }

    private static async Task<long> CountSessionsAsync(Dictionary<string, string> settings, string condition)
    {
        const string Others = "from pg_stat_activity where datname = current_database() and application_name like 'actors%'";
        return (long)(await QueryAsync(settings, $"select count(*) filter (where {condition}) {Others}"))!;
    }

    private static async Task<object?> QueryAsync(Dictionary<string, string> settings, string sql)
    {
        await using var connection = new NpgsqlConnection($"{settings[Store]};Pooling=false");
        await connection.OpenAsync(Cancel);
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(Cancel);
    }

    private static async Task<long> AddAsync(NodeProcess silo)
        => (await silo.Http.OkAsync(HttpMethod.Post, Add, new { amount = 1 })).Number("value");
}
