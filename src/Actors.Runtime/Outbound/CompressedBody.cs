using System.IO.Compression;

namespace Actors.Outbound;

/// <summary>
/// The received bytes of a compressed body, as the input of its decompressor. The decompressors of .NET take the end of their input for the
/// end of the body. But they stop reading after a whole body, so one that asks for more has met a body that breaks off.
/// </summary>
internal sealed class CompressedBody : MemoryStream
{
    /// <summary>The encodings that <see cref="Open"/> knows.</summary>
    internal const string Accepted = "gzip, deflate, br";

    /// <summary>After a whole body, gzip looks for a further part. This byte can neither begin a part, nor end one below 4 GB.</summary>
    private const byte NoFurtherPart = 0xFF;

    private CompressedBody(byte[] bytes)
        : base(bytes, writable: false)
    {
    }

    /// <summary>Returns a stream of the plain body; null if the encoding is none of <see cref="Accepted"/>.</summary>
    /// <remarks>Reading it throws <see cref="EndOfStreamException"/> where the body breaks off.</remarks>
    internal static Stream? Open(string? encoding, ReadOnlySpan<byte> bytes) => encoding?.ToUpperInvariant() switch
    {
        "GZIP" => new GZipStream(new CompressedBody([.. bytes, NoFurtherPart]), CompressionMode.Decompress),
        "BR" => new BrotliStream(new CompressedBody([.. bytes]), CompressionMode.Decompress),
        "DEFLATE" when HasZLibHeader(bytes) => new ZLibStream(new CompressedBody([.. bytes]), CompressionMode.Decompress),
        "DEFLATE" => new DeflateStream(new CompressedBody([.. bytes]), CompressionMode.Decompress),
        _ => null,
    };

    /// <summary>In a derived class, all other reads of a <see cref="MemoryStream"/> end here.</summary>
    public override int Read(byte[] buffer, int offset, int count)
        => Position < Length ? base.Read(buffer, offset, count) : throw new EndOfStreamException("The compressed body breaks off.");

    /// <summary>RFC 9110 demands this header, but some servers send the bare format of RFC 1951.</summary>
    private static bool HasZLibHeader(ReadOnlySpan<byte> bytes) => bytes is [var first, ..] && (first & 0x0F) == 8;
}
