using System.Collections.Immutable;
using Actors.Feed;
using Actors.Storage;

namespace Actors.Records;

/// <summary>
/// The decision of a state machine: the reply, and the change of the state. Without <see cref="Writes"/> nothing is stored, but the
/// reply still waits for the commits that it depends on.
/// </summary>
internal readonly record struct Decision<TState, TReply>
    where TState : class
{
    public Decision()
    {
    }

    public required TReply Reply { get; init; }

    /// <summary>Whether anything is written.</summary>
    public bool Writes { get; init; }

    /// <summary>The next state; null removes the record. Only used with <see cref="Writes"/>.</summary>
    public TState? Next { get; init; }

    public ImmutableArray<RecordEvent> Events { get; init; } = [];

    public DueChange Due { get; init; }

    /// <summary>
    /// Receipts to write besides the command's own. They prevent other requests from ever being carried out. The write is refused if
    /// one of them already exists.
    /// </summary>
    public ImmutableArray<NewReceipt> Bars { get; init; } = [];

    /// <summary>Whether a bar that exists is a <see cref="BarExistsException"/> for this command, and spares the activation.</summary>
    public bool BarsMayExist { get; init; }

    /// <summary>The version rises at least to this, such as the last fencing token that this decision issues.</summary>
    public long VersionMin { get; init; }

    /// <summary>Whether it shares its commit with no other command, so that the version of its commit is its own.</summary>
    public bool CommitsAlone { get; init; }
}

/// <summary>Creates decisions.</summary>
internal static class Decide
{
    /// <summary>Replies without a change.</summary>
    public static Decision<TState, TReply> Keep<TState, TReply>(TReply reply)
        where TState : class
        => new() { Reply = reply };

    /// <summary>Replies after <paramref name="next"/> is durable.</summary>
    public static Decision<TState, TReply> Write<TState, TReply>(
        TState next, TReply reply, ImmutableArray<RecordEvent> events = default, DueChange due = default, long versionMin = 0)
        where TState : class
        => new() { Reply = reply, Writes = true, Next = next, Events = events.IsDefault ? [] : events, Due = due, VersionMin = versionMin };

    /// <summary>Replies after the record was removed.</summary>
    public static Decision<TState, TReply> Remove<TState, TReply>(TReply reply, ImmutableArray<RecordEvent> events = default)
        where TState : class
        => new() { Reply = reply, Writes = true, Events = events.IsDefault ? [] : events };
}

/// <summary>An event of a decision. Events with <see cref="LatestOnly"/> are written once per commit and type.</summary>
/// <param name="Type">What happened.</param>
/// <param name="Data">The data.</param>
/// <param name="LatestOnly">Whether a later event of the same type replaces it.</param>
/// <param name="IsDue">Whether it happened because its time had come. Then the caller whose command has met it did not cause it.</param>
internal readonly record struct RecordEvent(string Type, object Data, bool LatestOnly = false, bool IsDue = false)
{
    /// <summary>The id of the event, if its sender has chosen one.</summary>
    public Guid? Id { get; init; }

    /// <summary>The trace and the context that the event belongs to. Null: those of its command.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>The chain that the event continues. Null: that of its command.</summary>
    public CausalChain? Chain { get; init; }
}

/// <summary>
/// The time for a state machine. <see cref="Elapsed"/> is monotonic and starts when the activation has read its record; leases use
/// nothing else. <see cref="Utc"/> is the database's clock at the last read plus the time since then, for display and for stored times.
/// </summary>
internal readonly record struct Moment(TimeSpan Elapsed, DateTimeOffset Utc)
{
    /// <summary>The most by which <see cref="Utc"/> is behind the database's clock: the time that the read has taken.</summary>
    public TimeSpan Lag { get; init; }

    /// <summary>Count a delay from this time, and compare its end with <see cref="Utc"/>. Then no activation ends it early.</summary>
    public DateTimeOffset Latest => Utc + Lag;

    /// <summary>For about how much longer nothing may be granted, because the store was restored. Usually zero.</summary>
    public TimeSpan HoldLeft { get; init; }

    public bool IsOnHold => HoldLeft > TimeSpan.Zero;

    /// <summary>Whether the hold lasts until an operator resumes the store. Nothing may act by itself then.</summary>
    public bool IsPaused { get; init; }

    /// <summary>Whether this node is paused because another single node does the work. That one writes to the same records.</summary>
    public bool StandsBy { get; init; }
}
