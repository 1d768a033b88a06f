using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Erasure;

/// <summary>The record of a purge that is under way.</summary>
internal sealed record PurgeState
{
    internal static RecordType<PurgeState> Type { get; } = new() { LatestFormat = 5 };

    /// <summary>Release 0.4.0 would drop the children, and 0.5.0 the tag. It must be the first member of the row.</summary>
    [JsonPropertyOrder(-1)]
    public int? Format => this switch
    {
        { Tagged: not null } => 5,
        { Children: not null } => 4,
        _ => null,
    };

    public required DateTimeOffset StartedAt { get; init; }

    public string? By { get; init; }

    /// <summary>The tenant that has asked for the purge, or null. The purge leaves the records of other tenants.</summary>
    public string? Tenant { get; init; }

    public string? Reason { get; init; }

    /// <summary>Whether a filter chooses the sagas.</summary>
    public bool IsFiltered { get; init; }

    /// <summary>
    /// The filter with the cursor of the next batch; null if there is none. So its tag is gone before the last compaction.
    /// </summary>
    public ListSagas? Remaining { get; init; }

    /// <inheritdoc cref="PurgeRequest.EndedBy"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? EndedBy { get; init; }

    /// <summary>The hash of the filter's tag, by which the <see cref="SagaTraces"/> are found; null if it has none.</summary>
    public string? TagMark { get; init; }

    /// <summary>The records that are being purged.</summary>
    public ImmutableArray<PurgeTarget> Batch { get; init; } = [];

    /// <summary>The children of purged sagas that are still to be chosen, the last ones first; null if there are none.</summary>
    public ImmutableArray<ChildPage>? Children { get; init; }

    /// <summary>How far the purge of all that has a tag is; null for other purges, and after its last stage.</summary>
    public TagProgress? Tagged { get; init; }

    /// <summary>The result of the earlier batches.</summary>
    public PurgeResult Result { get; init; } = new(0, 0);
}

/// <summary>How far the purge of a tag is. A stage begins when the batches and children of the last one are done.</summary>
/// <param name="Tag">The tag.</param>
/// <param name="Stage">The stage.</param>
/// <param name="After">The last schedule or entity that the stage has chosen; null at its beginning.</param>
internal sealed record TagProgress(string Tag, TagStage Stage, PurgeTarget? After = null);

/// <summary>The stages of the purge of a tag, in order.</summary>
internal enum TagStage
{
    Unknown = 0,
    Schedules = 1,
    Sagas = 2,
    Entities = 3,
    Count = 4,
}

/// <summary>The children of one saga, from a cursor on.</summary>
internal sealed record ChildPage(string Tag, string? Cursor = null);

/// <summary>The data of the event "purge-completed". It has names, and no content.</summary>
/// <param name="Records">What was purged, such as "entity/customer/ada".</param>
/// <param name="Reason">Why.</param>
internal sealed record PurgeCompleted(ImmutableArray<string> Records, string? Reason);
