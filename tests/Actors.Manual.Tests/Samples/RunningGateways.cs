using Actors.Manual.Tests.Samples.Shared;

namespace Actors.Manual.Tests.Samples;

/// <summary>The gateways that the tests of a class share.</summary>
public sealed class RunningGateways(SingleNode node) : IAsyncLifetime
{
    internal GatewayFleet Fleet { get; } = new(node.ClientSettings);

    public async ValueTask InitializeAsync() => await Fleet.StartAsync(node.Http);

    public ValueTask DisposeAsync() => Fleet.DisposeAsync();
}
