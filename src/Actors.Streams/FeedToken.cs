using Actors.Feed;
using Actors.Storage;
using Orleans.Streams;

namespace Actors.Streams;

/// <summary>
/// A position in a stream, after one of its events. Pass it to <c>ResumeAsync</c>, and the grain gets all later events again, as long as they are kept.
/// It stays valid after restarts.
/// </summary>
/// <remarks>
/// To find those events, the silo reads the events of other keys too. So do not resume at an earlier position in every activation.
/// </remarks>
[GenerateSerializer, Immutable, Alias("Actors.Streams.FeedToken")]
public sealed class FeedToken : StreamSequenceToken
{
    /// <param name="after">The <see cref="FeedEvent.Cursor"/> of the event before the first one that the grain needs.</param>
    public FeedToken(string after)
    {
        ArgumentNullException.ThrowIfNull(after);
        After = after;
    }

    private FeedToken()
    {
    }

    /// <summary>The position before the oldest event that is kept.</summary>
    public static FeedToken Oldest { get; } = new("");

    /// <summary>The position before the event that is delivered next.</summary>
    internal static FeedToken Next { get; } = new();

    /// <summary>The cursor of the event.</summary>
    [Id(0)]
    public string? After { get; private init; }

    /// <summary>
    /// For the last event that was delivered to a grain, the kind of its record: a stream can have events of two kinds, which are in no order with each
    /// other. Null for a position that the grain has chosen.
    /// </summary>
    [Id(1)]
    internal string? Kind { get; private init; }

    /// <summary>The version of the event's record.</summary>
    [Id(2)]
    public override long SequenceNumber { get; protected set; }

    /// <summary>Always 0.</summary>
    public override int EventIndex
    {
        get => 0;
        protected set => throw new NotSupportedException();
    }

    /// <inheritdoc/>
    public override bool Equals(StreamSequenceToken? other) => other is FeedToken token && token.After == After;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as StreamSequenceToken);

    /// <inheritdoc/>
    public override int GetHashCode() => After?.GetHashCode(StringComparison.Ordinal) ?? 0;

    /// <summary>Whether the grain wants all events since this position, and not only those that were never delivered to it.</summary>
    internal bool IsChosen => After is not null && Kind is null;

    /// <summary>The position of a grain after an event that it has handled.</summary>
    internal static FeedToken Handled(FeedEvent last) => new() { After = last.Cursor, Kind = last.Kind, SequenceNumber = last.Version };

    /// <summary>The position after an event, as grains get it with the event.</summary>
    internal static FeedToken Of(FeedEvent received) => new() { After = received.Cursor, SequenceNumber = received.Version };

    /// <summary>Orders two positions of one stream. If that is not possible, this one counts as later, so that no event is left out.</summary>
    public override int CompareTo(StreamSequenceToken? other)
    {
        if (Equals(other)) return 0;
        if (other is not FeedToken token || token.Kind != Kind) return 1;
        return FeedCursor.TryParse(After) is { } own && FeedCursor.TryParse(token.After) is { } others
            && own.Positions.All(position => position.Value <= others.Positions.GetValueOrDefault(position.Key))
                ? -1
                : 1;
    }

    /// <summary>Whether an event is at or before this position.</summary>
    internal bool Covers(FeedEvent received)
    {
        if (Kind is not null && Kind != received.Kind) return false;
        if (FeedCursor.TryParse(After) is not { } own || FeedCursor.TryParse(received.Cursor) is not { } cursor) return false;

        // The cursor of an event has the positions in all databases. That of its own database has a mark of the event's id.
        return cursor.Positions.Any(position => position.Value == FeedPosition.Of(position.Value.Transaction, position.Value.Row, received.Id)
            && position.Value <= own.Positions.GetValueOrDefault(position.Key));
    }
}
