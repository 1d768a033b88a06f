using System.Net;
using System.Net.Sockets;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>A supervisor does not restart a process after exit code 2, so all that can pass by itself has code 3.</summary>
public sealed class ExitCodeTests(SharedPostgres postgres)
{
    private const int StartAgain = 3;

    [Fact]
    public async Task An_invalid_setting_is_2() => Assert.Equal(ActorsApplication.CannotStart, await RunAsync("Actors:Silo:Port=none"));

    [Fact]
    public async Task PostgreSQL_that_is_down_is_3() => Assert.Equal(StartAgain, await RunOnAsync(Down()));

    [Fact]
    public async Task A_membership_table_that_is_down_is_3()
        => Assert.Equal(StartAgain, await RunOnAsync(Down(), "Actors:Clustering:Provider=Postgres", "Actors:Clustering:StartTimeout=0s"));

    [Fact]
    public async Task A_file_that_a_predecessor_holds_is_3()
    {
        using var folder = new TempFolder();
        var options = new SqliteStorageOptions { Path = Path.Combine(folder.Path, "actors.db") };
        await using var predecessor = await OpenStore.OfAsync(TimeProvider.System, new SqliteDatabase(options, TimeProvider.System));

        Assert.Equal(StartAgain, await RunAsync($"Actors:Data={folder.Path}"));
    }

    [Fact]
    public async Task A_port_that_a_predecessor_holds_is_3()
    {
        using var predecessor = new TcpListener(IPAddress.Loopback, 0);
        predecessor.Start();
        var port = ((IPEndPoint)predecessor.LocalEndpoint).Port;

        Assert.Equal(StartAgain, await RunAsync("Actors:Storage:Provider=Memory", $"Actors:Silo:Port={port}"));
    }

    [Fact]
    [SecondTier]
    public async Task Redis_that_is_down_is_3() => Assert.Equal(StartAgain, await RunWithRedisAsync($"127.0.0.1:{LoopbackPorts.Next()}"));

    [Fact]
    [SecondTier]
    public async Task A_proxy_that_ends_the_TLS_handshake_of_Redis_is_3()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        using var ended = new CancellationTokenSource();
        var closing = CloseAllAsync();

        Assert.Equal(StartAgain, await RunWithRedisAsync($"{proxy.LocalEndpoint},ssl=true"));

        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => closing);

        async Task CloseAllAsync()
        {
            while (true)
            {
                using var connection = await proxy.AcceptSocketAsync(ended.Token);
                await connection.ReceiveAsync(new byte[4096], ended.Token);
            }
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_database_that_does_not_exist_is_2()
        => Assert.Equal(ActorsApplication.CannotStart, await RunOnAsync($"{await postgres.CreateDatabaseAsync(Cancel)};Database=missing"));

    [Fact]
    [SecondTier]
    public async Task A_database_that_is_read_only_for_now_is_3()
    {
        var address = $"{await postgres.CreateDatabaseAsync(Cancel)};Options=-c default_transaction_read_only=on";

        Assert.Equal(StartAgain, await RunOnAsync(address));
    }

    [Fact]
    [SecondTier]
    public async Task A_standby_that_is_not_promoted_yet_is_3()
    {
        await using var server = await ServerCopies.StartAsync();
        await server.BecomeReplicaAsync(Cancel);

        Assert.Equal(StartAgain, await RunOnAsync(server.ConnectionString));
    }

    [Fact]
    public async Task A_data_folder_that_cannot_be_created_is_2()
    {
        var insideFile = Path.Combine(typeof(ExitCodeTests).Assembly.Location, "data");

        Assert.Equal(ActorsApplication.CannotStart, await RunAsync($"Actors:Data={insideFile}"));
    }

    [Fact]
    public async Task UsePostgres_without_its_connection_string_is_2()
    {
        var builder = WebApplication.CreateBuilder([$"Actors:Http:Urls=http://127.0.0.1:{LoopbackPorts.Next()}"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UsePostgres(null!));

        Assert.Equal(ActorsApplication.CannotStart, await builder.RunActorsAsync().WaitAsync(Eventually.DefaultTimeout, Cancel));
    }

    private static string Down() => $"Host=127.0.0.1;Port={LoopbackPorts.Next()};Username=app;Database=app";

    private async Task<int> RunWithRedisAsync(string redis) => await RunOnAsync(
        await postgres.CreateDatabaseAsync(Cancel),
        "Actors:Clustering:Provider=Redis",
        "Actors:Clustering:StartTimeout=0s",
        $"ConnectionStrings:actors_redis={redis}");

    private static Task<int> RunOnAsync(string address, params string[] settings) => RunAsync(
    [
        "Actors:Storage:Provider=Postgres", "Actors:Storage:StartTimeout=0s", $"ConnectionStrings:actors_postgres={address}", .. settings,
    ]);

    private static Task<int> RunAsync(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder([$"Actors:Http:Urls=http://127.0.0.1:{LoopbackPorts.Next()}", .. settings]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer();
        return builder.RunActorsAsync().WaitAsync(Eventually.DefaultTimeout, Cancel);
    }
}
