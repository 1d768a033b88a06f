using Actors.Hosting;
using Actors.Storage;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Actors.Tests.Hosting;

/// <summary>A start hides a warm-up that fails, and only the first host of a process has one. So these tests call its parts.</summary>
public sealed class WarmUpTests(SharedPostgres postgres)
{
    [Fact]
    public void Features_warm_up_before_the_registrations_are_checked()
    {
        // This saga lacks its entities, so whatever checks the application's classes throws.
        using var host = Build(actors => actors.UseMemory().AddSaga<global::Shop.PlaceOrder>());
        var features = host.Services.GetServices<IWarmedFeature>().ToList();

        Assert.NotEmpty(features);
        Assert.All(features, feature => feature.WarmUp());
    }

    [Fact]
    public void A_password_provider_is_not_asked_before_the_start()
    {
        using var host = Build(actors => actors.UsePostgres("Host=127.0.0.1;Port=1", options => options.PasswordProvider = _ => new("")));

        Assert.False(host.Services.GetRequiredService<IWarmedDatabase>().MayConnect);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_database_that_a_test_has_replaced_is_not_reached(bool isReplaced)
    {
        using var host = Build(actors =>
        {
            actors.UsePostgres("Host=127.0.0.1;Port=1");
            if (isReplaced) actors.Services.RemoveAll<IRecordDatabase>();
        });

        Assert.Equal(!isReplaced, host.Services.GetRequiredService<IWarmedDatabase>().MayConnect);
    }

    [Fact]
    [SecondTier]
    public async Task A_database_keeps_no_table_and_no_connection_of_a_warm_up()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        using var host = Build(actors => actors.UsePostgres(address));

        await Assert.Single(host.Services.GetServices<IWarmedDatabase>()).WarmUpAsync(Cancel);

        await using var source = NpgsqlDataSource.Create(address + PostgresServer.Patient);
        await using var leftovers = source.CreateCommand("""
            select to_regnamespace('actors') is not null
                or exists (select from pg_stat_activity where datname = current_database() and application_name like 'actors%')
            """);
        await Eventually.HoldsAsync(async () => await leftovers.ExecuteScalarAsync(Cancel) is false);
    }

    private static IHost Build(Action<ActorsBuilder> configure)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.UseOrleans(silo => silo.UseLocalhostClustering().AddActors(configure));
        return builder.Build();
    }
}
