using System.Collections.Immutable;
using System.Text.Json;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Records;

/// <summary>All that the kernel knows about a kind of record. Each state has one, as its static property <c>Type</c>.</summary>
internal sealed record RecordType<TState>
    where TState : class
{
    internal Func<TState, Facets> Facets { get; init; } = _ => Records.Facets.None;

    /// <summary>The place of a state in the queue of its kind, or null.</summary>
    internal Func<TState, QueuePlace?> PlaceOf { get; init; } = _ => null;

    /// <summary>Whether a row is of this type, for a kind that two types share. The cell never reads or writes another.</summary>
    internal Func<StoredRecord, bool> Owns { get; init; } = _ => true;

    /// <summary>The tenant that a state belongs to, or null. The cell refuses the commands and reads of other tenants.</summary>
    internal Func<TState, string?> OwnerOf { get; init; } = _ => null;

    /// <summary>The number that lists are ordered by, for a kind with <see cref="StoredKind.HasSortKey"/>. It must never change.</summary>
    internal Func<TState, long> SortKey { get; init; } = _ => StartQuery.Unknown;

    /// <summary>The longest TTL of the leases in a state, which the hold after a restore must outlast.</summary>
    internal Func<TState, TimeSpan> LongestLease { get; init; } = _ => TimeSpan.Zero;

    /// <summary>The bytes to keep free, for a state that grows without a caller who could be told that it is too large.</summary>
    internal Func<TState, int> ReservedBytes { get; init; } = _ => 0;

    /// <summary>The highest <c>"format"</c> that a state of this type can begin with. A row with a higher one is refused.</summary>
    internal int LatestFormat { get; init; } = RowFormats.First;

    /// <summary>Whether a state is stored in the envelope that 0.2.0 fails to read. New members use a higher format instead.</summary>
    internal Func<TState, bool> NeedsEnvelope { get; init; } = _ => false;

    /// <summary>Reads a row that an earlier release has stored as another type. Returns null for any other row.</summary>
    internal Func<StoredRecord, TState?> ReadEarlier { get; init; } = _ => null;

    /// <summary>Rewrites JSON of an earlier release that could not be deserialized otherwise.</summary>
    internal Func<string, string> UpgradeJson { get; init; } = json => json;

    /// <summary>Completes a state of an earlier release from its row and the database's clock.</summary>
    internal Func<TState, StoredRecord, DateTimeOffset, TState> Upgrade { get; init; } = (state, _, _) => state;

    /// <summary>Returns null, or a clause such as "a token is issued again". That ends the activation, and nothing is written.</summary>
    internal Func<Transition<TState>, string?> FindBreach { get; init; } = _ => null;

    /// <summary>Whether a state has what its readers rely on. Rows are read tolerantly, so even an empty object gives a state.</summary>
    internal Func<TState, bool> IsWhole { get; init; } = _ => true;

    /// <summary>Called with the record's kind before an event is committed, to store what its readers must know first.</summary>
    internal Func<string, RecordEvent, Task>? DeclareEvent { get; init; }

    /// <summary>Reads a row that any release has written. A reader that never writes it back can leave out the database's clock.</summary>
    /// <exception cref="RecordFaultException">The row cannot be read.</exception>
    internal TState Read(StoredRecord row, DateTimeOffset? now = null)
    {
        try
        {
            if (ReadEarlier(row) is { } earlier) return earlier;

            var json = UpgradeJson(RowFormats.Unwrap(row, LatestFormat));
            var state = Upgrade(StateJson.Read<TState>(json), row, now ?? row.UpdatedAt);
            return IsWhole(state) ? state : throw new JsonException("The stored state lacks a member that every release has written.");
        }
        catch (RecordFaultException unknownFormat)
        {
            throw RecordFaults.Unreadable(unknownFormat.Message, exception: null);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            throw row.State.Length == 0 ? RecordFaults.Undecryptable(row.Key) : RecordFaults.Damaged(row.Key, exception);
        }
    }

    /// <summary>Returns the text of a row, in the lowest format that keeps all of the state.</summary>
    internal string Write(TState state) => NeedsEnvelope(state) ? RowFormats.Wrap(StateJson.Write(state)) : StateJson.Write(state);
}

/// <summary>
/// The status and tags by which a record can be found. They are columns of its own row, so listings always agree with the state.
/// </summary>
internal readonly record struct Facets(string Status, ImmutableArray<string> Tags)
{
    public static Facets None { get; } = new("", []);
}
