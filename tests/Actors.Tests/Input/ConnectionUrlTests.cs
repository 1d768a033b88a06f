using Actors.Clustering;
using Actors.Tests.Storage;
using Microsoft.Extensions.Options;
using Npgsql;

namespace Actors.Tests.Input;

/// <summary>The addresses of hosting providers, with real servers.</summary>
[SecondTier]
public sealed class ConnectionUrlTests(SharedPostgres postgres)
{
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
