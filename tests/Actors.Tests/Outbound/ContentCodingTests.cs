using System.IO.Compression;
using System.Text;
using Actors.Outbound;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Outbound;

public sealed class ContentCodingTests
{
    private const string Text = "1234567890 approved, but only if the rest of this text arrives";

    [Theory]
    [InlineData("gzip", "gzip")]
    [InlineData("deflate", "zlib")]
    [InlineData("deflate", "deflate")]
    [InlineData("br", "br")]
    public async Task A_compressed_body_is_read_whole_or_not_at_all(string coding, string format)
    {
        var body = Compress(format, Encoding.UTF8.GetBytes(Text));
        var prefixes = Enumerable.Range(1, body.Length).Select(length => body[..length]);

        var replies = await ReceiveAsync(coding, [.. prefixes]);

        Assert.Equal((OutboundFault.None, Text), (replies[^1].Fault, replies[^1].Text));
        Assert.All(replies, reply => Assert.True(reply.Fault == OutboundFault.Undecodable || reply.Text == Text, reply.Text));
    }

    [Theory]
    [InlineData("GZIP", "gzip")]
    [InlineData("x-gzip", "gzip")]
    [InlineData("deflate, identity, br", "zlib br")]
    [InlineData("utf-8", "")]
    public async Task Codings_are_undone_as_they_are_listed(string coding, string formats)
    {
        var applied = formats.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var body = applied.Aggregate(Encoding.UTF8.GetBytes(Text), (bytes, format) => Compress(format, bytes));

        var reply = Assert.Single(await ReceiveAsync(coding, body));

        Assert.Equal((OutboundFault.None, Text), (reply.Fault, reply.Text));
    }

    [Fact]
    public async Task A_body_can_be_empty_or_have_several_members()
    {
        var replies = await ReceiveAsync("gzip", [], [.. Compress("gzip", "a"u8), .. Compress("gzip", "b"u8)]);

        Assert.Equal([(OutboundFault.None, ""), (OutboundFault.None, "ab")], replies.Select(reply => (reply.Fault, reply.Text)));
    }

    [Fact]
    public async Task A_small_body_cannot_expand_beyond_the_limit()
    {
        var reply = Assert.Single(await ReceiveAsync("gzip", Compress("gzip", new byte[50_000_000])));

        Assert.Equal(OutboundFault.Undecodable, reply.Fault);
        Assert.InRange(reply.Text.Length, 0, 1024 * 1024);
    }

    private static byte[] Compress(string format, ReadOnlySpan<byte> bytes)
    {
        var target = new MemoryStream();
        using (Stream stream = format switch
        {
            "gzip" => new GZipStream(target, CompressionMode.Compress),
            "zlib" => new ZLibStream(target, CompressionMode.Compress),
            "deflate" => new DeflateStream(target, CompressionMode.Compress),
            _ => new BrotliStream(target, CompressionMode.Compress),
        })
        {
            stream.Write(bytes);
        }

        return target.ToArray();
    }

    private static async Task<List<OutboundReply>> ReceiveAsync(string coding, params byte[][] bodies)
    {
        await using var receiver = await Receiver.StartAsync();
        using var caller = new OutboundCaller(Options.Create(new OutboundOptions { Allow = ["127.0.0.1"] }), TimeProvider.System);
        List<OutboundReply> replies = [];
        foreach (var body in bodies)
        {
            receiver.Answer = async (_, http) =>
            {
                http.Response.Headers.ContentEncoding = coding;
                await http.Response.Body.WriteAsync(body);
            };
            using var request = new HttpRequestMessage(HttpMethod.Post, receiver.Address);
            replies.Add(await caller.SendAsync(request, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
        }

        Assert.Equal("gzip, deflate, br", receiver.Requests.First().Headers["Accept-Encoding"]);
        return replies;
    }
}
