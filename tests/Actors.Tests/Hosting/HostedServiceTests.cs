using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Leaders;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>Calls from an application's hosted services that were registered before Actors.</summary>
[SecondTier]
public sealed class HostedServiceTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_service_calls_Actors_while_the_host_starts_and_stops(bool hasOwnSilo)
    {
        var builder = Create();
        builder.Services.AddHostedService<Caller>();
        if (hasOwnSilo) AddOwnSilo(builder, LoopbackPorts.Next());
        else builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();

        await app.StartAsync(Cancel);
        await app.StopAsync(Cancel);

        Assert.Equal(["starting", "start", "started", "stopping", "stop"], CallerOf(app.Services).Answered);
        var late = await Assert.ThrowsAsync<ActorsException>(() => CallAsync(app.Services));
        Assert.Contains("has stopped", late.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_of_a_client_calls_Actors_while_the_host_starts_and_stops()
    {
        var (cluster, gateway) = (Create(), LoopbackPorts.Next());
        AddOwnSilo(cluster, gateway);
        await using var silo = cluster.Build();
        await silo.StartAsync(Cancel);
        var builder = Create();
        builder.Services.AddHostedService<Caller>();
        builder.UseOrleansClient(client => client.UseLocalhostClustering(gateway));
        builder.Services.AddActorsClient();
        await using var app = builder.Build();

        await app.StartAsync(Cancel);
        await app.StopAsync(Cancel);
        await silo.StopAsync(Cancel);

        Assert.Equal(["starting", "start", "started", "stopping", "stop"], CallerOf(app.Services).Answered);
    }

    [Fact]
    public async Task A_service_of_a_test_host_calls_Actors_while_the_host_starts_and_stops()
    {
        var host = await ActorsTestHost.StartAsync(silo: silo => silo.Services.AddHostedService<Caller>());
        var caller = CallerOf(host.Services);

        await host.DisposeAsync();

        Assert.Equal(["starting", "start", "started", "stopping", "stop"], caller.Answered);
    }

    [Fact]
    public async Task A_call_before_the_host_runs_says_where_it_belongs()
    {
        var builder = Create();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();

        var early = await Assert.ThrowsAsync<ActorsException>(() => CallAsync(app.Services));

        Assert.Equal(ActorsErrorCode.Unavailable, early.Code);
        Assert.Contains("StartAsync of a hosted service", early.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_service_does_not_start_the_silo_before_a_migration()
    {
        var builder = Create();
        builder.Services.AddLeaderService<Idle>("idle").AddHostedService<Migration>();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();

        await app.StartAsync(Cancel);

        Assert.False(app.Services.GetServices<IHostedService>().OfType<Migration>().Single().HasMetSilo);
        await app.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_startup_task_can_call_Actors_in_a_start_that_a_call_has_caused()
    {
        var builder = Create();
        builder.Services.AddHostedService<Caller>();
        builder.AddActorsServer(actors => actors.UseMemory());
        builder.UseOrleans(silo => silo.AddStartupTask((services, _) => CallAsync(services)));
        await using var app = builder.Build();

        await app.StartAsync(Cancel).WaitAsync(TimeSpan.FromMinutes(1), Cancel);

        await app.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_service_can_query_an_index_of_a_new_store()
    {
        var builder = Create();
        builder.Services.AddHostedService<Seeder>();
        builder.AddActorsServer(actors => actors.UseMemory().AddEntity<Seed>());
        await using var app = builder.Build();

        await app.StartAsync(Cancel);

        Assert.Equal(0, app.Services.GetServices<IHostedService>().OfType<Seeder>().Single().Found);
        await app.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_health_check_does_not_start_the_silo_before_a_migration()
    {
        var builder = Create();
        builder.Services.AddHostedService<Publisher>().AddHostedService<Migration>().AddHealthChecks().AddActors();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();

        await app.StartAsync(Cancel);

        Assert.False(app.Services.GetServices<IHostedService>().OfType<Migration>().Single().HasMetSilo);
        await app.StopAsync(Cancel);
    }

    private static WebApplicationBuilder Create()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", "--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        return builder;
    }

    private static void AddOwnSilo(WebApplicationBuilder builder, int gateway)
        => builder.UseOrleans(silo => silo.UseLocalhostClustering(LoopbackPorts.Next(), gateway).AddActors(actors => actors.UseMemory()));

    private static Caller CallerOf(IServiceProvider services) => services.GetServices<IHostedService>().OfType<Caller>().Single();

    private static async Task CallAsync(IServiceProvider services)
        => await services.GetRequiredService<ActorsClient>().Entities.Get<Counter>("calls").DescribeAsync(Cancel);

    private sealed class Caller(ActorsClient actors) : IHostedLifecycleService
    {
        private Actors.Locks.LockHandle? _held;

        internal ConcurrentQueue<string> Answered { get; } = new();

        public Task StartingAsync(CancellationToken cancellationToken) => CallAsync("starting");

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            _held = await actors.Locks.AcquireAsync("held", cancellationToken: cancellationToken);
            await CallAsync("start");
        }

        public Task StartedAsync(CancellationToken cancellationToken) => CallAsync("started");

        public Task StoppingAsync(CancellationToken cancellationToken) => CallAsync("stopping");

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            await CallAsync("stop");
            Assert.False(_held?.Lost.IsCancellationRequested ?? false);
        }

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        private async Task CallAsync(string phase)
        {
            await Task.WhenAll(Enumerable.Range(0, 3).Select(number => actors.Entities.Get<Counter>($"{number}").DescribeAsync()));
            Answered.Enqueue(phase);
        }
    }

    private sealed class Publisher(HealthCheckService health) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => health.CheckHealthAsync(cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Seeder(ActorsClient actors) : IHostedService
    {
        internal long? Found { get; private set; }

        public async Task StartAsync(CancellationToken cancellationToken)
            => Found = (await actors.Entities.Query<Seed>().Where(seed => seed.Size > 0).CountAsync(cancellationToken)).Count;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    [Entity("seed"), Indexed(nameof(SeedState.Size))]
    private sealed class Seed : Entity<SeedState>, IHandle<Grow>
    {
        public HandlerResult Handle(Grow command) => Update(new SeedState { Size = State.Size + 1 });
    }

    private sealed record SeedState
    {
        public int Size { get; init; }
    }

    private sealed record Grow : ICommand<Seed>;

    private sealed class Idle : ILeaderService
    {
        public Task RunAsync(LeaderContext context, CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private sealed class Migration(ISiloLifecycleSubject silo) : IHostedService
    {
        internal bool HasMetSilo { get; private set; }

        public async Task StartAsync(CancellationToken cancellationToken)
        {
            // Nothing should happen, so there is no state to wait for.
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            HasMetSilo = silo.HighestCompletedStage > ServiceLifecycleStage.First;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
