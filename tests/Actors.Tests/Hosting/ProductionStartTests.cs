using System.Net;
using Actors.Entities.Counters;
using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.TestingHost;
using Checkout = Shop.Checkout;
using Payment = Shop.Payment;
using Stock = Shop.Stock;

namespace Actors.Tests.Hosting;

/// <summary>Outside Development, a node refuses to be open, temporary or unencrypted.</summary>
public sealed class ProductionStartTests : IDisposable
{
    private const string Token = "Actors__Security__OwnerTokenFile";
    private const string Key = "Actors__Storage__SecretKeys__0_FILE";
    private const string Open = "Actors:Http:AllowUnauthenticated=true";
    private const string Temporary = "Actors:Storage:AllowTemporary=true";

    private readonly TempFolder _folder = new();

    private string Data => $"Actors:Data={_folder.Combine("data")}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task One_failed_start_lists_all_that_is_missing()
    {
        var builder = CreateBuilder(
            "Actors:Http:Urls=http://*:0",
            "Actors:Jobs:ConcurencyMax=2",
            "Actors:Locks:IdleRetention=300",
            "Actors:Silo:ListenAddress=0.0.0.0");
        builder.AddActorsServer(actors => actors.AddEntity<Payment>());

        var faults = await FindFaultsAsync(builder);

        string[] expected =
        [
            Token, "Actors__Data", Key, "Actors__Http__AllowPlain", "Actors__Silo__AllowPlain", "Actors__Jobs__ConcurrencyMax",
            "Actors__Locks__IdleRetention",
        ];
        Assert.All(expected, setting => Assert.Contains(faults, fault => fault.Contains(setting, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Actors:Client:CallTimeout=300", "Actors__Client__CallTimeout")]
    [InlineData("Actors:Clustering:StartTimeout=300", "Actors__Clustering__StartTimeout")]
    [InlineData("Actors:Clustering:Provider=Postgress", "Actors__Clustering__Provider")]
    [InlineData("Actors:Http:RequestsMax=many", "Actors__Http__RequestsMax")]
    [InlineData("Actors:Logging:Format=xml", "Actors__Logging__Format")]
    [InlineData("Actors:Outbound:Proxy=what", "Actors__Outbound__Proxy")]
    [InlineData("Actors:Sagas:Lease=300", "Actors__Sagas__Lease")]
    [InlineData("Actors:Security:Tls:Mode=on", "Actors__Security__Tls__Mode")]
    [InlineData("Actors:Silo:Port=high", "Actors__Silo__Port")]
    [InlineData("Actors:Storage:Provider=Postgres", "actors_postgres")]
    [InlineData("Actors:Storage:RestoreHold=300", "Actors__Storage__RestoreHold")]
    [InlineData("Actors:Clustering:Provider=Postgres", "actors_postgres")]
    public async Task One_invalid_value_hides_no_other_fault(string setting, string expected)
    {
        var builder = CreateBuilder(setting, "Actors:Jobs:ConcurencyMax=2");
        builder.AddActorsServer();

        var faults = await FindFaultsAsync(builder);

        Assert.All(
            new[] { expected, Token, "Actors__Jobs__ConcurrencyMax" },
            text => Assert.Contains(faults, fault => fault.Contains(text, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_plain_address_is_listed_with_other_faults_also_if_there_is_a_token()
    {
        var token = Path.Combine(_folder.Path, "owner.token");
        await File.WriteAllTextAsync(token, new string('7', 64), Cancel);
        var builder = CreateBuilder("Actors:Http:Urls=http://*:0", $"Actors:Security:OwnerTokenFile={token}");
        builder.AddActorsServer();

        Find("Actors__Http__AllowPlain", await FindFaultsAsync(builder));
    }

    [Fact]
    public async Task A_plain_address_that_the_code_replaces_refuses_no_start()
    {
        var token = Path.Combine(_folder.Path, "owner.token");
        await File.WriteAllTextAsync(token, new string('7', 64), Cancel);
        var builder = CreateBuilder(Data, Temporary, "Actors:Http:Urls=http://*:0", $"Actors:Security:OwnerTokenFile={token}");
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0));
        builder.AddActorsServer();
        var application = builder.Build();
        application.MapActors();

        Assert.Null(await Record.ExceptionAsync(() => StartAndStopAsync(application)));
    }

    [Theory]
    [InlineData("Production", "http://127.0.0.1:0")]
    [InlineData("Staging", "http://unix:/FOLDER/actors.sock")]
    public async Task An_open_API_is_refused_on_every_address_before_anything_is_written(string environment, string url)
    {
        url = url.Replace("FOLDER", _folder.Path.TrimStart('/'), StringComparison.Ordinal);
        var builder = CreateBuilder($"environment={environment}", $"Actors:Http:Urls={url}", Data, Temporary);
        builder.AddActorsServer();

        Assert.Contains("actors init", Find(Token, await FindFaultsAsync(builder)), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder.Combine("data")));
    }

    [Fact]
    public async Task An_open_front_end_is_refused_before_it_looks_for_its_cluster()
    {
        var builder = CreateBuilder();
        builder.UseOrleansClient(client => client.UseLocalhostClustering(LoopbackPorts.Next()));
        builder.AddActorsHttp();

        Find(Token, await FindFaultsAsync(builder));
    }

    [Fact]
    public async Task An_API_that_is_mapped_during_the_start_is_refused()
    {
        var builder = CreateBuilder(Data, Temporary);
        builder.AddActorsServer();
        builder.Services.AddSingleton<IStartupFilter, LateMapping>();

        Find(Token, await FindFaultsAsync(builder, map: _ => { }));
    }

    [Fact]
    public async Task A_route_that_demands_a_right_needs_authentication_too()
    {
        var builder = CreateBuilder(Data, Temporary);
        builder.AddActorsServer();

        Find(Token, await FindFaultsAsync(builder, app => app.MapGet("/own", () => "").RequireActorsRight("cluster:read:*")));
    }

    [Theory]
    [InlineData("Actors__Data")]
    [InlineData("Actors__Data", "Actors:Data=relative")]
    [InlineData("has no effect", "Actors:Storage:Provider=Sqlite", "ConnectionStrings:actors_postgres=Host=db.invalid", Temporary)]
    [InlineData("Actors__Storage__AllowTemporary", "Actors:Storage:Provider=Memory")]
    public async Task A_temporary_store_is_refused(string remedy, params string[] settings)
    {
        var builder = CreateBuilder([Open, .. settings]);
        builder.AddActorsServer();

        Find(remedy, await FindFaultsAsync(builder));
    }

    [Fact]
    public async Task A_container_without_a_volume_is_refused()
    {
        if (!OperatingSystem.IsLinux()) Assert.Skip("Only the mounts of Linux are checked.");
        var builder = CreateBuilder(Open, $"Actors:Data=/dev/shm/actors-{Guid.NewGuid():N}", "DOTNET_RUNNING_IN_CONTAINER=true");
        builder.AddActorsServer();

        Find("persistent volume", await FindFaultsAsync(builder));
    }

    [Theory]
    [InlineData("AWS_EXECUTION_ENV=AWS_ECS_FARGATE", "Fargate", true)]
    [InlineData("AWS_EXECUTION_ENV=AWS_ECS_FARGATE", "Fargate", false)]
    [InlineData("WEBSITE_INSTANCE_ID=6f1b", "App Service", true)]
    public async Task A_platform_without_a_lasting_disk_is_advised_only_PostgreSQL(string variable, string platform, bool hasFolder)
    {
        var builder = CreateBuilder(hasFolder ? [Open, variable, Data] : [Open, variable]);
        builder.AddActorsServer();

        var fault = Find(platform, await FindFaultsAsync(builder));

        Assert.Contains("actors_postgres", fault, StringComparison.Ordinal);
        Assert.DoesNotContain("Actors__Data", fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("in memory")]
    [InlineData("UseSqlite")]
    public async Task A_silo_of_the_application_has_the_same_rules(string store)
    {
        var builder = Host.CreateApplicationBuilder(["--environment=Production", "--Actors:Locks:WaiterMax=5"]);
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next())
            .AddActors(actors => (store == "UseSqlite" ? actors.UseSqlite() : actors.UseMemory()).AddEntity<Payment>()));

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => StartAndStopAsync(builder.Build()));

        var faults = ActorsApplication.Faults(refused);
        Assert.All([store, Key, "Actors__Locks__WaitersMax"], word => Find(word, faults));
        Assert.DoesNotContain("   at ", refused.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_in_the_input_of_a_saga_needs_a_key()
    {
        var builder = CreateBuilder(Open, Data, Temporary);
        builder.AddActorsServer(actors => actors.AddSaga<Checkout>());

        Assert.Contains("CheckoutInput", Find(Key, await FindFaultsAsync(builder)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_secrets_needs_no_key_and_refuses_callers_without_a_token()
    {
        await File.WriteAllTextAsync(_folder.Combine("owner.token"), new string('t', 32), Cancel);
        var builder = CreateBuilder($"Actors:Security:OwnerTokenFile={_folder.Combine("owner.token")}", Data, Temporary);
        builder.AddActorsServer(actors => actors.AddEntity<Stock>());

        Assert.Equal(HttpStatusCode.Unauthorized, await CallAsync(builder));
    }

    [Fact]
    public async Task Development_needs_no_setting()
    {
        var builder = CreateBuilder("environment=Development", "Actors:Storage:Provider=Memory");
        builder.AddActorsServer(actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly));

        Assert.Equal(HttpStatusCode.OK, await CallAsync(builder));
    }

    [Fact]
    public async Task A_test_cluster_of_Orleans_needs_no_setting()
    {
        var builder = new InProcessTestClusterBuilder(1);
        builder.Options.ConfigureFileLogging = false;
        builder.ConfigureSilo((_, silo) => silo.AddActors(actors => actors.UseMemory().AddEntity<Payment>()));
        await using var cluster = builder.Build();

        await cluster.DeployAsync(Cancel);

        Assert.True(cluster.Silos[0].ServiceProvider.GetRequiredService<IHostEnvironment>().IsDevelopment());
    }

    [Fact]
    [SecondTier]
    public async Task The_silo_program_ends_with_the_list_and_code_2()
    {
        await using var silo = NodeProcess.Silo(new Dictionary<string, string> { ["DOTNET_ENVIRONMENT"] = "Production" });
        silo.Launch();

        Assert.Equal(2, await silo.EndAsync(Cancel));
        Assert.All([Token, Key], setting => Assert.Contains(setting, silo.Output, StringComparison.Ordinal));
        Assert.DoesNotContain("   at ", silo.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(silo.Settings["Actors__Data"]));
    }

    [Fact]
    [SecondTier]
    public async Task A_new_store_beside_a_file_with_records_is_refused()
    {
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(postgres is null, ServerBinaries.PostgresMissing);
        var first = CreateBuilder(Data, Temporary);
        first.AddActorsServer();
        await using (var node = first.Build())
        {
            await node.StartOrDisposeAsync(Cancel);
            var counter = node.Services.GetRequiredService<ActorsClient>().Entities.Get<Counter>("kept");
            await counter.ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
            await node.StopAsync(Cancel);
        }

        // The first refusal has left the database empty, or the second would not come.
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var builder = CreateBuilder(Open, Data);
            builder.AddActorsServer(actors => actors.UsePostgres(postgres.ConnectionString));
            Find($"actors store import {Path.Combine(_folder.Path, "data", "actors.db")} --database", await FindFaultsAsync(builder));
        }
    }

    private static WebApplicationBuilder CreateBuilder(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(["environment=Production", "Actors:Http:Urls=http://127.0.0.1:0", .. settings]);
        builder.Logging.ClearProviders();
        return builder;
    }

    private static string Find(string word, List<string> faults)
        => Assert.Single(faults, fault => fault.Contains(word, StringComparison.Ordinal));

    private static async Task<List<string>> FindFaultsAsync(WebApplicationBuilder builder, Action<WebApplication>? map = null)
    {
        var application = builder.Build();
        if (map is null) application.MapActors();
        else map(application);
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => StartAndStopAsync(application));
        Assert.Equal(ActorsApplication.CannotStart, FailedStart.ExitCodeOf(refused));
        return ActorsApplication.Faults(refused);
    }

    private static async Task StartAndStopAsync(IHost host)
    {
        await host.StartOrDisposeAsync(Cancel);
        using (host) await host.StopAsync(Cancel);
    }

    private static async Task<HttpStatusCode> CallAsync(WebApplicationBuilder builder)
    {
        await using var application = builder.Build();
        application.MapActors();
        await application.StartOrDisposeAsync(Cancel);
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"{application.Urls.Single()}/v1/cluster"), Cancel);
        await application.StopAsync(Cancel);
        return response.StatusCode;
    }

    /// <summary>Maps the API when the Configure method of a Startup class would.</summary>
    private sealed class LateMapping : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next)
            => application => next(application.UseRouting().UseEndpoints(endpoints => endpoints.MapActorsApi()));
    }
}
