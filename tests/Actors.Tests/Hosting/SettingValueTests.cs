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
    [InlineData("24:00:00", 24 * 24 * 60, "24 days")]
    [InlineData("300", 300 * 24 * 60, "300 days")]
    [InlineData("01:30", 90, "1 hour 30 minutes")]
    public async Task A_treacherous_duration_keeps_its_meaning_and_gets_one_warning(string text, int minutes, string meaning)
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, $"{Lifetime}={text}");
        Assert.Equal(TimeSpan.FromMinutes(minutes), settings.Get<SecurityOptions>().Issuers[0].LifetimeMax);
        Assert.StartsWith(
            $"{Lifetime} is '{text}', which is read as {meaning}. ", Assert.Single(settings.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Actors:Clustering:StartTimeout=00:30", "read as 30 minutes")]
    [InlineData("Actors:Storage:StartTimeout=00:30", "read as 30 minutes")]
    [InlineData("ConnectionStrings:actors-postgres=Host=db.invalid", "Actors:Storage:Provider")]
    [InlineData("Actors:Storage:Databases:0=Host=db.invalid", "Actors:Storage:Provider")]
    [InlineData("ConnectionStrings:actors-redis=redis.invalid", "Actors:Clustering:Provider")]
    [InlineData("ConnectionStrings:actors.postgres=Host=db.invalid", "ConnectionStrings:actors_postgres")]
    [InlineData("Actors__Locks__WaitersMax=5", "Actors:Locks:WaitersMax")]
    [InlineData("ACTORS_LOCKS_WAITERSMAX=5", "Actors__Locks__WaitersMax")]
    [InlineData("Actors:ClusterId_FILE=/run/secrets/id", "environment variable")]
    [InlineData("Actors:ClusterId=M\uFFFDller", "UTF-8")]
    [InlineData("OTEL_TRACES_EXPORTER=zipkin", "otlp")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS=secret", "name=value")]
    public async Task A_setting_without_the_effect_that_was_meant_gets_a_warning(string setting, string advice)
    {
        await using var settings = await TestSettings.CheckAsync(setting);
        Assert.Empty(settings.Faults);
        var warning = Assert.Single(settings.Warnings);
        Assert.Contains(setting.Split('=')[0].Replace(":0", "", StringComparison.Ordinal), warning, StringComparison.Ordinal);
        Assert.Contains(advice, warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_issuer_that_is_listed_twice_is_refused()
    {
        await using var settings = await TestSettings.CheckAsync(Issuer, Issuer.Replace(":0:", ":1:", StringComparison.Ordinal));
        Assert.Contains("more than once", Assert.Single(settings.Faults), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Variables_of_the_command_and_of_Kubernetes_get_no_warning()
    {
        await using var settings = await TestSettings.CheckAsync("ACTORS_URL=http://127.0.0.1:1", "ACTORS_SILO_PORT=tcp://127.0.0.1:1");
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
