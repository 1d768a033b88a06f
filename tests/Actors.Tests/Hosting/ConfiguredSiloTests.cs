using System.Net.Http.Json;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Hosting;

/// <summary>Settings that need the real <c>silo</c> program. They do not affect each other, so one process has them all.</summary>
[SecondTier]
[Collection(LongestFirst.BesideLast)]
public sealed class ConfiguredSiloTests(SharedPostgres postgres)
{
    private const string Password = "canary";

    [Fact]
    public async Task A_silo_takes_URLs_for_its_servers_an_item_of_a_list_from_a_file_and_the_dashboard_of_Orleans()
    {
        var database = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync(Cancel));
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        Assert.SkipWhen(redis is null, ServerBinaries.RedisMissing);
        using var folder = new TempFolder();
        await File.WriteAllTextAsync(folder.Combine("key"), Convert.ToBase64String(new byte[32]), Cancel);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = $"redis://default:{Password}@{redis.ConnectionString}/1",
            ["ConnectionStrings:actors-postgres"]
                = $"postgresql://{database.Username}:{Password}@{database.Host}:{database.Port}/{database.Database}?sslmode=disable",
            ["Logging:LogLevel:Orleans"] = "Information",
            ["Actors__Outbound__SigningKeys__0_FILE"] = folder.Combine("key"),
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
            ["Actors:OrleansDashboard"] = "true",
        };

        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);

        using var locks = await silo.Http.GetAsync("/v1/locks", Cancel);
        Assert.True(locks.IsSuccessStatusCode);
        await AssertHasSigningKeyAsync(silo.Http);
        await AssertHasDashboardAsync(silo.Http);
        Assert.DoesNotContain(Password, silo.Output, StringComparison.Ordinal);
    }

    private static async Task AssertHasSigningKeyAsync(HttpClient http)
    {
        var signed = new { events = new { kind = "lock" }, to = new { webhook = new { url = "http://127.0.0.1:1/" } } };
        using var created = await http.PutAsJsonAsync("/v1/subscriptions/signed", signed, Cancel);
        Assert.Contains("whsec_", await created.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
    }

    private static async Task AssertHasDashboardAsync(HttpClient http)
    {
        Assert.Contains("Orleans Dashboard", await http.GetStringAsync("/orleans/", Cancel), StringComparison.Ordinal);

        // The page stays empty unless the silo collects its numbers.
        await Eventually.ReadAsync(
            () => http.GetStringAsync("/orleans/DashboardCounters", Cancel),
            counters => counters.Contains("\"siloAddress\"", StringComparison.Ordinal));
    }
}
