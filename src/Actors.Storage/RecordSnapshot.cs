using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Storage;

/// <summary>
/// The state of a key at one moment. <see cref="Floor"/> is the floor of its slot if there is no record (a new one starts above it),
/// otherwise 0. <see cref="Now"/> is the database's clock at the read.
/// </summary>
internal readonly record struct RecordSnapshot(StoredRecord? Record, long Floor, DateTimeOffset Now)
{
    /// <summary>Whether the database does not hold the key.</summary>
    internal bool IsMoved => Floor < 0;
}

/// <summary>
/// The receipts that were found, and the version of their record at the same moment (0 if there is none). So a refusal can be checked
/// against the stored state in the same round trip.
/// </summary>
internal readonly record struct ReceiptSnapshot(IReadOnlyList<StoredReceipt> Receipts, long Version)
{
    /// <summary>The result of a look-up of one request.</summary>
    public StoredReceipt? Receipt => Receipts.SingleOrDefault();
}

/// <summary>A stored record. All times are by the database's clock.</summary>
internal sealed record StoredRecord
{
    public required RecordKey Key { get; init; }

    public required long Version { get; init; }

    /// <summary>JSON text.</summary>
    public required string State { get; init; }

    public required string Status { get; init; }

    public required ImmutableArray<string> Tags { get; init; }

    public required DateTimeOffset? DueAt { get; init; }

    public required DateTimeOffset UpdatedAt { get; init; }

    /// <summary>When a saga was started, in ticks. Only <see cref="IStartIndex"/> reads it.</summary>
    internal long Start { get; init; }

    internal RecordPosition Position => new(Start, Key);
}

/// <summary>A stored receipt.</summary>
internal sealed record StoredReceipt(string RequestId, Guid BodyHash, string Reply);

/// <summary>A record whose due time has come.</summary>
internal readonly record struct DueRecord(RecordKey Key, DateTimeOffset DueAt)
{
    /// <summary>The status of the row, if a scan has found the record.</summary>
    public string Status { get; init; } = "";

    /// <summary>The tags of the row, if a scan has found the record.</summary>
    public ImmutableArray<string> Tags { get; init; } = [];
}

/// <summary>
/// Creates the primary key of a receipt: the first 16 bytes of SHA-256 over kind, key and request id, each followed by a NUL, which
/// none of them can contain. One short key is a third faster than three texts, and no caller can address the receipt of another record.
/// </summary>
internal static class ReceiptId
{
    public static Guid Of(RecordKey key, string requestId)
    {
        ArgumentNullException.ThrowIfNull(requestId);
        var text = $"{key.Kind}\0{key.Key}\0{requestId}\0";
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(Encoding.UTF8.GetBytes(text), hash);
        return new Guid(hash[..16], bigEndian: true);
    }
}
