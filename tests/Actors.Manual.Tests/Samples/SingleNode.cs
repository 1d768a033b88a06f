using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Samples;

/// <summary>These tests share a node and start further processes, so they take turns.</summary>
[CollectionDefinition(Name)]
public sealed class WithProcesses : ICollectionFixture<SingleNode>
{
    internal const string Name = LongestFirst.Mark + nameof(WithProcesses);
}

/// <summary>A node as a process, with a port for Orleans clients.</summary>
public sealed class SingleNode : IAsyncLifetime
{
    public SingleNode() => Process = NodeProcess.Silo(new Dictionary<string, string> { ["Actors:Silo:GatewayPort"] = $"{Port}" });

    public int Port { get; } = LoopbackPorts.Next();

    public NodeProcess Process { get; }

    public Dictionary<string, string> ClientSettings => new() { ["NodePort"] = $"{Port}" };

    public async ValueTask InitializeAsync() => await Process.StartAsync(TestContext.Current.CancellationToken);

    public ValueTask DisposeAsync() => Process.DisposeAsync();
}
