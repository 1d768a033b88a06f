using System.Buffers;
using System.Net;
using System.Text;
using Actors.Input;

namespace Actors.Outbound;

/// <summary>Reads the body of a response as text: by its byte order mark, else by its charset, else as UTF-8.</summary>
internal static class ReplyBody
{
    private const int BytesMax = 1024 * 1024;

    /// <summary>Returns the reply with the body's text.</summary>
    /// <exception cref="IOException">The body has not arrived whole.</exception>
    internal static async Task<OutboundReply> ReadAsync(
        OutboundReply head, HttpResponseMessage response, LargeBodySlot? slot, CancellationToken cancellationToken)
    {
        var content = response.Content;
        var received = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var body = await ReceiveAsync(received, slot, cancellationToken).ConfigureAwait(false);

        var isEmpty = body.WrittenCount == 0 && !EndsWithConnection(response);
        using var plain = isEmpty ? null : CompressedBody.Open(content.Headers.ContentEncoding.LastOrDefault(), body.WrittenSpan);
        try
        {
            if (plain is not null) body = await ReceiveAsync(plain, slot, cancellationToken).ConfigureAwait(false);
        }
        catch (EndOfStreamException) when (body.WrittenCount > BytesMax)
        {
            // The rest was not read.
            return head with { Fault = OutboundFault.Undecodable };
        }
        catch (Exception exception) when (exception is InvalidDataException or InvalidOperationException)
        {
            // Brotli throws the second type. What a proxy appends to a body that breaks off looks the same.
            throw new IOException("The body is not compressed as its header says.");
        }

        var bytes = body.WrittenSpan[..Math.Min(body.WrittenCount, BytesMax)].ToArray();
        var reply = Decode(head, bytes, EncodingOf(content.Headers.ContentType?.CharSet));
        return body.WrittenCount > BytesMax ? reply with { Fault = OutboundFault.Undecodable } : reply;
    }

    /// <summary>Whether only the end of the connection has ended the body, so that a lost connection looks the same.</summary>
    private static bool EndsWithConnection(HttpResponseMessage response)
    {
        if (response.StatusCode is HttpStatusCode.NoContent or HttpStatusCode.NotModified) return false;
        if (response.RequestMessage?.Method == HttpMethod.Head) return false;
        return response.Content.Headers.ContentLength is null && response.Headers.TransferEncodingChunked is not true;
    }

    /// <summary>Reads the body, but stops soon after the limit.</summary>
    private static async Task<ArrayBufferWriter<byte>> ReceiveAsync(Stream stream, LargeBodySlot? slot, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        while (bytes.WrittenCount <= BytesMax)
        {
            var read = await stream.ReadAsync(bytes.GetMemory(), cancellationToken).ConfigureAwait(false);
            if (read == 0) break;
            bytes.Advance(read);
            var isLarge = bytes.WrittenCount > LargeBodySlot.SmallBytesMax;
            if (slot is not null && isLarge) await slot.TakeAsync(cancellationToken).ConfigureAwait(false);
        }

        return bytes;
    }

    private static OutboundReply Decode(OutboundReply head, byte[] bytes, Encoding encoding)
    {
        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        try
        {
            return head with { Text = TextInput.Decode(bytes, strict) };
        }
        catch (DecoderFallbackException)
        {
            // An undo can still find the id that it needs.
            return head with { Text = TextInput.Decode(bytes, encoding), Fault = OutboundFault.Undecodable };
        }
    }

    private static Encoding EncodingOf(string? charset)
    {
        if (charset?.Trim('"') is not { } name) return Encoding.UTF8;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            // Usually a spelling such as "utf8". If it is not, strict decoding finds that out.
            return Encoding.UTF8;
        }
    }
}
