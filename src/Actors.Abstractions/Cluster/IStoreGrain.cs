using System.Collections.Immutable;

namespace Actors.Cluster;

/// <summary>Describes the store, and changes its databases.</summary>
[Alias("Actors.Cluster.IStoreGrain")]
internal interface IStoreGrain : IGrainWithStringKey
{
    /// <summary>Asks every database. One that is down is reported, and does not fail the call.</summary>
    [Alias("Describe")]
    Task<StoreDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Says which store this is. It asks no database.</summary>
    [Alias("Identify")]
    Task<StoreIdentity> IdentifyAsync(CancellationToken cancellationToken);

    /// <summary>Stores a plan, which the silos then work off. Repeating it changes nothing.</summary>
    [Alias("Plan"), ResponseTimeout("00:00:25")]
    Task<StoreReply<PlanPreview>> PlanAsync(StoreChange change, CancellationToken cancellationToken);

    /// <summary>Cancels the plan. The value is false if there was none.</summary>
    [Alias("Cancel"), ResponseTimeout("00:00:25")]
    Task<StoreReply<bool>> CancelAsync(CancellationToken cancellationToken);

    /// <summary>Ends the membership of a drained database. Returns null if it is done, also if it was done before.</summary>
    [Alias("Remove"), ResponseTimeout("00:00:25")]
    Task<Refusal?> RemoveAsync(string database, CancellationToken cancellationToken);

    /// <summary>Says what is lost by going on without databases that do not answer, and does so if that is confirmed.</summary>
    [Alias("GiveUp"), ResponseTimeout("00:00:25")]
    Task<StoreReply<LossDescription>> GiveUpAsync(StoreLoss loss, CancellationToken cancellationToken);

    /// <summary>Ends the pause after a restore, or only lists what is due. Repeating it changes nothing.</summary>
    [Alias("Resume"), ResponseTimeout("00:00:25")]
    Task<StoreReply<StoreResumption>> ResumeAsync(bool isDryRun, CancellationToken cancellationToken);

    /// <summary>Finds the database that has a record, or would have it.</summary>
    [Alias("Locate")]
    Task<StoreReply<LocationDescription>> LocateAsync(string kind, string key, CancellationToken cancellationToken);
}

/// <summary>The store as one silo sees it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.StoreDescription")]
internal sealed record StoreDescription
{
    [Id(0)]
    public required ImmutableArray<DatabaseDescription> Databases { get; init; }

    /// <summary>0 until the first recovery. All tokens, terms and versions since then are above it.</summary>
    [Id(1)]
    public long Epoch { get; init; }

    [Id(2)]
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>For about how much longer nothing is granted.</summary>
    [Id(3)]
    public TimeSpan HoldLeft { get; init; }

    [Id(4)]
    public DateTimeOffset? BackupAt { get; init; }

    /// <summary>The age of the last backup, by the clock of the database.</summary>
    [Id(5)]
    public TimeSpan? BackupAge { get; init; }

    [Id(6)]
    public PlanDescription? Plan { get; init; }

    /// <summary>Names the slots that have two owners or none.</summary>
    [Id(7)]
    public string? Fault { get; init; }

    /// <summary>Whether the hold lasts until the store is resumed.</summary>
    [Id(8)]
    public bool IsPaused { get; init; }

    /// <summary>How the store and its silos are configured.</summary>
    [Id(9)]
    public SetupDescription? Setup { get; init; }
}

/// <summary>A database. <paramref name="Fault"/> says why it cannot be used now, and is null if it can.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Cluster.DatabaseDescription")]
internal sealed record DatabaseDescription([property: Id(0)] string Id, [property: Id(1)] string Slots, [property: Id(2)] string? Fault)
{
    [Id(3)]
    public required string Role { get; init; }

    [Id(4)]
    public int SlotCount { get; init; }

    [Id(5)]
    public required string LockSlots { get; init; }

    [Id(6)]
    public int LockSlotCount { get; init; }

    /// <summary>Null if it could not be measured.</summary>
    [Id(7)]
    public UsageDescription? Usage { get; init; }
}
