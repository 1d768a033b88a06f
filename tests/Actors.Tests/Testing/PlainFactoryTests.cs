using Actors.Tests.Support;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;

namespace Actors.Tests.Testing;

/// <summary>The tests that an application had before it added Actors. They do not use Actors.Testing.</summary>
[SecondTier]
public sealed class PlainFactoryTests
{
    [Fact]
    public async Task Each_factory_has_its_own_state()
    {
        await using var one = new Application("default", _ => { });
        await using var other = new Application("default", _ => { });

        await one.Services.GetRequiredService<ActorsClient>().Locks.AcquireAsync("report", cancellationToken: Cancel);

        Assert.NotNull(await other.Services.GetRequiredService<ActorsClient>().Locks.TryAcquireAsync("report", cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_folder_from_a_late_setting_is_used_and_the_start_says_that_this_is_a_single_node()
    {
        using var folder = new TempFolder();
        using var logs = new FakeLoggerProvider();
        await using var app = new Application("default", web => web
            .ConfigureLogging(logging => logging.AddProvider(logs))
            .ConfigureAppConfiguration(settings => settings.AddInMemoryCollection([new("Actors:Data", folder.Path)])));

        app.StartServer();

        var file = Path.Combine(folder.Path, "actors.db");
        Assert.True(File.Exists(file));
        var line = Assert.Single(logs.Collector.GetSnapshot(), log => log.Message.Contains("single node", StringComparison.Ordinal));
        Assert.Contains(file, line.Message, StringComparison.Ordinal);
        Assert.Contains("Actors:Clustering:Provider", line.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run-actors")]
    [InlineData("default")]
    public async Task A_failed_start_gives_the_test_its_reason(string kind)
    {
        await using var app = new Application(kind, web => web.UseSetting("Actors:Storage:Provider", "Paper"));

        Assert.Contains("Use Sqlite, Postgres or Memory", Assert.ThrowsAny<Exception>(app.StartServer).Message, StringComparison.Ordinal);
    }

    private sealed class Application(string kind, Action<IWebHostBuilder> configure) : WebApplicationFactory<PlainFactoryTests>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder)
            => configure(builder.UseContentRoot(AppContext.BaseDirectory).UseSetting(TestApplication.Kind, kind));
    }
}
