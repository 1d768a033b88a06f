using System.Collections.Concurrent;
using Actors.Subscriptions;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using StackExchange.Redis;

namespace Actors.Faults;

/// <summary>The database gets the state of a backup, while processes elsewhere go on.</summary>
public sealed class RestoreTests
{
    private const int Counters = 10;

    [Fact]
    [Seconds(30)]
    public async Task A_subscriber_that_has_seen_more_than_the_backup_handles_what_comes_after_it()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        await using var silo = await NodeProcess.StartSiloAsync(
            new Dictionary<string, string>
            {
                ["Actors:Clustering:Provider"] = "Redis",
                ["Actors:Storage:RestoreHold"] = "2s",
                ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
                ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
            },
            Cancel);
        var handled = new Collector();
        using var subscriber = await SubscribeAsync(redis, handled);

        await AddAsync(silo, handled);
        await RestartAsync(silo, () => postgres.ExecuteAsync("create database backup template actors", Cancel));
        await AddAsync(silo, handled);
        await RestartAsync(silo, async () =>
        {
            await postgres.ExecuteAsync("drop database actors", Cancel);
            await postgres.ExecuteAsync("alter database backup rename to actors", Cancel);
        });
        await ResumeAsync(silo);
        await AddAsync(silo, handled);

        Assert.Equal("active", (await silo.Http.OkAsync(HttpMethod.Get, "/v1/subscriptions/copy")).Text("status"));
        await subscriber.StopAsync(Cancel);
    }

    [Fact]
    [Seconds(25)]
    [AlwaysRun]
    public async Task A_subscriber_goes_on_when_only_one_of_two_databases_loses_events_that_it_has_handled()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        await using var silo = await NodeProcess.StartSiloAsync(
            new Dictionary<string, string>
            {
                ["Actors:Clustering:Provider"] = "Redis",
                ["Actors:Storage:RestoreHold"] = "2s",
                ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
                ["Actors:Storage:Databases:0"] = await postgres.CreateDatabaseAsync("d0", Cancel),
                ["Actors:Storage:Databases:1"] = await postgres.CreateDatabaseAsync("d1", Cancel),
            },
            Cancel);
        var handled = new Collector();
        using var subscriber = await SubscribeAsync(redis, handled);
        await AddAsync(silo, handled);
        var hasProgress = await postgres.ScalarAsync("d0", "select count(*) from actors.record where key = 'copy'", Cancel) == "1";
        var other = hasProgress ? "d1" : "d0";

        await RestartAsync(silo, () => postgres.ExecuteAsync($"create database backup template {other}", Cancel));
        await AddAsync(silo, handled);
        await RestartAsync(silo, async () =>
        {
            await postgres.ExecuteAsync($"drop database {other}", Cancel);
            await postgres.ExecuteAsync($"alter database backup rename to {other}", Cancel);
        });
        await ResumeAsync(silo);
        await AddAsync(silo, handled);

        Assert.Equal("active", (await silo.Http.OkAsync(HttpMethod.Get, "/v1/subscriptions/copy")).Text("status"));
        await subscriber.StopAsync(Cancel);
    }

    /// <summary>Adds to each counter, and waits until the subscriber has handled these events.</summary>
    private static async Task AddAsync(NodeProcess silo, Collector handled)
    {
        var wanted = handled.Events.Count + Counters;
        for (var i = 0; i < Counters; i++) await silo.Http.OkAsync(HttpMethod.Post, $"/v1/entities/counter/c-{i}/commands/add", new { amount = 1 });
        for (var tries = 0; handled.Events.Count < wanted; tries++)
        {
            Assert.True(tries < 600, $"{handled.Events.Count} of {wanted} events were handled: {(await silo.Http.OkAsync(HttpMethod.Get, "/v1/subscriptions/copy"))}");
            await Task.Delay(100, Cancel);
        }

        // Until the progress is saved, an event may arrive again.
        await Task.Delay(TimeSpan.FromSeconds(3), Cancel);
    }

    private static async Task ResumeAsync(NodeProcess silo) => await silo.Http.OkAsync(HttpMethod.Post, "/v1/store/actions/resume", new { });

    private static async Task RestartAsync(NodeProcess silo, Func<Task> whileStopped)
    {
        await silo.StopAsync(Cancel);
        await whileStopped();
        await silo.StartAsync(Cancel);
    }

    private static async Task<IHost> SubscribeAsync(RedisServer redis, Collector handled)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        builder.UseOrleansClient(client => client
            .Configure<ClusterOptions>(options => (options.ClusterId, options.ServiceId) = ("actors", "actors"))
            .Configure<GatewayOptions>(options => options.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2))
            .UseRedisClustering(options => options.ConfigurationOptions = ConfigurationOptions.Parse(redis.ConnectionString)));
        builder.Services.AddActorsClient();
        builder.Services.AddSingleton(handled).AddSubscriber<Collector>("copy", options => options.On("entity/counter").FromOldest());
        var host = builder.Build();
        await host.StartAsync(Cancel);
        return host;
    }

    private sealed class Collector : Actors.Subscriptions.ISubscriber
    {
        /// <summary>The ids of all events that were handled.</summary>
        internal ConcurrentDictionary<Guid, bool> Events { get; } = [];

        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            Events[context.Event.Id] = true;
            return Task.CompletedTask;
        }
    }
}
