using Actors.Clustering;
using Actors.Hosting;
using Actors.Security;

namespace Actors.Tests.Hosting;

/// <summary>A setting that is given takes effect as meant, or is reported by name.</summary>
public sealed class SettingValueTests
{
    private const string Issuer = "Actors:Security:Issuers:0:Issuer=https://issuer.invalid";
    private const string Lifetime = "Actors:Security:Issuers:0:LifetimeMax";

    [Fact]
    public async Task Values_are_read_as_people_write_them()
    {
        await using var settings = await TestSettings.CheckAsync(
            Issuer,
            $"{Lifetime}=1h",
            "Actors:Security:Issuers:1:Issuer=https://other.invalid",
            "Actors:Clustering:StartTimeout=1m30s",
            "Actors:Storage:StartTimeout=PT5S",
            "Actors:Silo:Port=11112.0 ",
            "Actors:Http:WaitsMax=2.0",
            "Actors:Logging:Format=json");
        Assert.Empty(settings.Faults.Concat(settings.Warnings));
        Assert.Equal(TimeSpan.FromHours(1), settings.Get<SecurityOptions>().Issuers[0].LifetimeMax);
        Assert.Equal(TimeSpan.FromSeconds(90), settings.Get<ClusteringOptions>().StartTimeout);
        Assert.Equal(11112, settings.Get<SiloEndpointOptions>().Port);
        Assert.Equal(2, settings.Get<ActorsHttpOptions>().WaitsMax);
        Assert.Equal("json", settings.Get<Microsoft.Extensions.Logging.Console.ConsoleLoggerOptions>().FormatterName);
    }

    [Theory]
    [InlineData("24:00:00")]
    [InlineData("300")]
    [InlineData("01:30")]
    public async Task A_duration_without_a_clear_unit_is_refused(string text)
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, $"{Lifetime}={text}");
        Assert.StartsWith($"{Lifetime} is '{text}'. ", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Clustering:StartTimeout=00:30", "minutes and seconds")]
    [InlineData("Actors:Storage:StartTimeout=00:30", "minutes and seconds")]
    [InlineData("ConnectionStrings:actors-postgres=Host=db.invalid", "Actors:Storage:Provider")]
    [InlineData("Actors:Storage:Databases:0=Host=db.invalid", "Actors:Storage:Provider")]
    [InlineData("ConnectionStrings:actors-redis=redis.invalid", "Actors:Clustering:Provider")]
    [InlineData("ConnectionStrings:actors.postgres=Host=db.invalid", "ConnectionStrings:actors_postgres")]
    [InlineData("Actors__Locks__WaitersMax=5", "Actors:Locks:WaitersMax")]
    [InlineData("ACTORS_LOCKS_WAITERSMAX=5", "Actors__Locks__WaitersMax")]
    [InlineData("Actors:ClusterId_FILE=/run/secrets/id", "environment variable")]
    [InlineData("Actors:ClusterId=M\uFFFDller", "UTF-8")]
    [InlineData("Actor:Locks:WaitersMax=5", "Actors__Locks__WaitersMax")]
    [InlineData("ConnectionStrings:actors_postgress=Host=db.invalid", "ConnectionStrings:actors_postgres")]
    public async Task A_setting_without_the_effect_that_was_meant_is_refused(string setting, string advice)
    {
        await using var settings = await TestSettings.CheckAsync(setting);
        var fault = Assert.Single(settings.Faults);
        Assert.Contains(setting.Split('=')[0].Replace(":0", "", StringComparison.Ordinal), fault, StringComparison.Ordinal);
        Assert.Contains(advice, fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Postgres", "ConnectionStrings:actors_redis")]
    [InlineData("Redis", "ConnectionStrings:actors_postgres", "Actors:Storage:Databases:0=Host=other.invalid")]
    public async Task A_connection_string_that_a_cluster_does_not_use_is_refused(string provider, string unused, params string[] others)
    {
        string[] both = ["ConnectionStrings:actors_redis=redis.invalid", "ConnectionStrings:actors_postgres=Host=db.invalid"];
        await using var settings = await TestSettings.CheckAsync([$"Actors:Clustering:Provider={provider}", .. both, .. others]);
        Assert.StartsWith($"{unused} has no effect", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Sqlite")]
    [InlineData("Memory")]
    public async Task A_test_chooses_a_local_store_beside_the_connection_strings_of_the_deployment(string provider)
    {
        await using var settings = await TestSettings.CheckAsync(
            $"Actors:Storage:Provider={provider}",
            "ConnectionStrings:actors_redis=redis.invalid",
            "ConnectionStrings:actors_postgres=Host=db.invalid");
        Assert.Empty(settings.Faults);
    }

    [Theory]
    [InlineData("OTEL_TRACES_EXPORTER=zipkin", "otlp")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS=secret", "name=value")]
    public async Task A_variable_of_OpenTelemetry_without_effect_gets_a_warning(string setting, string advice)
    {
        await using var settings = await TestSettings.CheckAsync(setting);
        Assert.Empty(settings.Faults);
        var warning = Assert.Single(settings.Warnings);
        Assert.Contains(setting.Split('=')[0], warning, StringComparison.Ordinal);
        Assert.Contains(advice, warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_issuer_that_is_listed_twice_is_refused()
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, Issuer.Replace(":0:", ":1:", StringComparison.Ordinal));
        Assert.Contains("more than once", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Variables_of_the_command_and_of_platforms_stop_no_start()
    {
        await using var settings = await TestSettings.CheckAsync(
            "ACTORS_URL=http://127.0.0.1:1",
            "ACTORS_TOKEN_FILE=owner.token",
            "ACTORS_LOCK=report",
            "ACTORS_SERVICE_HOST=127.0.0.1",
            "ACTORS_PORT=tcp://127.0.0.1:1",
            "ACTORS_SILO_PORT=tcp://127.0.0.1:1",
            "ACTORS_SILO_PORT_7400_TCP=tcp://127.0.0.1:1",
            "ACTORS_SILO_PORT_7400_TCP_ADDR=127.0.0.1",
            "ACTORS:SILO_SERVICE_PORT_HTTP=7400",
            "ACTORS:SILO_PORT=udp://127.0.0.1:1",
            "ACTORS_HTTP=http://127.0.0.1:1",
            "services:actors:http:0=http://127.0.0.1:1",
            "ConnectionStrings:actors=Host=db.invalid",
            "ConnectionStrings:actors_postgres2=Host=db.invalid");
        Assert.Empty(settings.Faults.Concat(settings.Warnings));
    }

    [Theory]
    [InlineData("Actors:Storage:Provider=Sqlite,Postgres")]
    [InlineData("Actors:Clustering:StartTimeout=30")]
    [InlineData("Actors:Http:WaitsMax=5.000")]
    [InlineData("Actors:Clustering:AllowUnsafe=perhaps")]
    [InlineData("Actors:Storage:StartTimeout=2h")]
    [InlineData("Actors:Silo:Port=65536")]
    [InlineData("Actors:Http:WaitsMax=2.5")]
    [InlineData("Actors:Locks:IdleRetention=1 month")]
    [InlineData("Actors:Security:Certificates:AuthoritiesFile=")]
    public async Task A_value_that_cannot_be_used_is_refused_by_name(string setting)
    {
        await using var settings = await TestSettings.CheckAsync(setting);
        Assert.StartsWith($"{setting.Split('=')[0]} is '", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Storage:Provider=Postgres", "ConnectionStrings:actors-postgres", "postgresql://u:canary@db.invalid/app?colour=red")]
    [InlineData("Storage:Provider=Postgres", "Actors:Storage:Databases:0", "host=db.invalid colour=red password=canary")]
    [InlineData("Clustering:Provider=Postgres", "ConnectionStrings:actors-postgres", "postgres://u:canary@db.invalid/app?colour=red")]
    [InlineData("Clustering:Provider=Redis", "ConnectionStrings:actors-redis", "redis://default:canary@redis.invalid?colour=red")]
    public async Task An_unknown_option_of_an_address_is_refused_by_name(string provider, string key, string address)
    {
        await using var settings = await TestSettings.CheckAsync($"Actors:{provider}", $"{key}={address}");
        var fault = Assert.Single(settings.Faults, line => line.StartsWith(key, StringComparison.Ordinal));
        Assert.Contains("'colour'", fault, StringComparison.Ordinal);
        Assert.DoesNotContain("canary", fault, StringComparison.Ordinal);
    }
}
