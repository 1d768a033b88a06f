using System.Buffers.Binary;
using System.Buffers.Text;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Actors.Upgrades;

namespace Actors.Storage;

/// <summary>
/// A position in the feeds of all databases, by their ids. A database that it does not name is read from its beginning, so a cursor stays valid
/// when databases are added. Opaque to users: base64url of "1;database.transaction.row.mark;...".
/// </summary>
internal sealed record FeedCursor
{
    private const string FormatVersion = "1";

    private FeedCursor(ImmutableSortedDictionary<string, FeedPosition> positions) => Positions = positions;

    /// <summary>The position before the oldest event.</summary>
    public static FeedCursor Start { get; } = new(ImmutableSortedDictionary.Create<string, FeedPosition>(StringComparer.Ordinal));

    public ImmutableSortedDictionary<string, FeedPosition> Positions { get; }

    public FeedCursor With(string database, FeedPosition position) => position == default ? this : new(Positions.SetItem(database, position));

    public override string ToString()
    {
        var text = new StringBuilder(FormatVersion);
        foreach (var (database, position) in Positions) text.Append(CultureInfo.InvariantCulture, $";{database}.{position}");
        return Base64Url.EncodeToString(Encoding.ASCII.GetBytes(text.ToString()));
    }

    /// <summary>Parses a cursor. Returns null if the text is invalid.</summary>
    public static FeedCursor? TryParse(string? text)
    {
        if (string.IsNullOrEmpty(text) || text.Length > 65536 || !Base64Url.IsValid(text)) return null;
        var parts = Encoding.ASCII.GetString(Base64Url.DecodeFromChars(text)).Split(';');
        if (parts[0] != FormatVersion) return null;
        if (LegacyCursors.TryParse(parts.Skip(1)) is { } legacy) return legacy;
        var cursor = Start;
        foreach (var part in parts.Skip(1))
        {
            var dot = part.IndexOf('.', StringComparison.Ordinal);
            if (dot < 1 || FeedPosition.TryParse(part[(dot + 1)..]) is not { } position || position == default) return null;
            cursor = cursor.With(part[..dot], position);
        }

        return cursor;
    }
}

/// <summary>
/// The position of an event in the feed of one database: the transaction that wrote it, then the row. With SQLite and in memory the transaction is
/// always 0, because there is one writer and rows are numbered in commit order. The default value is the position before the oldest event.
/// </summary>
/// <param name="Transaction">The number of the transaction.</param>
/// <param name="Row">The number of the row.</param>
/// <param name="Mark">
/// The first bytes of the event's id. A database that was restored from a backup uses the same positions again, for other events.
/// </param>
internal readonly record struct FeedPosition(long Transaction, long Row, uint Mark) : IComparable<FeedPosition>
{
    /// <summary>
    /// The position before the first event that a database ever had. The default value is before the oldest event that it still has, so a reader that
    /// begins there does not notice if events are purged before it reads them.
    /// </summary>
    public static FeedPosition Origin { get; } = new(0, 0, 1);

    /// <summary>A bound that includes all earlier events, but not this one. It need not be the position of an event.</summary>
    internal FeedPosition Previous => new(Transaction, Row - 1, Mark: 0);

    public static FeedPosition Of(long transaction, long row, Guid id)
        => new(transaction, row, BinaryPrimitives.ReadUInt32BigEndian(id.ToByteArray(bigEndian: true)));

    public static FeedPosition? TryParse(string text)
    {
        var parts = text.Split('.');
        return parts.Length == 3
            && long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var transaction)
            && long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var row)
            && uint.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out var mark)
                ? new FeedPosition(transaction, row, mark)
                : null;
    }

    /// <summary>
    /// Whether a reader that continues here would miss events: those after it were purged, or the database no longer has the event that the reader
    /// saw here, because it was restored from a backup.
    /// </summary>
    /// <param name="floor">The last event that was purged.</param>
    /// <param name="present">The event that the database has at this position, if any.</param>
    public bool IsGone(FeedPosition floor, FeedPosition? present) => this != default && this != floor && (this < floor || (this != Origin && this != present));

    public static FeedPosition Later(FeedPosition left, FeedPosition right) => left < right ? right : left;

    public int CompareTo(FeedPosition other)
    {
        var byTransaction = Transaction.CompareTo(other.Transaction);
        return byTransaction != 0 ? byTransaction : Row.CompareTo(other.Row);
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Transaction}.{Row}.{Mark}");

    public static bool operator <(FeedPosition left, FeedPosition right) => left.CompareTo(right) < 0;

    public static bool operator <=(FeedPosition left, FeedPosition right) => left.CompareTo(right) <= 0;

    public static bool operator >(FeedPosition left, FeedPosition right) => left.CompareTo(right) > 0;

    public static bool operator >=(FeedPosition left, FeedPosition right) => left.CompareTo(right) >= 0;
}
