using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>Which entities to find by the members of their state. The type needs an <see cref="IndexedAttribute"/> that fits.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Entities.QueryEntities")]
public sealed record QueryEntities
{
    /// <summary>The name of the entity type.</summary>
    [Id(0)]
    public required string Type { get; init; }

    /// <summary>
    /// Conditions, such as <c>city in (Berlin, "New York") and free > 0</c> or <c>city != null</c>. Write text from users as a JSON string.
    /// Default: null, no condition.
    /// </summary>
    /// <remarks>
    /// The operators are =, !=, &lt;, &lt;=, &gt;, &gt;=, <c>in</c> and <c>not in</c>. A value is a word, a JSON string, or text in single
    /// quotes, and the type of the member decides how it is read. <c>!=</c> also matches null, but a range does not. An empty list matches
    /// nothing.
    /// </remarks>
    [Id(1)]
    public string? Where { get; init; }

    /// <summary>The member to sort by, such as <c>placedAt</c> or <c>placedAt desc</c>. Default: null, the order of the index.</summary>
    [Id(2)]
    public string? OrderBy { get; init; }

    /// <summary>The prefix of the ids. Default: "", all ids.</summary>
    [Id(3)]
    public string Prefix { get; init; } = "";

    /// <summary>The page size, 1 to 1,000. A page can be smaller although more pages follow. Default: 100.</summary>
    [Id(4)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="QueryPage{T}.NextCursor"/> of the previous page. Default: null, the first page.</summary>
    [Id(5)]
    public string? Cursor { get; init; }

    /// <summary>Whether to leave out the states, which can be large or confidential. Default: false.</summary>
    [Id(6)]
    public bool IsSummary { get; init; }
}

/// <summary>A page of a query's result.</summary>
/// <param name="Items">The entities. There can be fewer than requested although more pages follow.</param>
/// <param name="NextCursor">The cursor of the next page, or null if this is the last one.</param>
/// <param name="Unreadable">The ids of up to 20 entities whose state cannot be read, so that it is unknown whether they match.</param>
[GenerateSerializer, Alias("Actors.Entities.QueryPage`1")]
public sealed record QueryPage<T>(
    [property: Id(0)] ImmutableArray<T> Items,
    [property: Id(1)] string? NextCursor,
    [property: Id(2)] ImmutableArray<string> Unreadable);

/// <summary>The number of entities that match a query.</summary>
/// <param name="Count">The number.</param>
/// <param name="Unreadable">The ids of up to 20 entities whose state cannot be read, so that it is unknown whether they match.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.QueryCount")]
public sealed record QueryCount([property: Id(0)] long Count, [property: Id(1)] ImmutableArray<string> Unreadable);

/// <summary>An index of an entity type.</summary>
/// <param name="Members">Its members, as they are named in JSON.</param>
/// <param name="IsReady">Whether it is built, so that queries can use it.</param>
[GenerateSerializer, Immutable, Alias("Actors.Entities.EntityIndexDescription")]
public sealed record EntityIndexDescription([property: Id(0)] ImmutableArray<string> Members, [property: Id(1)] bool IsReady);
