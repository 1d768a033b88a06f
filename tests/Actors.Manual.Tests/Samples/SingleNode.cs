using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples;

/// <summary>These tests share a node and start further processes, so they take turns.</summary>
[CollectionDefinition(Name)]
public sealed class WithProcesses : ICollectionFixture<SingleNode>
{
    internal const string Name = LongestFirst.Mark + nameof(WithProcesses);
}

/// <summary>A node with a port for Orleans clients.</summary>
public sealed class SingleNode : IAsyncLifetime
{
    private readonly string _port = $"{FreePorts.Next()}";
    private ShopNode? _node;

    public HttpClient Http => _node!.Http;

    public Dictionary<string, string> ClientSettings => new() { ["NodePort"] = _port };

    public async ValueTask InitializeAsync()
        => _node = await ShopNode.StartAsync(new Dictionary<string, string> { ["Actors:Silo:GatewayPort"] = _port });

    public ValueTask DisposeAsync() => _node?.DisposeAsync() ?? ValueTask.CompletedTask;
}
