using Actors.Clustering;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Tests.Input;

/// <summary>The addresses of hosting providers, with real servers.</summary>
[SecondTier]
public sealed class ConnectionUrlTests(SharedPostgres postgres)
{
    [Fact]
    public async Task A_silo_starts_with_URLs_for_Redis_and_PostgreSQL()
    {
        var database = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync(Cancel));
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        Assert.SkipWhen(redis is null, ServerBinaries.RedisMissing);
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = $"redis://default:canary@{redis.ConnectionString}/1",
            ["ConnectionStrings:actors-postgres"]
                = $"postgresql://{database.Username}:canary@{database.Host}:{database.Port}/{database.Database}?sslmode=disable",
            ["Logging:LogLevel:Orleans"] = "Information",
        };
        await using var silo = await NodeProcess.StartSiloAsync(settings, Cancel);
        using var locks = await silo.Http.GetAsync("/v1/locks", Cancel);
        Assert.True(locks.IsSuccessStatusCode);
        Assert.DoesNotContain("canary", silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Membership_connects_with_the_keywords_of_libpq()
    {
        var database = new NpgsqlConnectionStringBuilder(await postgres.CreateDatabaseAsync(Cancel));
        var address = $"host={database.Host} port={database.Port} user={database.Username} dbname={database.Database}";
        await using var membership = new PostgresMembership(Options.Create(new ClusteringOptions { Postgres = address }));
        await using var query = membership.Source.CreateCommand("select current_database()");
        Assert.Equal(database.Database, await query.ExecuteScalarAsync(Cancel));
    }
}
