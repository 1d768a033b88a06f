using System.Net.Http.Json;
using Actors.Clustering;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using static Actors.Tests.ManagedServers.Connections;

namespace Actors.Tests.ManagedServers;

/// <summary>What providers of PostgreSQL do: they move a name, rotate passwords, and give roles few rights.</summary>
[SecondTier]
public sealed class ManagedPostgresTests(ManagedPostgresTests.Servers servers) : IClassFixture<ManagedPostgresTests.Servers>
{
    [Fact]
    public async Task A_start_waits_while_the_name_leads_to_a_standby()
    {
        await using var name = new TcpProxy(servers.Standby.Port);
        var address = $"Host=127.0.0.1;Port={name.Port};Username=postgres;Database=postgres";
        var store = StartStoreAsync(new PostgresStorageOptions { ConnectionString = address, StartTimeout = TimeSpan.FromMinutes(1) });
        var joining = StartMembershipAsync(new ClusteringOptions { Postgres = address, StartTimeout = TimeSpan.FromMinutes(1) });
        await Task.WhenAny(store, joining, Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Cancel));

        name.LeadTo(servers.Primary.Port);

        await using var database = await store;
        await using var membership = await joining;
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert("document", "a")]));
        Assert.Equal("0", await WriteAsync(membership));
    }

    [Fact]
    public async Task A_name_that_stays_with_a_standby_is_refused_in_the_end()
    {
        var store = await Assert.ThrowsAsync<ActorsSetupException>(() => StartStoreAsync(servers.Standby.ConnectionString));
        var membership = await Assert.ThrowsAsync<ActorsSetupException>(() => StartMembershipAsync(servers.Standby.ConnectionString));

        Assert.Contains("is a replica", store.Message, StringComparison.Ordinal);
        Assert.Contains("Use the primary", membership.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Membership_keeps_no_connection_to_a_standby()
    {
        await using var name = new TcpProxy(servers.Primary.Port);
        await using var membership = await StartMembershipAsync($"Host=127.0.0.1;Port={name.Port};Username=postgres;Database=postgres");
        name.LeadTo(servers.Standby.Port);
        membership.Source.Clear();
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => WriteAsync(membership));

        name.LeadTo(servers.Primary.Port);

        Assert.Equal("0", await WriteAsync(membership));
    }

    [Fact]
    public async Task A_role_that_owns_only_the_schema_creates_the_membership_table()
    {
        var owner = await servers.Primary.CreateDatabaseAsync("schemas", Cancel);
        await servers.Primary.ExecuteAsync("create role tenant login", Cancel);
        var tenant = $"{owner};Username=tenant";
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartMembershipAsync(tenant));

        await ScalarAsync(owner, "create schema actors_membership authorization tenant");

        await using var membership = await StartMembershipAsync(tenant);
        Assert.Equal("0", await WriteAsync(membership));
        Assert.Contains("CREATE SCHEMA actors_membership AUTHORIZATION", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_follows_the_password_in_its_file()
    {
        await CreateUserAsync("rotated");
        using var file = new SecretFile();
        file.Write($"postgres://rotated:first@127.0.0.1:{servers.Primary.Port}/rotated\n");
        var settings = new Dictionary<string, string>
        {
            ["ConnectionStrings__actors-postgres_FILE"] = file.Path,
            ["Actors:Clustering:Provider"] = "Postgres",
            ["Actors:Silo:Port"] = $"{LoopbackPorts.Next()}",
            ["Actors:Silo:GatewayPort"] = $"{LoopbackPorts.Next()}",
        };
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        file.Write($"postgres://rotated:second@127.0.0.1:{servers.Primary.Port}/rotated\n");
        await RotateAsync("rotated", "second");

        const string heartbeat = "select max(i_am_alive_time)::text from actors_membership.silo";
        var before = await servers.Primary.ScalarAsync("rotated", heartbeat, Cancel);
        await Eventually.HoldsAsync(async () => await servers.Primary.ScalarAsync("rotated", heartbeat, Cancel) != before);
        await Eventually.HoldsAsync(async () =>
        {
            using var response = await silo.Http.PutAsJsonAsync("/v1/entities/document/a", new { rotated = true }, Cancel);
            return response.IsSuccessStatusCode;
        });
    }

    [Fact]
    public async Task A_database_that_is_added_in_code_follows_the_password_in_its_file()
    {
        var address = $"{await CreateUserAsync("coded")};Password=first";
        using var file = new SecretFile();
        file.Write(address);
        var builder = Host.CreateApplicationBuilder();

        // No other host of this process reads this setting.
        Environment.SetEnvironmentVariable("ConnectionStrings__coded_FILE", file.Path);
        builder.AddSettingsFiles();
        Environment.SetEnvironmentVariable("ConnectionStrings__coded_FILE", null);
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddActors(actors => actors.UsePostgres(address)));
        await using var services = builder.Services.BuildServiceProvider();
        var database = (PostgresDatabase)services.GetRequiredService<IRecordDatabase>();
        await database.MigrateAsync(SlotRange.All, Cancel);

        file.Write(address.Replace("=first", "=second", StringComparison.Ordinal));
        await RotateAsync("coded", "second");

        await AssertRecoversAsync(database);
    }

    [Fact]
    public async Task A_database_that_is_added_in_code_belongs_to_one_cluster()
    {
        var address = $"{await CreateUserAsync("owned")};Password=first";
        await OpenAsync("blue");

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenAsync("green"));

        Assert.Contains("belongs to the cluster 'blue'", refused.Message, StringComparison.Ordinal);
        await OpenAsync("green", "--Actors:Storage:AllowOtherCluster=true");

        async Task OpenAsync(string cluster, params string[] settings)
        {
            var builder = Host.CreateApplicationBuilder(settings);
            builder.UseOrleans(silo => silo.UseLocalhostClustering(clusterId: cluster).AddActors(actors => actors.UsePostgres(address)));
            await using var services = builder.Services.BuildServiceProvider();
            await ((PostgresDatabase)services.GetRequiredService<IRecordDatabase>()).MigrateAsync(SlotRange.All, Cancel);
        }
    }

    [Fact]
    public async Task A_password_file_of_PostgreSQL_is_followed()
    {
        var address = await CreateUserAsync("passfile");
        using var file = new SecretFile();
        file.Write("*:*:*:passfile:first\n");
        await using var database = await StartStoreAsync($"{address};Passfile={file.Path}");

        file.Write("*:*:*:passfile:second\n");
        await RotateAsync("passfile", "second");

        await AssertRecoversAsync(database);
    }

    [Fact]
    public async Task A_callback_gives_each_new_connection_its_password()
    {
        var address = $"{await CreateUserAsync("tokens")};Password=ignored";
        var token = "first";
        var options = new PostgresStorageOptions { ConnectionString = address, PasswordProvider = GetAsync };
        await using var database = await StartStoreAsync(options);
        var services = new ServiceCollection();
        new ActorsBuilder(services).UsePostgresClustering(address, GetAsync);
        await using var membership = await StartMembershipAsync(services.GetClusteringOptions());

        token = "second";
        await RotateAsync("tokens", token);

        await AssertRecoversAsync(database);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => WriteAsync(membership)) is null);

        async ValueTask<string> GetAsync(CancellationToken _)
        {
            await Task.Yield();
            return token;
        }
    }

    [Fact]
    public async Task A_callback_that_fails_or_never_returns_is_named()
    {
        var options = new PostgresStorageOptions { ConnectionString = await CreateUserAsync("denied") };

        options.PasswordProvider = _ => throw new InvalidOperationException("No credentials.");
        var failed = await Assert.ThrowsAsync<ActorsSetupException>(() => StartStoreAsync(options));
        options.ConnectionString += ";Timeout=2;Gss Encryption Mode=Disable";
        options.PasswordProvider = _ => new ValueTask<string>(new TaskCompletionSource<string>().Task);
        var silent = await Assert.ThrowsAsync<ActorsSetupException>(() => StartStoreAsync(options));

        Assert.Contains("The password provider failed: No credentials.", failed.Message, StringComparison.Ordinal);
        Assert.Contains("The password provider failed: No result within 2 s.", silent.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Host=db;Username=app;Password=third\r\n", "third")]
    [InlineData("\uFEFFpostgres://app:th%40ird@db", "th@ird")]
    [InlineData("", "second")]
    [InlineData(null, "second")]
    [InlineData("Host=db;Username=app;Pass", "second")]
    [InlineData("Host=db;Username=app", "second")]
    [InlineData("Host=other;Username=app;Password=third", "second")]
    [InlineData("Host=db;Username=other;Password=third", "second")]
    public void A_file_without_a_password_for_the_same_account_leaves_the_last_one(string? content, string expected)
    {
        using var file = new SecretFile();
        var passwords = new PasswordFile(file.Path, new("Host=db;Username=app;Password=first"), NullLogger.Instance);
        file.Write("Host=db;Username=app;Password=second");
        Assert.Equal("second", passwords.Read());

        if (content is null) File.Delete(file.Path);
        else file.Write(content);

        Assert.Equal(expected, passwords.Read());
    }

    private static async Task AssertRecoversAsync(PostgresDatabase database)
    {
        // The connections that were ended fail once.
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => database.CommitAsync([Insert("document", "a")])) is null);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => database.PingAsync(Cancel)) is null);
        Assert.NotNull((await database.ReadAsync([RecordKey.Create("document", "a")], Cancel))[0].Record);
    }

    /// <summary>Creates a user with the password "first" and a database of its name. Returns the address without the password.</summary>
    private async Task<string> CreateUserAsync(string user)
    {
        await servers.Primary.ExecuteAsync($"create role {user} login password 'first'", Cancel);
        await servers.Primary.ExecuteAsync($"create database {user} owner {user}", Cancel);
        await servers.Primary.AskForPasswordAsync(user, Cancel);
        var address = $"Host=127.0.0.1;Port={servers.Primary.Port};Username={user};Database={user}";
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => ScalarAsync(address, "select 1")) is not null);
        return address;
    }

    private async Task RotateAsync(string user, string password)
    {
        await servers.Primary.ExecuteAsync($"alter role {user} password '{password}'", Cancel);
        await servers.Primary.ExecuteAsync(
            $"select pg_terminate_backend(pid, 5000) from pg_stat_activity where usename = '{user}'", Cancel);
    }

    public sealed class Servers : IAsyncLifetime
    {
        private PostgresServer? _primary;
        private PostgresServer? _standby;

        internal PostgresServer Primary => Require(_primary);

        internal PostgresServer Standby => Require(_standby);

        public async ValueTask InitializeAsync()
        {
            _primary = await PostgresServer.TryStartAsync(Cancel);
            _standby = await PostgresServer.TryStartAsync(Cancel);
            if (_standby is not null) await _standby.BecomeReplicaAsync(Cancel);
        }

        public async ValueTask DisposeAsync()
        {
            if (_primary is not null) await _primary.DisposeAsync();
            if (_standby is not null) await _standby.DisposeAsync();
        }

        private static PostgresServer Require(PostgresServer? server)
        {
            Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
            return server;
        }
    }
}
