namespace Actors.Entities;

/// <summary>Lists and counts entities for callers that have no access to the database.</summary>
[Alias("Actors.Entities.IEntityIndexGrain")]
internal interface IEntityIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page, in byte order of the ids.</summary>
    [Alias("List")]
    Task<Page<EntityDescription>> ListAsync(ListEntities request, CancellationToken cancellationToken);

    /// <summary>Counts the entities that match. The request's cursor and limit are ignored.</summary>
    [Alias("Count")]
    Task<ItemCount> CountAsync(ListEntities request, CancellationToken cancellationToken);

    /// <summary>Returns the entity types of the called silo, by name.</summary>
    [Alias("ListTypes")]
    Task<Page<EntityTypeDescription>> ListTypesAsync(CancellationToken cancellationToken);
}

/// <summary>Which entities to list or count.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.ListEntities")]
public sealed record ListEntities
{
    /// <summary>The name of the entity type.</summary>
    [Id(0)]
    public required string Type { get; init; }

    /// <summary>The prefix of the ids. Default: "", all ids.</summary>
    [Id(1)]
    public string Prefix { get; init; } = "";

    /// <summary>
    /// A tag that the entities must have. <c>actors:timer-failed</c> also finds removed and expired entities that have a failed send; their
    /// state is empty. Default: null, no condition.
    /// </summary>
    [Id(2)]
    public string? Tag { get; init; }

    /// <summary>The page size, 1 to 1,000. A page can be smaller although more pages follow. Default: 100.</summary>
    [Id(3)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page. Default: null, the first page.</summary>
    [Id(4)]
    public string? Cursor { get; init; }

    /// <summary>Whether to leave out the states, which can be large or confidential. Default: false.</summary>
    [Id(5)]
    public bool IsSummary { get; init; }
}
