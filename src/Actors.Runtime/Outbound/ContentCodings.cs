using System.IO.Compression;

namespace Actors.Outbound;

/// <summary>
/// Decompresses the body of a response. The handler of .NET could do that, but it returns the beginning of a truncated body as if it were
/// all of it.
/// </summary>
internal static class ContentCodings
{
    internal const string Accepted = "gzip, deflate, br";

    /// <summary>
    /// Returns the decompressed bytes, cut off after more than <paramref name="lengthMax"/>. Returns null if the coding is unknown.
    /// </summary>
    /// <exception cref="InvalidDataException">The bytes are truncated, or not compressed as the coding says.</exception>
    internal static byte[]? Decompress(string coding, byte[] bytes, int lengthMax)
    {
        using var source = new Source(bytes);
        using var decompressor = Open(coding, bytes, source);
        if (decompressor is null) return null;

        using var target = new MemoryStream();
        Span<byte> buffer = stackalloc byte[4096];
        try
        {
            while (target.Length <= lengthMax)
            {
                var count = decompressor.Read(buffer);
                if (count == 0) break;
                target.Write(buffer[..count]);
            }
        }
        catch (Exception exception) when (exception is InvalidOperationException or IOException)
        {
            // Brotli, and zlib for some headers, report bad data in these ways.
            throw new InvalidDataException(exception.Message, exception);
        }

        return source.RanDry ? throw new InvalidDataException("The compressed data ends early.") : target.ToArray();
    }

    private static Stream? Open(string coding, byte[] bytes, Source source) => coding.ToUpperInvariant() switch
    {
        "GZIP" or "X-GZIP" => new GZipStream(source.Pad(), CompressionMode.Decompress, leaveOpen: true),
        "DEFLATE" when HasZlibHeader(bytes) => new ZLibStream(source, CompressionMode.Decompress, leaveOpen: true),
        "DEFLATE" => new DeflateStream(source, CompressionMode.Decompress, leaveOpen: true),
        "BR" => new BrotliStream(source, CompressionMode.Decompress, leaveOpen: true),
        _ => null,
    };

    /// <summary>HTTP defines "deflate" as the format of RFC 1950, but some servers leave out its header.</summary>
    private static bool HasZlibHeader(byte[] bytes)
        => bytes is [var method, var flags, ..] && (method & 0x0F) == 8 && ((method << 8) + flags) % 31 == 0;

    /// <summary>Notices when a decompressor asks for more bytes than there are, which it does only before the end of its data.</summary>
    private sealed class Source : MemoryStream
    {
        internal Source(byte[] bytes)
        {
            Write(bytes, 0, bytes.Length);
            Position = 0;
        }

        internal bool RanDry { get; private set; }

        /// <summary>Gzip looks for another member after each, until it sees a byte that cannot begin one.</summary>
        internal Source Pad()
        {
            SetLength(Length + 1);
            return this;
        }

        // The overload for spans calls this one in a derived class.
        public override int Read(byte[] buffer, int offset, int count)
        {
            RanDry |= count > 0 && Position == Length;
            return base.Read(buffer, offset, count);
        }
    }
}
