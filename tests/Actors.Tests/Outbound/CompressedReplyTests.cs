using System.IO.Compression;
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
}
