using System.Buffers.Binary;

namespace Actors.Feed;

/// <summary>
/// Keeps <see cref="FeedEvent.Hops"/> in the id of an event, which every release stores and passes on unchanged. An id with hops is a
/// random UUID of version 8 whose last two bytes are their number. The bit after the version says that a published event has an
/// envelope. Published events have version 8 from release 0.3.0 on. All other ids have version 4. The next bit says that the
/// two bytes before the hops are the <see cref="EventChain.Width"/>. Earlier releases leave it clear, and ignore it.
/// </summary>
internal static class EventIds
{
    private const int Size = 16;
    private const int VersionByte = 6;
    private const int VersionWithHops = 8;
    private const int EnvelopeBit = 0x08;
    private const int WidthBit = 0x04;

    /// <summary>Creates an id. Hops and a width above 65,535 count as that many.</summary>
    internal static Guid Create(int hops, bool hasEnvelope = false, int width = 1)
    {
        Span<byte> bytes = stackalloc byte[Size];
        _ = Guid.NewGuid().TryWriteBytes(bytes, bigEndian: true, out _);
        bytes[VersionByte] = (byte)((VersionWithHops << 4) | (hasEnvelope ? EnvelopeBit : 0));
        BinaryPrimitives.WriteUInt16BigEndian(bytes[^2..], ushort.CreateSaturating(hops));
        if (width > 1)
        {
            bytes[VersionByte] |= WidthBit;
            BinaryPrimitives.WriteUInt16BigEndian(bytes[^4..], ushort.CreateSaturating(width));
        }

        return new Guid(bytes, bigEndian: true);
    }

    internal static bool HasEnvelope(Guid id)
        => id.Version == VersionWithHops && (id.ToByteArray(bigEndian: true)[VersionByte] & EnvelopeBit) != 0;

    internal static int HopsOf(Guid id)
        => id.Version == VersionWithHops ? BinaryPrimitives.ReadUInt16BigEndian(id.ToByteArray(bigEndian: true).AsSpan(^2)) : 0;

    internal static int WidthOf(Guid id)
    {
        if (id.Version != VersionWithHops) return 1;

        var bytes = id.ToByteArray(bigEndian: true);
        return (bytes[VersionByte] & WidthBit) != 0 ? BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(^4)) : 1;
    }
}
