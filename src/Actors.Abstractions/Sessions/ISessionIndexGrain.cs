namespace Actors.Sessions;

/// <summary>Lists sessions for callers without access to the database: clients and front ends.</summary>
[Alias("Actors.Sessions.ISessionIndexGrain")]
internal interface ISessionIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of open sessions, in the byte order of their ids.</summary>
    [Alias("List")]
    Task<Page<SessionDescription>> ListAsync(ListSessions request, CancellationToken cancellationToken);
}

/// <summary>Selects the open sessions to list.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sessions.ListSessions")]
public sealed record ListSessions
{
    /// <summary>A prefix of the id, or "" for all sessions.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>The maximum number of sessions in the page. 1 to 1,000. Default: 100.</summary>
    [Id(1)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page, or null for the first page.</summary>
    [Id(2)]
    public string? Cursor { get; init; }
}
