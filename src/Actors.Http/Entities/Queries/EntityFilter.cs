using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Entities.Queries;

/// <summary>The parameters that make a list or a count of entities a query.</summary>
internal sealed record EntityFilter(string? Where, string? OrderBy) : IRequestParameter<EntityFilter>
{
    internal static readonly ActorsErrorCode[] Problems =
        [ActorsErrorCode.InvalidQuery, ActorsErrorCode.IndexMissing, ActorsErrorCode.IndexBuilding];

    internal bool IsQuery => Where is not null || OrderBy is not null;

    public static EntityFilter Read(HttpRequest request, string name)
    {
        var filter = new EntityFilter(Text("where"), Text("orderBy"));
        if (!filter.IsQuery || !request.Query.ContainsKey("tag")) return filter;
        throw new RefusedException(new Refusal(
            ActorsErrorCode.InvalidQuery, "'tag' cannot be combined with 'where' or 'orderBy'. Leave it out, or index a member instead."));

        // An empty filter is refused: it is more likely a variable that was not set than a wish for all entities.
        string? Text(string parameter)
        {
            if (!request.Query.TryGetValue(parameter, out var text)) return null;
            if (!string.IsNullOrWhiteSpace(text)) return text.ToString();
            throw new RefusedException(
                new Refusal(ActorsErrorCode.InvalidQuery, $"'{parameter}' is empty. Give it a value, or leave it out."));
        }
    }

    public static IEnumerable<ParameterDescription> Describe(string name) =>
    [
        ParameterDescription.Query<string>(
            "where", "Conditions on indexed members, such as: city in (Berlin, \"New York\") and free != 0"),
        ParameterDescription.Query<string>("orderBy", "The indexed member to sort by, such as 'placedAt' or 'placedAt desc'."),
    ];

    internal async Task<ListOfEntityBody> ListAsync(ActorsClient actors, ListEntities list, CancellationToken cancellationToken)
    {
        var page = await actors.Entities.QueryAsync(ToRequest(list), cancellationToken).ConfigureAwait(false);
        return new ListOfEntityBody(
            [.. page.Items.Select(EntityBody.Of)], page.NextCursor, page.Unreadable.IsEmpty ? null : page.Unreadable);
    }

    internal async Task<CountBody> CountAsync(ActorsClient actors, ListEntities list, CancellationToken cancellationToken)
    {
        var count = await actors.Entities.CountMatchesAsync(ToRequest(list), cancellationToken).ConfigureAwait(false);
        return new CountBody(count.Count, count.Unreadable.IsEmpty ? null : count.Unreadable);
    }

    private QueryEntities ToRequest(ListEntities list) => new()
    {
        Type = list.Type,
        Where = Where,
        OrderBy = OrderBy,
        Prefix = list.Prefix,
        Limit = list.Limit,
        Cursor = list.Cursor,
        IsSummary = list.IsSummary,
    };
}

/// <summary>A page of entities.</summary>
/// <param name="Items">The items of this page.</param>
/// <param name="NextCursor">The 'cursor' of the next page. Left out on the last page.</param>
/// <param name="Unreadable">The ids of up to 20 entities that may match the query, but cannot be read. Left out if there is none.</param>
internal sealed record ListOfEntityBody(
    IReadOnlyList<EntityBody> Items, string? NextCursor = null, IReadOnlyList<string>? Unreadable = null);

/// <summary>An index of an entity type.</summary>
/// <param name="Members">The members of the state, in the order of the index.</param>
/// <param name="Ready">Whether it is built, so that queries can use it.</param>
internal sealed record EntityIndexBody(IReadOnlyList<string> Members, bool Ready);
