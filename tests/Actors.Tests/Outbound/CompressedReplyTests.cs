using System.IO.Compression;
using System.Text;
using Actors.Outbound;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Outbound;

public sealed class CompressedReplyTests
{
    [Fact]
    public async Task A_small_body_cannot_expand_beyond_the_limit()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = async (_, http) =>
        {
            using var compressed = new MemoryStream();
            using (var gzip = new GZipStream(compressed, CompressionMode.Compress)) gzip.Write(new byte[50_000_000]);
            http.Response.Headers.ContentEncoding = "gzip";
            await http.Response.Body.WriteAsync(compressed.ToArray());
        };
        using var caller = new OutboundCaller(Options.Create(new OutboundOptions { Allow = ["127.0.0.1"] }), TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Post, receiver.Address);

        var reply = await caller.SendAsync(request, TimeSpan.FromMinutes(1), Cancel);

        Assert.Equal((OutboundFault.Undecodable, 1024 * 1024), (reply.Fault, reply.Text.Length));
    }

    [Theory]
    [InlineData("gzip", "gzip")]
    [InlineData("deflate", "zlib")]
    [InlineData("deflate", "raw")]
    [InlineData("br", "brotli")]
    public async Task A_body_that_breaks_off_anywhere_is_a_lost_reply(string header, string format)
    {
        const string Declined = """{"code":"card_declined","amount":129900}""";
        var whole = Compress(format, Declined);
        var length = 0;
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = async (_, http) =>
        {
            http.Response.Headers.ContentEncoding = header;
            await http.Response.Body.WriteAsync(whole.AsMemory(0, length));
        };
        using var caller = new OutboundCaller(Options.Create(new OutboundOptions { Allow = ["127.0.0.1"] }), TimeProvider.System);

        for (length = 1; length < whole.Length; length++)
        {
            Assert.Equal((length, OutboundFault.Disconnected), (length, (await SendAsync()).Fault));
        }

        Assert.Equal((OutboundFault.None, Declined), ((await SendAsync()).Fault, (await SendAsync()).Text));
        length = 0;
        Assert.Equal((OutboundFault.None, ""), ((await SendAsync()).Fault, (await SendAsync()).Text));

        async Task<OutboundReply> SendAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, receiver.Address);
            return await caller.SendAsync(request, TimeSpan.FromMinutes(1), Cancel);
        }
    }

    [Theory]
    [InlineData("200 OK", true)]
    [InlineData("204 No Content", false)]
    public async Task A_connection_that_ends_before_the_first_byte_has_lost_the_body(string status, bool isLost)
    {
        using var server = new RawServer();
        var serving = server.ServeOnceAsync($"HTTP/1.1 {status}\r\nContent-Encoding: gzip\r\n\r\n");
        using var caller = new OutboundCaller(Options.Create(new OutboundOptions { Allow = ["127.0.0.1"] }), TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{server.Authority}");

        var reply = await caller.SendAsync(request, TimeSpan.FromMinutes(1), Cancel);

        Assert.Contains("Accept-Encoding: gzip, deflate, br", await serving);
        Assert.Equal(isLost ? OutboundFault.Disconnected : OutboundFault.None, reply.Fault);
    }

    private static byte[] Compress(string format, string text)
    {
        using var bytes = new MemoryStream();
        using (Stream compressor = format switch
        {
            "gzip" => new GZipStream(bytes, CompressionMode.Compress),
            "zlib" => new ZLibStream(bytes, CompressionMode.Compress),
            "raw" => new DeflateStream(bytes, CompressionMode.Compress),
            _ => new BrotliStream(bytes, CompressionMode.Compress),
        })
        {
            compressor.Write(Encoding.UTF8.GetBytes(text));
        }

        return bytes.ToArray();
    }
}
