namespace Actors.Storage;

/// <summary>The state of the store, for operators.</summary>
/// <param name="Databases">The databases, in their order.</param>
/// <param name="Epoch">The highest epoch; see <see cref="Epochs"/>.</param>
/// <param name="HoldLeft">An estimate of how long grants are still held; zero if they are not.</param>
/// <param name="BackupAt">When the last backup was made; null if there is none, or no database answers.</param>
/// <param name="BackupAge">Its age, by the clock of the database.</param>
internal sealed record StoreStatus(
    IReadOnlyList<DatabaseStatus> Databases, long Epoch, TimeSpan HoldLeft, DateTimeOffset? BackupAt, TimeSpan? BackupAge)
{
    /// <summary>The latest clock of the databases; null if none answers.</summary>
    internal DateTimeOffset? Now { get; init; }

    internal StoreKind Kind { get; init; }

    internal bool IsPaused { get; init; }

    internal PlanStatus? Plan { get; init; }

    /// <summary>Which slots have two owners or none; null if each has one.</summary>
    internal string? Fault { get; init; }

    /// <summary>An epoch that is well ahead of the clock was given with <c>--above</c>, and is no time.</summary>
    internal DateTimeOffset? RecoveredAt => Epoch > 0 && Epochs.TimeOf(Epoch) <= Now?.AddMinutes(1) ? Epochs.TimeOf(Epoch) : null;
}

/// <summary>One database. <paramref name="Fault"/> says why it cannot be used now, and is null if it can.</summary>
internal sealed record DatabaseStatus(string Id, string Slots, string? Fault)
{
    internal DatabaseRole Role { get; init; }

    internal int SlotCount { get; init; }

    /// <summary>The slots whose locks it has.</summary>
    internal string LockSlots { get; init; } = "";

    internal int LockSlotCount { get; init; }

    /// <summary>Null if it could not be measured.</summary>
    internal DatabaseUsage? Usage { get; init; }
}

/// <summary>The driver of a store. All its databases have the same one.</summary>
internal enum StoreKind
{
    Unknown = 0,
    Memory = 1,
    Sqlite = 2,
    Postgres = 3,
}

/// <summary>What a database is to its store.</summary>
internal enum DatabaseRole
{
    Unknown = 0,
    Member = 1,

    /// <summary>It is configured, and can be added.</summary>
    Spare = 2,

    /// <summary>A member without slots and locks.</summary>
    Drained = 3,
    Removed = 4,
}
