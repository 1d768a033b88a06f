using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Requests;

/// <summary>A node with the shop, and requests that no HTTP client would send.</summary>
public class HttpNode : IAsyncLifetime
{
    private ActorsTestHost? _host;

    internal ActorsTestHost Host => _host!;

    public async ValueTask InitializeAsync() => _host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(
        actors => actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly)));

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return _host!.DisposeAsync();
    }

    /// <summary>Sends a request through any HTTP client.</summary>
    internal static Task<(int Status, JsonNode? Body)> SendAsync(
        ActorsTestHost host, HttpMethod method, string path, string? json, params (string Name, string Value)[] headers)
        => host.Http.RequestJsonAsync(method, path, json, [.. headers]);

    internal Task<(int Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, string? json, params (string Name, string Value)[] headers)
        => SendAsync(Host, method, path, json, headers);

    /// <summary>Opens a connection and writes a request as it stands, each character one byte.</summary>
    internal async Task<TcpClient> WriteAsync(string request)
    {
        var cancel = TestContext.Current.CancellationToken;
        var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", Host.Http.BaseAddress!.Port, cancel);
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(request), cancel);
        return client;
    }

    /// <summary>Sends a request line with headers and a body, as they stand, and reads the whole answer.</summary>
    internal async Task<(int Status, string Text)> SendRawAsync(string line, string headers = "", string body = "")
    {
        using var client = await WriteAsync(
            $"{line} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n{headers}\r\n{body}");
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        var text = await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
        return (int.Parse(text.AsSpan(9, 3), CultureInfo.InvariantCulture), text);
    }
}
