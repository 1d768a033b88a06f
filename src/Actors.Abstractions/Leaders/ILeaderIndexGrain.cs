namespace Actors.Leaders;

/// <summary>Lists roles for callers without access to the database: clients and front ends.</summary>
[Alias("Actors.Leaders.ILeaderIndexGrain")]
internal interface ILeaderIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of roles, in the byte order of their names.</summary>
    [Alias("List")]
    Task<Page<LeaderDescription>> ListAsync(ListRoles request, CancellationToken cancellationToken);
}

/// <summary>Selects the roles to list.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.ListRoles")]
public sealed record ListRoles
{
    /// <summary>A prefix of the name, or "" for all roles.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>The maximum number of roles in the page. 1 to 1,000. Default: 100.</summary>
    [Id(1)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page, or null for the first page.</summary>
    [Id(2)]
    public string? Cursor { get; init; }

    /// <summary>Whether to ask each role that has a leader for its waiting candidates, which are not stored. Default: false.</summary>
    [Id(3)]
    public bool IncludeCandidates { get; init; }
}
