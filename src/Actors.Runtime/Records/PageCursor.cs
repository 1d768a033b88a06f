using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Actors.Storage;

namespace Actors.Records;

/// <summary>The cursor of a listing. Opaque to callers: base64url of the kind and key of the page's last record.</summary>
internal static class PageCursor
{
    // Longer than any kind and key.
    private const int LengthMax = 2048;

    // Neither kinds nor keys contain it.
    private const char Separator = '\n';

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    internal static Refusal Invalid { get; } = new(
        ActorsErrorCode.InvalidCursor, "The cursor is invalid for this list. Use 'nextCursor' of the previous page, or leave it out to start.");

    internal static string Write(RecordKey last) => Base64Url.EncodeToString(Utf8.GetBytes($"{last.Kind}{Separator}{last.Key}"));

    /// <summary>The cursor of a list by start time has that time as a third part.</summary>
    internal static string Write(RecordPosition last, RecordOrder order)
    {
        if (order == RecordOrder.ByKey) return Write(last.Key);
        var text = string.Create(CultureInfo.InvariantCulture, $"{last.Key.Kind}{Separator}{last.Key.Key}{Separator}{last.Start}");
        return Base64Url.EncodeToString(Utf8.GetBytes(text));
    }

    /// <summary>
    /// Returns the query for the rows after the cursor, or for all rows if there is none. Returns null if the cursor does not belong to
    /// this listing.
    /// </summary>
    internal static RecordQuery? Continue(RecordQuery query, string? cursor)
    {
        return TryRead(query, RecordOrder.ByKey, cursor, out var after) ? query with { After = after?.Key } : null;
    }

    /// <summary>Returns false if the cursor does not belong to this listing. Without a cursor, <paramref name="after"/> is null.</summary>
    internal static bool TryRead(RecordQuery query, RecordOrder order, string? cursor, out RecordPosition? after)
    {
        after = cursor is null ? null : Read(cursor, hasStart: order != RecordOrder.ByKey);
        return cursor is null || (after is { } last && query.HasKind(last.Key.Kind));
    }

    private static RecordPosition? Read(string cursor, bool hasStart)
    {
        if (cursor.Length > LengthMax) return null;
        try
        {
            var parts = Utf8.GetString(Base64Url.DecodeFromChars(cursor)).Split(Separator);
            if (parts.Length != (hasStart ? 3 : 2)) return null;
            var start = hasStart ? long.Parse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture) : StartQuery.Unknown;
            return new RecordPosition(start, RecordKey.Create(parts[0], parts[1]));
        }
        catch (Exception exception) when (exception is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }
}
