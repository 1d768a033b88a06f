using System.Net;
using System.Net.Sockets;

namespace Actors.Testing;

/// <summary>Free loopback ports for test servers.</summary>
internal static class LoopbackPorts
{
    private const int Min = 15_000;
    private const int End = 32_768;

    // Starts at random, so that test processes that run at the same time use different ports.
    private static int _last = Random.Shared.Next();

    /// <summary>
    /// Returns a free port. Ports are not reused until the whole range has been used. The range is below the system's ephemeral ports,
    /// because an outgoing connection could take such a port before the server binds it, or while a test restarts the server.
    /// </summary>
    public static int Next()
    {
        while (true)
        {
            var port = Min + ((int)((uint)Interlocked.Increment(ref _last) % (End - Min)));
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException fault) when (fault.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
            {
                // Another process uses the port, or Windows reserves it. Try the next one.
            }
        }
    }
}
