using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>
/// A compare-and-set write of one record, with its events and receipts. It is committed or refused as a whole, independent of the other
/// writes of its batch.
/// </summary>
internal sealed record RecordWrite
{
    /// <summary>The maximum size of a state, in bytes of UTF-8.</summary>
    public const int StateBytesMax = 1024 * 1024;

    private readonly ImmutableArray<NewEvent> _events = [];

    public required RecordKey Key
    {
        get;
        init
        {
            field = value;
            _events = DistinctEventIds.Place(_events, value);
        }
    }

    public required WriteAction Action { get; init; }

    /// <summary>
    /// The version that the record must have. An <see cref="WriteAction.Insert"/> requires that there is no record, and expects the
    /// floor of the slot that the writer has read. If the floor has risen since, the insert conflicts, so a new record never reuses a
    /// version (or a fencing token) of a deleted one.
    /// </summary>
    public required long ExpectedVersion { get; init; }

    /// <summary>By how much the version increases, at least 1. A write that issues a fencing token raises it at least to that.</summary>
    public long VersionStep { get; init; } = 1;

    /// <summary>
    /// The epoch in which the write was decided. The new version is above it, and the write conflicts in any other epoch. Null: recoveries
    /// do not affect this write.
    /// </summary>
    internal long? Epoch { get; init; }

    /// <summary>The state as JSON text, at most <see cref="StateBytesMax"/> bytes. Ignored by a delete.</summary>
    public string State { get; init; } = "";

    /// <summary>The status to find the record by. It is indexed, so it should change rarely.</summary>
    public string Status { get; init; } = "";

    /// <summary>The tags to find the record by. They are indexed, so they should change rarely.</summary>
    public ImmutableArray<string> Tags { get; init; } = [];

    /// <summary>The record's place in the queue of its kind; null if it is not in the queue.</summary>
    internal QueuePlace? Place { get; init; }

    /// <summary>When a saga was started, in ticks, to find it by. A write that keeps the facets may leave the stored one.</summary>
    internal long Start { get; init; }

    /// <summary>The longest TTL of the leases in the state; zero if it has none.</summary>
    internal TimeSpan LongestLease { get; init; }

    /// <summary>
    /// Whether the record already has this status and these tags, so that an update need not write them. Such an update keeps the stored
    /// place, whatever <see cref="Place"/> says.
    /// </summary>
    public bool KeepsFacets { get; init; }

    public DueChange Due { get; init; }

    public ImmutableArray<NewEvent> Events
    {
        get => _events;
        init => _events = DistinctEventIds.Place(value, Key, Cause);
    }

    /// <summary>An id with the hops of the events that a copy of this write adds; null if the write may be no part of a loop.</summary>
    internal Guid? Cause { get; init; }

    /// <summary>
    /// Receipts to write. The write is refused with <see cref="WriteResult.ReceiptExists"/> if one of them already exists.
    /// </summary>
    public ImmutableArray<NewReceipt> Receipts { get; init; } = [];

    /// <summary>The trace spans of the requests that wait for this write.</summary>
    public ImmutableArray<CommitSpan> Spans { get; init; } = [];

    /// <summary>The version of the record after the commit. For a deleted record, the new floor of its slot.</summary>
    public long NewVersion => checked(Math.Max(ExpectedVersion, Epoch ?? long.MinValue) + VersionStep);

    /// <summary>Whether the write leaves the stored place as it is.</summary>
    internal bool KeepsPlace => KeepsFacets && Action == WriteAction.Update;

    /// <summary>The time of <see cref="Place"/> as it is stored.</summary>
    internal DateTimeOffset? ReadyAt => Place is { } place ? QueuePlace.Truncate(place.ReadyAt) : null;

    /// <summary>Whether a database in this epoch must refuse the write as a conflict.</summary>
    internal bool IsOutdatedIn(long epoch) => Epoch is { } decided && decided != epoch;
}

internal enum WriteAction
{
    Unknown = 0,

    /// <summary>Creates the record. There must be none, and the slot's floor must not be above the expected version.</summary>
    Insert = 1,

    Update = 2,

    /// <summary>
    /// Removes the record, and raises the floor of its slot to <see cref="RecordWrite.NewVersion"/>, above any version that the record
    /// had.
    /// </summary>
    Delete = 3,
}

/// <summary>An event to append with a write. <see cref="Data"/> is JSON text, and <see cref="By"/> who caused it; "" if nobody is known.</summary>
internal readonly record struct NewEvent(string Type, string Data, string By = "")
{
    /// <summary>The trace and the context of the request that caused it, as text to be stored unchanged; null if it had neither.</summary>
    public string? Metadata { get; init; }

    /// <summary>Whether <see cref="Metadata"/> has a context. Unlike a trace, that must not be lost.</summary>
    internal bool HasContext { get; init; }

    /// <summary>The characters that count towards the size of a batch.</summary>
    internal int Length => Data.Length + (Metadata?.Length ?? 0);

    /// <summary>The id of the event. Null: the database chooses a random one.</summary>
    internal Guid? Id { get; init; }

    /// <summary>The record whose write has the event under this id; null if it has no id, or is in no write yet.</summary>
    internal RecordKey? Record { get; init; }
}

/// <summary>
/// Proves that a request was carried out. <see cref="BodyHash"/> distinguishes a retry from another request with the same id,
/// <see cref="Reply"/> is the reply as JSON text, and <see cref="Retention"/> starts at the commit.
/// </summary>
internal readonly record struct NewReceipt(string RequestId, Guid BodyHash, string Reply, TimeSpan Retention);

/// <summary>
/// How a write changes the due time of a record. The default keeps it, which costs no index write: a due time may be too early, and is
/// only moved when a sweeper finds the record.
/// </summary>
internal readonly record struct DueChange
{
    private readonly TimeSpan? _after;
    private readonly Func<TimeSpan>? _passed;

    private DueChange(bool keeps, TimeSpan? after, Func<TimeSpan>? passed = null)
    {
        Changes = !keeps;
        _after = after;
        _passed = passed;
    }

    public static DueChange Keep => default;

    public static DueChange Never { get; } = new(keeps: false, after: null);

    /// <summary>Whether the due time is written.</summary>
    public bool Changes { get; }

    /// <summary>The time from the commit until the record is due; null for never. It gets shorter if the write is delayed.</summary>
    public TimeSpan? After => _passed is not null && _after is { } after ? NotNegative(after - _passed()) : _after;

    /// <summary>Makes the record due <paramref name="after"/> the commit, by the database's clock.</summary>
    public static DueChange In(TimeSpan after) => new(keeps: false, NotNegative(after));

    /// <summary>Takes the time that has passed since the decision off <see cref="After"/>, whenever a database reads that.</summary>
    internal DueChange Less(Func<TimeSpan> passed) => new(!Changes, _after, passed);

    private static TimeSpan NotNegative(TimeSpan time) => time < TimeSpan.Zero ? TimeSpan.Zero : time;
}

/// <summary>The definite result of a write. An unknown outcome is an exception instead.</summary>
internal enum WriteResult
{
    Unknown = 0,

    /// <summary>The record, its events and its receipts are durable.</summary>
    Committed = 1,

    /// <summary>Nothing was written: the record does not have the expected version.</summary>
    Conflict = 2,

    /// <summary>Nothing was written: one of the receipts already exists.</summary>
    ReceiptExists = 3,

    /// <summary>Nothing was written: a user's transaction holds the row.</summary>
    Busy = 4,
}
