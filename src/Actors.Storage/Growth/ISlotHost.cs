namespace Actors.Storage;

/// <summary>
/// A database whose slots can move. A method that takes a <see cref="MemberView"/> throws <see cref="LayoutChangedException"/> unless the
/// database still has that layout and epoch.
/// </summary>
internal interface ISlotHost
{
    /// <summary>The stored layout that this process last saw; null if the database has none, or is not open.</summary>
    DatabaseLayout? Layout { get; }

    /// <summary>Sets what is called after <see cref="Layout"/> may have changed.</summary>
    void Watch(Action changed);

    Task<MemberView> ViewAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the layout after all running commits have ended, and seals the database if it had none.</summary>
    /// <param name="seen">The view that the change was decided on.</param>
    /// <param name="next">The layout. Its version is set here.</param>
    /// <param name="lockOwners">The other databases that have locks, for the error of <c>check_fence</c>.</param>
    Task ChangeAsync(MemberView seen, DatabaseLayout next, IEnumerable<string> lockOwners);

    /// <summary>Takes the plan of the newest roster, because this database may not have heard of its cancellation.</summary>
    /// <exception cref="GrowthRefusedException">A standby still lacks the layout of this view after some seconds.</exception>
    Task WaitForStandbysAsync(MemberView seen, Plan? plan, CancellationToken cancellationToken);

    /// <summary>Records why the plan does not advance, or that it does.</summary>
    Task SetObstacleAsync(string? obstacle, CancellationToken cancellationToken);

    /// <summary>Builds the indexes that make moves fast, if the disk has room. This waits for the transactions that are open.</summary>
    Task AddIndexesAsync(CancellationToken cancellationToken);

    Task DropIndexesAsync(CancellationToken cancellationToken);

    /// <summary>Returns the first of consecutive units that have few enough rows for one pause together; at least one.</summary>
    Task<UnitSet> FitAsync(MemberView seen, UnitSet units, CancellationToken cancellationToken);

    /// <summary>Copies the source's receipts that have no unit into this database.</summary>
    Task CopyOldReceiptsAsync(CopyJob job, long plan, CancellationToken cancellationToken);

    /// <summary>Makes this database's records, receipts and floors of the units equal to those of the source.</summary>
    Task CopyAsync(CopyJob job, UnitSet units, CancellationToken cancellationToken);

    Task DeleteAsync(MemberView seen, UnitSet units, Pace pace, CancellationToken cancellationToken);
}

/// <summary>One database at one moment.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Layout">Its layout.</param>
/// <param name="Pin">Identifies the layout, the epoch and the server.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="Now">Its clock.</param>
internal sealed record MemberView(string Id, DatabaseLayout Layout, string Pin, DatabaseEpoch Epoch, DateTimeOffset Now)
{
    /// <summary>Its last committed event, also if that was purged. It is read after the layout.</summary>
    internal FeedPosition Last { get; init; }

    /// <summary>The last event that was purged.</summary>
    internal FeedPosition Floor { get; init; }

    /// <summary>The time of its last event; null if it has none.</summary>
    internal DateTimeOffset? LastEventAt { get; init; }

    internal MoveIndexes Indexes { get; init; }

    /// <summary>Whether it has indexes for moves, or a log that can have keys.</summary>
    internal bool HasLeftovers => Indexes is MoveIndexes.Unfinished or MoveIndexes.All;

    /// <summary>Whether this process may alter its tables and functions.</summary>
    internal bool MayAlter { get; init; }

    /// <summary>An estimate of the number of its records.</summary>
    internal long Records { get; init; }

    internal string? Obstacle { get; init; }
}

/// <summary>Which of the indexes for moves a database has.</summary>
internal enum MoveIndexes
{
    None = 0,
    Unfinished = 1,
    All = 2,

    /// <summary>None, but an empty log that open transactions have kept from being dropped. Nothing waits for that.</summary>
    EmptyLog = 3,
}

/// <summary>The two sides of a copy.</summary>
internal sealed record CopyJob(ISlotHost SourceHost, MemberView Source, MemberView Target, Pace Pace);

/// <summary>A database has another layout than the caller assumed. Nothing was done, and the caller decides again.</summary>
internal sealed class LayoutChangedException(Exception? inner = null) : Exception("The slots of the database have changed.", inner);

/// <summary>A result that drivers give only to the store.</summary>
internal static class WriteResults
{
    /// <summary>Nothing was written, because the database does not accept the key's unit now.</summary>
    internal const WriteResult Moved = (WriteResult)(-1);
}
