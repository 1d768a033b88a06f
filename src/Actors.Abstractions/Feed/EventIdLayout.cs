using System.Buffers.Binary;

namespace Actors.Feed;

/// <summary>
/// What the id of an event carries. Every release stores an id and passes it on unchanged. The store compiles this file too.
/// </summary>
/// <remarks>
/// Such an id is a random UUID of version 8 whose last two bytes are the hops. The bit after the version says that the event has an
/// envelope. The next bit says that the two bytes before the hops are the width. Earlier releases leave that bit clear, and ignore it.
/// Published events have version 8 from release 0.3.0 on. All other ids have version 4, and carry nothing.
/// </remarks>
/// <param name="Hops">The number of sends and deliveries that have led to the event.</param>
/// <param name="Width">The width of its chain; null if the id has none.</param>
/// <param name="HasEnvelope">Whether it is a published event whose type and request context are stored under its id.</param>
internal readonly record struct EventIdLayout(int Hops, int? Width, bool HasEnvelope)
{
    private const int Size = 16;
    private const int VersionByte = 6;
    private const int Version = 8;
    private const int EnvelopeBit = 0x08;
    private const int WidthBit = 0x04;
    private const int WidthOffset = 12;
    private const int HopsOffset = 14;

    /// <summary>Returns what an id carries; null if it is a plain one.</summary>
    internal static EventIdLayout? Read(Guid id)
    {
        if (id.Version != Version) return null;

        Span<byte> bytes = stackalloc byte[Size];
        _ = id.TryWriteBytes(bytes, bigEndian: true, out _);
        var hasWidth = (bytes[VersionByte] & WidthBit) != 0;
        return new EventIdLayout(
            Hops: BinaryPrimitives.ReadUInt16BigEndian(bytes[HopsOffset..]),
            Width: hasWidth ? BinaryPrimitives.ReadUInt16BigEndian(bytes[WidthOffset..]) : null,
            HasEnvelope: (bytes[VersionByte] & EnvelopeBit) != 0);
    }

    /// <summary>Creates a random id that carries these values. Hops and a width above 65,535 count as that many.</summary>
    internal Guid CreateId()
    {
        Span<byte> bytes = stackalloc byte[Size];
        _ = Guid.NewGuid().TryWriteBytes(bytes, bigEndian: true, out _);
        bytes[VersionByte] = Version << 4;
        if (HasEnvelope) bytes[VersionByte] |= EnvelopeBit;
        BinaryPrimitives.WriteUInt16BigEndian(bytes[HopsOffset..], ushort.CreateSaturating(Hops));
        if (Width is { } width)
        {
            bytes[VersionByte] |= WidthBit;
            BinaryPrimitives.WriteUInt16BigEndian(bytes[WidthOffset..], ushort.CreateSaturating(width));
        }

        return new Guid(bytes, bigEndian: true);
    }
}
