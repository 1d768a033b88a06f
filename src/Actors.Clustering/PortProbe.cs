using System.Net;
using System.Net.Sockets;

namespace Actors.Clustering;

/// <summary>Asks a machine's operating system whether a process has a port open.</summary>
internal static class PortProbe
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromMilliseconds(500);

    // A proxy accepts every connection, and closes it when it finds nothing behind it.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>Has its own thread: on an overloaded thread pool, a timeout could win against an accepted connection.</summary>
    internal static Task<bool> IsOpenAsync(IPEndPoint endpoint, TimeSpan? closeTimeout = null) => Task.Factory.StartNew(
        () => IsOpen(endpoint, closeTimeout ?? CloseTimeout),
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static bool IsOpen(IPEndPoint endpoint, TimeSpan closeTimeout)
    {
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { Blocking = false };
        try
        {
            socket.Connect(endpoint);
        }
        catch (SocketException exception)
        {
            if (exception.SocketErrorCode is not (SocketError.WouldBlock or SocketError.InProgress)) return false;
        }

        if (!socket.Poll(ConnectTimeout, SelectMode.SelectWrite)) return false;
        if (socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is not 0) return false;

        var isClosed = socket.Poll(closeTimeout, SelectMode.SelectRead) && socket.Available == 0;
        return !isClosed;
    }
}
