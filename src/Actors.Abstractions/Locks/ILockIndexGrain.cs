namespace Actors.Locks;

/// <summary>Lists locks. Runs on the silo that receives the call.</summary>
[Alias("Actors.Locks.ILockIndexGrain")]
internal interface ILockIndexGrain : IGrainWithStringKey
{
    /// <summary>Lists locks as they were last stored, with the number of requests that wait for each.</summary>
    [Alias("List")]
    Task<Page<LockDescription>> ListAsync(ListLocks request, CancellationToken cancellationToken);
}

/// <summary>Lists locks by name. Locks that have been free and unused for a while are deleted, and not listed.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.ListLocks")]
public sealed record ListLocks
{
    /// <summary>The prefix of the names, or "" for all.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>Lists only locks in this state; null for all.</summary>
    [Id(1)]
    public LockFilter? State { get; init; }

    /// <summary>The maximum number of locks: 1 to 1,000. Default: 100.</summary>
    [Id(2)]
    public int Limit { get; init; } = 100;

    /// <summary><see cref="Page{T}.NextCursor"/> of the previous page; null for the first page.</summary>
    [Id(3)]
    public string? Cursor { get; init; }
}

/// <summary>Selects locks for a list.</summary>
public enum LockFilter
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>Locks without holders.</summary>
    Free = 1,

    /// <summary>Locks with at least one holder.</summary>
    Held = 2,

    /// <summary>Locks that requests wait for, the longest wait first. Those of a silo that does not answer in time are missing.</summary>
    Contended = 3,
}
