using System.Net;
using Actors.Requests;
using Microsoft.AspNetCore.Connections;

namespace Actors.Hosting;

/// <summary>Accepts a connection only when it has a place, and takes turns with the other work of the process.</summary>
internal sealed class GatedListener(IConnectionListener listener, ConnectionGate gate) : IConnectionListener
{
    internal const int AcceptsPerTurn = 64;

    private readonly CancellationTokenSource _unbound = new();
    private long _accepts;

    public EndPoint EndPoint => listener.EndPoint;

    /// <summary>Kestrel calls this in one loop, which would keep its thread for as long as connections are waiting.</summary>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        if (++_accepts % AcceptsPerTurn == 0) await Task.Yield();

        var entering = gate.EnterAsync(_unbound.Token);
        await entering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (entering.IsCanceled) return null;

        ConnectionContext? connection = null;
        try
        {
            connection = await listener.AcceptAsync(cancellationToken).ConfigureAwait(false);
            return connection;
        }
        finally
        {
            if (connection is null) gate.Leave();
            else connection.ConnectionClosed.UnsafeRegister(static state => ((ConnectionGate)state!).Leave(), gate);
        }
    }

    public async ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        await _unbound.CancelAsync().ConfigureAwait(false);
        await listener.UnbindAsync(cancellationToken).ConfigureAwait(false);
    }

    public ValueTask DisposeAsync()
    {
        _unbound.Dispose();
        return listener.DisposeAsync();
    }
}
