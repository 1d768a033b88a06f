using System.Reflection;
using Actors.Cluster;
using Actors.Clustering;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>What the frameworks would do in our hosts without being asked.</summary>
public sealed class QuietHostTests
{
    // Orleans logs "My range changed" under the name of each such class.
    [Fact]
    public void No_grain_service_logs_its_range()
    {
        using var services = new ServiceCollection().AddFakeLogging().AddOrleansLogLevels().BuildServiceProvider();
        var loggers = services.GetRequiredService<ILoggerFactory>();
        var types = typeof(DatabaseProbe).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(GrainService))).ToList();

        Assert.NotEmpty(types);
        Assert.DoesNotContain(types, type => loggers.CreateLogger(type).IsEnabled(LogLevel.Information));
    }

    // A watcher covers all folders below, and Linux limits the watchers of a user. Its field is set at the first watch.
    [Fact]
    public async Task A_test_host_watches_no_folder()
    {
        await using var host = await ActorsTestHost.StartAsync();

        var files = host.Services.GetRequiredService<IHostEnvironment>().ContentRootFileProvider;
        var watcher = typeof(PhysicalFileProvider).GetField("_fileWatcher", BindingFlags.Instance | BindingFlags.NonPublic)!;
        Assert.Null(watcher.GetValue(files));
    }
}
