using System.Net;
using System.Net.Sockets;
using Actors.Hosting;

namespace Actors.Clustering;

/// <summary>Chooses two free ports for a single node, and keeps Linux from giving them away until its silo listens.</summary>
internal sealed class PortReservation : LifecycleService, IDisposable
{
    private readonly Socket _silo = Reserve();
    private readonly Socket _gateway = Reserve();

    internal PortReservation()
    {
        SiloPort = ((IPEndPoint)_silo.LocalEndPoint!).Port;
        GatewayPort = ((IPEndPoint)_gateway.LocalEndPoint!).Port;

        // Only Linux is known to let Orleans bind beside these sockets. Windows refuses it.
        if (!OperatingSystem.IsLinux()) Dispose();
    }

    internal int SiloPort { get; }

    internal int GatewayPort { get; }

    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        _silo.Dispose();
        _gateway.Dispose();
    }

    private static Socket Reserve()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        // Orleans' listener has this option too, so it can bind beside this socket. Set earlier, it could choose a port that is shared.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        return socket;
    }
}
