using System.Collections.Immutable;

namespace Actors.Entities.Queries;

/// <summary>Answers queries.</summary>
[Alias("Actors.Entities.Queries.IEntityQueryGrain")]
internal interface IEntityQueryGrain : IGrainWithStringKey
{
    /// <summary>The Orleans name of the grain's type.</summary>
    const string TypeName = "entity-query";

    [Alias("Query")]
    Task<QueryReply> QueryAsync(QueryEntities request, CancellationToken cancellationToken);

    /// <summary>Ignores the request's cursor and limit.</summary>
    [Alias("Count")]
    Task<QueryReply> CountAsync(QueryEntities request, CancellationToken cancellationToken);
}

/// <summary>A page, a count or a refusal.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.Queries.QueryReply")]
internal sealed record QueryReply
{
    [Id(0)]
    public ImmutableArray<EntityDescription> Items { get; init; } = [];

    [Id(1)]
    public string? NextCursor { get; init; }

    [Id(2)]
    public long Count { get; init; }

    [Id(3)]
    public ImmutableArray<string> Unreadable { get; init; } = [];

    [Id(4)]
    public Refusal? Refusal { get; init; }
}
