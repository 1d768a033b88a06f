namespace Actors.Leaders.Partitions;

/// <summary>Lists partition groups for callers without access to the database: clients and front ends.</summary>
[Alias("Actors.Leaders.Partitions.IPartitionIndexGrain")]
internal interface IPartitionIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of groups, in the byte order of their names.</summary>
    [Alias("List")]
    Task<Page<GroupDescription>> ListAsync(ListGroups request, CancellationToken cancellationToken);
}

/// <summary>Selects the partition groups to list.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Partitions.ListGroups")]
public sealed record ListGroups
{
    /// <summary>A prefix of the name, or "" for all groups.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>The maximum number of groups in the page. 1 to 1,000. Default: 100.</summary>
    [Id(1)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page, or null for the first page.</summary>
    [Id(2)]
    public string? Cursor { get; init; }
}
