using System.Collections.Immutable;

namespace Actors.Feed;

/// <summary>Selects a page of past events, newest first. The filters apply before the limit.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Feed.ReadHistory")]
internal sealed record ReadHistory
{
    /// <inheritdoc cref="ReadFeed.Kind"/>
    [Id(0)]
    public string? Kind { get; init; }

    /// <summary>The key of one record, or null for all keys.</summary>
    [Id(1)]
    public string? Key { get; init; }

    /// <inheritdoc cref="ReadFeed.Prefix"/>
    [Id(2)]
    public string Prefix { get; init; } = "";

    /// <inheritdoc cref="ReadFeed.Types"/>
    [Id(3)]
    public ImmutableArray<string> Types { get; init; } = [];

    /// <summary>The maximum number of events. 1 to 1,000.</summary>
    [Id(4)]
    public int Limit { get; init; } = 100;

    /// <summary>The cursor that the previous page has returned, or null for the newest events.</summary>
    [Id(5)]
    public string? Cursor { get; init; }
}
