using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>How far a saga is with the items of a loop. Items are numbered from 0.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaItems")]
public sealed record SagaItems
{
    /// <summary>The number of items in the list.</summary>
    [Id(0)]
    public required int Total { get; init; }

    /// <summary>The number of items that were done, and not undone.</summary>
    [Id(1)]
    public int Done { get; init; }

    /// <summary>The number of items that were undone.</summary>
    [Id(2)]
    public int Undone { get; init; }

    /// <summary>
    /// The item that has failed, or else the first one in progress; null if the saga is not at this loop.
    /// <see cref="SagaVerb.MarkDone"/> applies to it.
    /// </summary>
    [Id(3)]
    public int? Current { get; init; }

    /// <summary>How far the saga is with each item. Only in the plan of a saga; empty in its description.</summary>
    [Id(4)]
    public ImmutableArray<SagaStepStatus> Statuses { get; init; } = [];
}
