using System.Reflection;
using Actors.Cluster;
using Actors.Clustering;
using Actors.Leaders.Partitions;
using Actors.Subscriptions;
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

    [Fact]
    [SecondTier]
    public async Task The_group_of_a_subscription_logs_its_members_only_for_debugging()
    {
        await using var host = await ActorsTestHost.StartAsync(
            silo: silo => silo.Services.AddFakeLogging().AddLogging(logging => logging.AddFilter("Actors.Leaders", LogLevel.Debug)));

        Assert.Equal(LogLevel.Debug, await LevelOfJoinAsync($"{SubscriptionRules.GroupPrefix}notes"));
        Assert.Equal(LogLevel.Information, await LevelOfJoinAsync("workers"));

        async Task<LogLevel> LevelOfJoinAsync(string group)
        {
            var cancel = TestContext.Current.CancellationToken;
            await using var member = await host.Client.Leaders.Partitions.JoinAsync(
                group, "a", new JoinOptions { Partitions = 1 }, (_, stop) => Task.Delay(Timeout.Infinite, stop), cancel);
            var lines = host.Services.GetFakeLogCollector().GetSnapshot();
            return lines.First(line => line.Message.Contains($"'{group}': member-joined", StringComparison.Ordinal)).Level;
        }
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
