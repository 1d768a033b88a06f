using Actors.Hosting;
using Actors.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Hosting;

public sealed class DatabaseHostTests
{
    [Fact]
    public void A_database_of_UsePostgres_obeys_the_setting_that_its_refusal_advises()
    {
        var configuration = new ConfigurationBuilder().AddCommandLine(["Actors:Storage:AllowUnsafe=true"]).Build();
        using var services = new ServiceCollection().AddOptions().AddSingleton<IConfiguration>(configuration).BuildServiceProvider();

        var options = new PostgresStorageOptions { ConnectionString = "Host=db.invalid" }.CompletedBy(DatabaseHosts.Create(services));

        Assert.True(options.AllowUnsafe);
    }
}
