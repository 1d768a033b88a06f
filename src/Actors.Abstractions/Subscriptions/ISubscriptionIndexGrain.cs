namespace Actors.Subscriptions;

/// <summary>Lists subscriptions for callers without access to the database: clients and front ends.</summary>
[Alias("Actors.Subscriptions.ISubscriptionIndexGrain")]
internal interface ISubscriptionIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of subscriptions, ordered by name.</summary>
    [Alias("List")]
    Task<Page<SubscriptionDescription>> ListAsync(ListSubscriptions request, CancellationToken cancellationToken);
}

/// <summary>Selects the subscriptions to list.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.ListSubscriptions")]
public sealed record ListSubscriptions
{
    /// <summary>A prefix of the name, or "" for all subscriptions.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>The maximum number of subscriptions in the page. 1 to 1,000. Default: 100.</summary>
    [Id(1)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page, or null for the first page.</summary>
    [Id(2)]
    public string? Cursor { get; init; }
}
