using System.Buffers;
using System.Text;

namespace Actors.Outbound;

/// <summary>Reads the body of a response as text: by its byte order mark, else by its charset, else as UTF-8.</summary>
internal static class ReplyBody
{
    private const int BytesMax = 1024 * 1024;

    // The mark of UTF-32 begins with that of UTF-16.
    private static readonly Encoding[] Marked = [Encoding.UTF8, Encoding.UTF32, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>Returns the reply with the body's text.</summary>
    internal static async Task<OutboundReply> ReadAsync(
        OutboundReply head, HttpContent content, LargeBodySlot? slot, CancellationToken cancellationToken)
    {
        var bytes = await ReceiveAsync(content, slot, cancellationToken).ConfigureAwait(false);

        // A few compressed bytes can be a large body.
        var isCompressed = content.Headers.ContentEncoding.Count > 0;
        if (slot is not null && isCompressed) await slot.TakeAsync(cancellationToken).ConfigureAwait(false);
        var hasUnknownCoding = false;
        try
        {
            foreach (var coding in content.Headers.ContentEncoding.Reverse())
            {
                if (bytes.Length == 0 || coding.Equals("identity", StringComparison.OrdinalIgnoreCase)) continue;

                var decompressed = ContentCodings.Decompress(coding, bytes, BytesMax);
                hasUnknownCoding |= decompressed is null;
                bytes = decompressed ?? bytes;
            }
        }
        catch (InvalidDataException)
        {
            return head with { Fault = OutboundFault.Undecodable };
        }

        var reply = Decode(head, bytes.AsSpan(0, Math.Min(bytes.Length, BytesMax)), content.Headers.ContentType?.CharSet);

        // Some servers name a charset as the coding. Only binary data shows that an unknown coding was applied.
        var isBinary = hasUnknownCoding && reply.Text.AsSpan().ContainsAnyInRange('\0', '\b');
        return isBinary || bytes.Length > BytesMax ? reply with { Fault = OutboundFault.Undecodable } : reply;
    }

    /// <summary>Reads the body, but stops soon after the limit.</summary>
    private static async Task<byte[]> ReceiveAsync(HttpContent content, LargeBodySlot? slot, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        var stream = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        while (bytes.WrittenCount <= BytesMax)
        {
            var read = await stream.ReadAsync(bytes.GetMemory(), cancellationToken).ConfigureAwait(false);
            if (read == 0) break;
            bytes.Advance(read);
            var isLarge = bytes.WrittenCount > LargeBodySlot.SmallBytesMax;
            if (slot is not null && isLarge) await slot.TakeAsync(cancellationToken).ConfigureAwait(false);
        }

        return bytes.WrittenSpan.ToArray();
    }

    private static OutboundReply Decode(OutboundReply head, ReadOnlySpan<byte> bytes, string? charset)
    {
        foreach (var marked in Marked)
        {
            if (bytes.StartsWith(marked.Preamble)) return Decode(head, bytes[marked.Preamble.Length..], marked);
        }

        return Decode(head, bytes, charset is null ? Encoding.UTF8 : Find(charset.Trim('"')));
    }

    private static OutboundReply Decode(OutboundReply head, ReadOnlySpan<byte> bytes, Encoding encoding)
    {
        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        try
        {
            return head with { Text = strict.GetString(bytes) };
        }
        catch (DecoderFallbackException)
        {
            return head with { Text = encoding.GetString(bytes), Fault = OutboundFault.Undecodable };
        }
    }

    private static Encoding Find(string charset)
    {
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(charset) ?? Encoding.GetEncoding(charset);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            // Usually a spelling such as "utf8". If it is not, strict decoding finds that out.
            return Encoding.UTF8;
        }
    }
}
