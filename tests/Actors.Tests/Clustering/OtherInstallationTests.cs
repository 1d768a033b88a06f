using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Messaging;

namespace Actors.Tests.Clustering;

/// <summary>A dead silo stays in its membership table while a silo of another installation gets its address.</summary>
[SecondTier]
public sealed class OtherInstallationTests
{
    [Fact]
    public async Task A_client_does_not_call_another_installation_at_the_address_of_its_silo()
    {
        var (port, gateway) = (LoopbackPorts.Next(), LoopbackPorts.Next());
        await using var own = await StartSiloAsync(port, gateway);
        var table = new Table { Entry = EntryOf(own, gateway) };
        using var client = await StartClientAsync(table);
        Assert.Equal(100, await AddAsync(client, 100));
        await own.StopAsync(Cancel);
        await using var other = await StartSiloAsync(port, gateway);

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var adding = CounterOf(client).ExecuteAsync(new Counter.Add(1), cancellationToken: waiting.Token);
        await Eventually.HoldsAsync(() => adding.IsCompleted || HasRefusedGateway(client));
        await waiting.CancelAsync();

        Assert.Null(await CounterOf(other).DescribeAsync(Cancel));
        Assert.NotNull(await Record.ExceptionAsync(() => adding));

        // As when its own silo is restarted at that address.
        table.Entry = EntryOf(other, gateway);
        await Eventually.HoldsAsync(async () => await Record.ExceptionAsync(() => CounterOf(client).DescribeAsync(Cancel)) is null);
        await client.StopAsync(Cancel);
        await other.StopAsync(Cancel);
    }

    private static bool HasRefusedGateway(IHost client) => client.Services.GetFakeLogCollector().GetSnapshot()
        .Any(line => $"{line.Exception}".Contains("another installation", StringComparison.Ordinal));

    private static EntityHandle<Counter> CounterOf(IHost host)
        => host.Services.GetRequiredService<ActorsClient>().Entities.Get<Counter>("wallet");

    private static async Task<long> AddAsync(IHost host, int amount)
        => (await CounterOf(host).ExecuteAsync(new Counter.Add(amount), cancellationToken: Cancel)).Value;

    private static Uri EntryOf(WebApplication silo, int gateway)
    {
        var address = silo.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        return SiloAddress.New(address.Endpoint.Address, gateway, address.Generation).ToGatewayUri();
    }

    private static async Task<WebApplication> StartSiloAsync(int port, int gateway)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.UseOrleans(silo => silo.UseLocalhostClustering(port, gateway).AddActors(actors => actors.UseMemory()));
        var silo = builder.Build();
        await silo.StartOrDisposeAsync(Cancel);
        return silo;
    }

    private static async Task<IHost> StartClientAsync(Table table)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders().AddFakeLogging();
        builder.UseOrleansClient(client => client.UseLocalhostClustering());
        builder.Services.AddSingleton<IGatewayListProvider>(table).AddActorsClient();
        var client = builder.Build();
        await client.StartAsync(Cancel);
        return client;
    }

    private sealed class Table : IGatewayListProvider
    {
        public required Uri Entry { get; set; }

        public TimeSpan MaxStaleness => TimeSpan.FromSeconds(1);

        public bool IsUpdatable => true;

        public Task InitializeGatewayListProvider() => Task.CompletedTask;

        public Task<IList<Uri>> GetGateways() => Task.FromResult<IList<Uri>>([Entry]);
    }
}
