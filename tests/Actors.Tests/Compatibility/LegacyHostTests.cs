using Actors.Clustering;
using Actors.Entities.Counters;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Shop;

namespace Actors.Tests.Compatibility;

#pragma warning disable CS0618 // These tests are written against 0.1.0.

[SecondTier]
public sealed class LegacyHostTests
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_silo_that_is_wired_as_before_serves_until_it_is_stopped()
    {
        await using var application = CreateSilo().Build().MapActors();
        var run = application.RunActorsAsync();
        await Eventually.HoldsAsync(async () => await ReadyProbe.AskAsync(application.Configuration) == 0, "the silo is ready");
        application.Lifetime.StopApplication();
        Assert.Equal(0, await run.WaitAsync(WaitMax, Cancellation));
    }

    [Fact]
    public async Task A_fault_that_the_program_explains_ends_it_with_an_exit_code()
    {
        var builder = CreateSilo();
        builder.Services.AddSingleton<IHostedService>(_ => throw new FormatException("The licence cannot be read."));
        var run = builder.Build().RunActorsAsync(exception => (exception as FormatException)?.Message);
        Assert.Equal(ActorsApplication.CannotStart, await run.WaitAsync(WaitMax, Cancellation));
    }

    [Fact]
    public void A_client_uses_the_options_that_it_is_given()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client => client.UseActorsMembership(new ClusteringOptions { ClusterId = "blue" }));
        using var host = builder.Build();
        Assert.Equal("blue", host.Services.GetRequiredService<IOptions<ClusterOptions>>().Value.ClusterId);
    }

    [Theory]
    [InlineData(null, 5)]
    [InlineData("7", 7)]
    public async Task HoldsMax_applies_unless_LeasesMax_is_set(string? leasesMax, int expected)
    {
        await using var host = await ActorsTestHost.StartAsync(options =>
        {
            options.Settings["Actors:Sessions:HoldsMax"] = "5";
            options.Settings["Actors:Sessions:LeasesMax"] = leasesMax;
        });
        Assert.Equal(expected, host.Services.GetRequiredService<IOptions<Actors.Sessions.SessionOptions>>().Value.LeasesMax);
    }

    [Fact]
    public async Task Test_hosts_share_a_database_that_they_are_given()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        for (var run = 1; run <= 2; run++)
        {
            await using var host = await ActorsTestHost.StartAsync(options => options.Database = database);
            Assert.Equal(run, (await host.Client.Entities.Get<Counter>("runs").ExecuteAsync(new Counter.Add(1), null, Cancellation)).Value);
        }
    }

    [Fact]
    public async Task A_handler_of_the_old_interface_runs_when_the_silo_stops()
    {
        var handler = new StoppingHandler();
        var host = await ActorsTestHost.StartAsync(
            options => options.ConfigureServices = services => services.AddSingleton<IBeforeSiloStops>(handler));
        await host.DisposeAsync();
        Assert.Equal(1, handler.Calls);
    }

    private static WebApplicationBuilder CreateSilo()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["Actors:Http:Urls"] = $"http://127.0.0.1:{LoopbackPorts.Next()}";
        builder.AddActorsHttp("actors-silo");
        builder.Services.AddSingleton<IRecordDatabase>(new MemoryDatabase(TimeProvider.System));
        var clustering = builder.Services.AddClusteringOptions(builder.Configuration, ClusteringProvider.Embedded);
        builder.UseOrleans(silo => silo
            .AddActors(actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly, typeof(Counter).Assembly))
            .UseActorsMembership(clustering, builder.Configuration));
        return builder;
    }

    private sealed class StoppingHandler : IBeforeSiloStops
    {
        internal int Calls { get; private set; }

        public Task StopAsync(CancellationToken cancellationToken)
        {
            Calls++;
            return Task.CompletedTask;
        }
    }
}
