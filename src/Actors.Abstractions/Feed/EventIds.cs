using System.Buffers.Binary;

namespace Actors.Feed;

/// <summary>
/// Keeps <see cref="FeedEvent.Hops"/> in the id of an event, which every release stores and passes on unchanged. An id with hops is a
/// random UUID of version 8 whose last two bytes are their number. The bit after the version says that a published event has an
/// envelope. Published events have version 8 from release 0.3.0 on. All other ids have version 4.
/// </summary>
internal static class EventIds
{
    private const int Size = 16;
    private const int VersionByte = 6;
    private const int VersionWithHops = 8;
    private const int EnvelopeBit = 0x08;

    /// <summary>Creates an id. More than 65,535 hops count as that many.</summary>
    internal static Guid Create(int hops, bool hasEnvelope = false)
    {
        Span<byte> bytes = stackalloc byte[Size];
        _ = Guid.NewGuid().TryWriteBytes(bytes, bigEndian: true, out _);
        bytes[VersionByte] = (byte)((VersionWithHops << 4) | (hasEnvelope ? EnvelopeBit : 0));
        BinaryPrimitives.WriteUInt16BigEndian(bytes[^2..], ushort.CreateSaturating(hops));
        return new Guid(bytes, bigEndian: true);
    }

    internal static bool HasEnvelope(Guid id)
        => id.Version == VersionWithHops && (id.ToByteArray(bigEndian: true)[VersionByte] & EnvelopeBit) != 0;

    internal static int HopsOf(Guid id)
        => id.Version == VersionWithHops ? BinaryPrimitives.ReadUInt16BigEndian(id.ToByteArray(bigEndian: true).AsSpan(^2)) : 0;
}
