using Actors.Entities;
using Actors.Testing;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Doors;

/// <summary>
/// One node with the shop for all specifications, and a client that comes to it from outside, over its gateway: what it sends is
/// serialized, where calls inside the silo hand objects over. A cluster of two silos has the user's grain.
/// </summary>
[CollectionDefinition(Name)]
public sealed class DoorNode : ICollectionFixture<DoorNode>, IAsyncLifetime
{
    internal const string Name = LongestFirst.Mark + nameof(DoorNode);

    private ActorsTestHost? _host;
    private IHost? _outside;
    private SiloCluster? _cluster;

    internal IGrainFactory Grains => _host!.Grains;

    internal IClientCaller Client => new DirectCaller(_outside!.Services.GetRequiredService<ActorsClient>());

    internal IClientCaller FromGrain => new GrainCaller(_cluster!);

    internal HttpDoor Http => new(_host!.Http);

    public async ValueTask InitializeAsync()
    {
        _host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly)));
        var gateway = _host.Services.GetRequiredService<ILocalSiloDetails>().GatewayAddress.Endpoint.Port;
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client => client.UseLocalhostClustering(gateway));
        builder.Services.AddActorsClient();
        _outside = builder.Build();
        await _outside.StartAsync(TestContext.Current.CancellationToken);
        _cluster = await SiloCluster.StartAsync(silos: 2);
    }

    public async ValueTask DisposeAsync()
    {
        if (_cluster is not null) await _cluster.DisposeAsync();
        if (_outside is not null) await _outside.StopAsync(CancellationToken.None);
        _outside?.Dispose();
        if (_host is not null) await _host.DisposeAsync();
    }
}
