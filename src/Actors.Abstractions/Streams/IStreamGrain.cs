using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Streams;

/// <summary>Appends events that users' own grains publish. The kind of its record is <c>stream/{namespace}</c>.</summary>
[Alias("Actors.Streams.IStreamGrain")]
internal interface IStreamGrain : IRecordGrain
{
    /// <summary>Publishes events in one commit, once per request id. Returns the version of the record when they are durable.</summary>
    [Alias("Publish")]
    Task<long> PublishAsync(PublishEvents command, CancellationToken cancellationToken);
}

/// <summary>Publishes events.</summary>
/// <param name="RequestId">Identifies the request over all its attempts.</param>
/// <param name="Events">The events, at least one.</param>
[GenerateSerializer, Immutable, Alias("Actors.Streams.PublishEvents")]
internal sealed record PublishEvents([property: Id(0)] string RequestId, [property: Id(1)] ImmutableArray<PublishedEvent> Events);

/// <summary>An event to publish.</summary>
/// <param name="Type">The type of the event, in kebab case.</param>
/// <param name="Data">The event's data as JSON text.</param>
[GenerateSerializer, Immutable, Alias("Actors.Streams.PublishedEvent")]
internal sealed record PublishedEvent([property: Id(0)] string Type, [property: Id(1)] string Data)
{
    /// <summary>The id of the event, which says whether it has an <see cref="Envelope"/>.</summary>
    [Id(2)]
    internal Guid? Id { get; init; }

    /// <summary>JSON that only the grains of the stream get. It is stored as a receipt, where readers of the feed do not see it.</summary>
    [Id(3)]
    internal string? Envelope { get; init; }

    internal static string EnvelopeId(Guid? eventId) => $"envelope/{eventId:N}";
}
