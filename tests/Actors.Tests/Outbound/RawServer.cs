using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Actors.Tests.Outbound;

/// <summary>A port on a loopback address, for what an HTTP server would never do. Until a test serves it, it is silent.</summary>
internal sealed class RawServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    internal RawServer()
    {
        _listener.Start();
        Authority = $"{_listener.LocalEndpoint}";
    }

    internal string Authority { get; }

    internal bool WasCalled => _listener.Pending();

    public void Dispose() => _listener.Dispose();

    /// <summary>Accepts one connection and no more, answers requests without a body, and hangs up. Returns the requests' lines.</summary>
    internal async Task<List<string>> ServeOnceAsync(params string[] answers)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var client = await _listener.AcceptTcpClientAsync(deadline.Token);
        _listener.Stop();
        using var reader = new StreamReader(client.GetStream());
        List<string> lines = [];
        foreach (var answer in answers)
        {
            while (await reader.ReadLineAsync(deadline.Token) is { Length: > 0 } line) lines.Add(line);
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer), deadline.Token);
        }

        return lines;
    }
}
