using Actors.Records;

namespace Actors.Streams;

/// <summary>The stored state of a published stream. Its events are in the feed.</summary>
/// <param name="PublishedAt">When the last event was published.</param>
internal sealed record StreamState(DateTimeOffset PublishedAt)
{
    internal static RecordType<StreamState> Type { get; } = new();
}
