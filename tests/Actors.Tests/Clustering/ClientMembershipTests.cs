using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Tests.Clustering;

public sealed class ClientMembershipTests
{
    [Fact]
    public void A_client_gets_the_defaults_of_Actors()
    {
        var (gateways, messaging) = Build(client => client.UseActorsMembership());

        Assert.Equal((12, 8), (gateways.GatewayListRefreshPeriod.TotalSeconds, messaging.ResponseTimeout.TotalSeconds));
    }

    [Fact]
    public void What_is_configured_afterwards_wins()
    {
        var (gateways, messaging) = Build(client => client.UseActorsMembership()
            .Configure<GatewayOptions>(options => options.GatewayListRefreshPeriod = TimeSpan.FromSeconds(5))
            .Configure<ClientMessagingOptions>(options => options.ResponseTimeout = TimeSpan.FromSeconds(20)));

        Assert.Equal((5, 20), (gateways.GatewayListRefreshPeriod.TotalSeconds, messaging.ResponseTimeout.TotalSeconds));
    }

    private static (GatewayOptions Gateways, ClientMessagingOptions Messaging) Build(Action<IClientBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        new ActorsBuilder(builder.Services).UseRedisClustering("127.0.0.1:1");
        builder.UseOrleansClient(configure).Services.AddActorsClient();
        using var host = builder.Build();
        return (host.Services.GetRequiredService<IOptions<GatewayOptions>>().Value, host.Services.GetRequiredService<IOptions<ClientMessagingOptions>>().Value);
    }
}
