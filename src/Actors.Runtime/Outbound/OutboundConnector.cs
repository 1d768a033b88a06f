using System.Net;
using System.Net.Sockets;

namespace Actors.Outbound;

/// <summary>
/// Connects only to public addresses, and to hosts that the settings allow. The connection goes to the address that was checked, also
/// through a proxy, so a name cannot change its address after the check.
/// </summary>
internal sealed class OutboundConnector(OutboundOptions options) : IDisposable
{
    private readonly HashSet<string> _allowed = new(options.Allow, StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _bypassed = new(options.ProxyBypass, StringComparer.OrdinalIgnoreCase);
    private readonly ProxyTunnel? _proxy = string.IsNullOrEmpty(options.Proxy) ? null : new ProxyTunnel(new Uri(options.Proxy));

    public void Dispose() => _proxy?.Dispose();

    internal static string Remedy(string host)
        => $"If silos may call it in your own network, add '{host}' to the setting Actors:Outbound:Allow. "
            + "The environment variable is Actors__Outbound__Allow__0.";

    internal bool IsAllowed(string host) => _allowed.Contains(host);

    internal async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var host = context.DnsEndPoint.Host.Trim('[', ']');
        var port = context.DnsEndPoint.Port;
        if (_proxy is not null && !_bypassed.Contains(host))
        {
            var targets = await ProxyTargetsAsync(host, cancellationToken).ConfigureAwait(false);
            return await _proxy.OpenAsync(targets, port, cancellationToken).ConfigureAwait(false);
        }

        var addresses = await ResolveAsync(host, cancellationToken).ConfigureAwait(false);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the addresses of a host that may be called. At least one.</summary>
    /// <exception cref="AddressRefusedException">There is none.</exception>
    internal async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        IPAddress[] all = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false);
        if (IsAllowed(host)) return all;

        var known = Array.FindAll(all, PublicAddresses.Contains);
        return known is [] ? throw new AddressRefusedException($"'{host}' has no public address. {Remedy(host)}") : known;
    }

    private async Task<string[]> ProxyTargetsAsync(string host, CancellationToken cancellationToken)
    {
        // An allowed host may have any address, so the proxy can resolve its name.
        if (IsAllowed(host)) return [host];

        var addresses = await ResolveAsync(host, cancellationToken).ConfigureAwait(false);
        return Array.ConvertAll(addresses, address => address.ToString());
    }
}

/// <summary>The host has only addresses that must not be called.</summary>
internal sealed class AddressRefusedException(string message) : Exception(message);
