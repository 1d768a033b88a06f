using System.Collections.Immutable;

namespace Actors.Records;

/// <summary>Describes a type of record to the cell: how its facets follow from its state.</summary>
internal sealed record RecordType<TState>(Func<TState, Facets> Facets)
    where TState : class
{
    /// <summary>Returns the type of a kind that has other facets, or null if this one applies.</summary>
    internal Func<string, RecordType<TState>?>? OfKind { get; init; }

    /// <summary>Called with the record's kind before an event is committed, to store what its readers must know first.</summary>
    internal Func<string, RecordEvent, Task>? DeclareEvent { get; init; }
}

/// <summary>
/// The status and tags by which a record can be found. They are columns of its own row, so listings always agree with the state.
/// </summary>
internal readonly record struct Facets(string Status, ImmutableArray<string> Tags)
{
    public static Facets None { get; } = new("", []);
}
