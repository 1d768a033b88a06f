using System.Net;
using System.Net.Sockets;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Tests.Clustering;

/// <summary>A single node chooses its ports long before it listens, while other servers of the machine ask for free ones too.</summary>
public sealed class SingleNodePortTests
{
    /// <summary>Several times as many as a system chooses from.</summary>
    private const int Requests = 50_000;

    [Fact]
    public async Task No_other_server_is_given_the_ports_of_a_node_that_has_yet_to_start()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory());
        await using var app = builder.Build();
        var endpoints = app.Services.GetRequiredService<IOptions<EndpointOptions>>().Value;
        int[] own = [endpoints.SiloPort, endpoints.GatewayPort];

        if (OperatingSystem.IsLinux()) Assert.Empty(own.Intersect(Enumerable.Range(0, Requests).Select(_ => AskForFreePort())));

        await app.StartOrDisposeAsync(Cancel);
        foreach (var port in own)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, port, Cancel);
        }

        await app.StopAsync(Cancel);
    }

    private static int AskForFreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
