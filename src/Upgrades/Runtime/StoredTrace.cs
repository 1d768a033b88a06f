namespace Actors.Upgrades;

/// <summary>
/// Reads the trace of an event that 0.5.0 has stored: white space after its JSON, with a space or a tab for each bit of the trace id and
/// the span id.
/// </summary>
internal static class StoredTrace
{
    private const int TraceIdBytes = 16;
    private const int IdBytes = TraceIdBytes + 8;
    private const int Length = IdBytes * 8;
    private const char Zero = ' ';
    private const char One = '\t';

    /// <summary>Returns the JSON as it was given, and the trace or null.</summary>
    internal static (string Json, string? Trace) Split(string stored)
    {
        if (stored.Length <= Length) return (stored, null);
        var bits = stored.AsSpan(^Length);
        if (bits.ContainsAnyExcept(Zero, One)) return (stored, null);

        Span<byte> ids = stackalloc byte[IdBytes];
        for (var bit = 0; bit < Length; bit++)
        {
            if (bits[bit] == One) ids[bit / 8] |= MaskOf(bit);
        }

        // An id is never zero, so this is other white space, such as that of a user's own store.
        var isValid = ids[..TraceIdBytes].ContainsAnyExcept((byte)0) && ids[TraceIdBytes..].ContainsAnyExcept((byte)0);
        if (!isValid) return (stored, null);

        var trace = $"00-{Convert.ToHexStringLower(ids[..TraceIdBytes])}-{Convert.ToHexStringLower(ids[TraceIdBytes..])}-01";
        return (stored[..^Length], trace);
    }

    private static byte MaskOf(int bit) => (byte)(0x80 >> (bit % 8));
}
