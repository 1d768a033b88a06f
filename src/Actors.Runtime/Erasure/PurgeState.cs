using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>The record of a purge that is under way.</summary>
internal sealed record PurgeState
{
    internal static RecordType<PurgeState> Type { get; } = new() { LatestFormat = 4 };

    /// <summary>Release 0.4.0 would drop the children. It must be the first member of the row.</summary>
    [JsonPropertyOrder(-1)]
    public int? Format => Children is null ? null : 4;

    public required DateTimeOffset StartedAt { get; init; }

    public string? By { get; init; }

    public string? Reason { get; init; }

    /// <summary>Whether a filter chooses the sagas.</summary>
    public bool IsFiltered { get; init; }

    /// <summary>
    /// The filter with the cursor of the next batch; null if there is none. So its tag is gone before the last compaction.
    /// </summary>
    public ListSagas? Remaining { get; init; }

    /// <summary>The hash of the filter's tag, by which the <see cref="SagaTraces"/> are found; null if it has none.</summary>
    public string? TagMark { get; init; }

    /// <summary>The records that are being purged.</summary>
    public ImmutableArray<PurgeTarget> Batch { get; init; } = [];

    /// <summary>The children of purged sagas that are still to be chosen, the last ones first; null if there are none.</summary>
    public ImmutableArray<ChildPage>? Children { get; init; }

    /// <summary>The result of the earlier batches.</summary>
    public PurgeResult Result { get; init; } = new(0, 0);
}

/// <summary>The children of one saga, from a cursor on.</summary>
internal sealed record ChildPage(string Tag, string? Cursor = null);

/// <summary>The data of the event "purge-completed". It has names, and no content.</summary>
/// <param name="Records">What was purged, such as "entity/customer/ada".</param>
/// <param name="Reason">Why.</param>
internal sealed record PurgeCompleted(ImmutableArray<string> Records, string? Reason);
