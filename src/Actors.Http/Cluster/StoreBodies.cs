namespace Actors.Cluster;

/// <summary>The store, as one silo sees it.</summary>
/// <param name="Databases">Its databases in the order of the silo's settings, and then members that those lack.</param>
/// <param name="Epoch">0 until the first recovery. All tokens, terms and versions that were issued since are above it.</param>
/// <param name="RecoveredAt">When it was last recovered after a restore; null if never.</param>
/// <param name="HoldSeconds">For about how much longer no lock, role or partition is granted after a recovery. Usually 0.</param>
/// <param name="BackupAt">When 'actors store backup' made the last backup; null if never, or if no database answers.</param>
/// <param name="BackupAgeSeconds">The age of that backup, by the clock of the database.</param>
/// <param name="Plan">The plan to add or drain a database; null if there is none, also when it is complete.</param>
/// <param name="Fault">Names the slots that have two owners or none, and so cannot be used; null if there are none.</param>
/// <param name="Paused">Whether nothing acts by itself until the store is resumed. The hold lasts that long, whatever its estimate.</param>
/// <param name="Setup">How the store and its silos are configured.</param>
internal sealed record StoreBody(
    IReadOnlyList<DatabaseBody> Databases,
    long Epoch,
    DateTimeOffset? RecoveredAt,
    long HoldSeconds,
    DateTimeOffset? BackupAt,
    long? BackupAgeSeconds,
    StorePlanBody? Plan,
    string? Fault,
    bool Paused,
    SetupBody? Setup = null)
{
    internal static StoreBody From(StoreDescription store) => new(
        [.. store.Databases.Select(DatabaseBody.From)],
        store.Epoch,
        store.RecoveredAt,
        (long)Math.Ceiling(store.HoldLeft.TotalSeconds),
        store.BackupAt,
        (long?)store.BackupAge?.TotalSeconds,
        store.Plan is { } plan ? StorePlanBody.From(plan) : null,
        store.Fault,
        store.IsPaused,
        store.Setup is { } setup ? SetupBody.From(setup) : null);
}

/// <summary>A database of the store.</summary>
/// <param name="Id">Its id, which logs and backups also use. Empty if it has never answered.</param>
/// <param name="Role">'member', 'spare' (not added yet), 'drained' (a member that only has events) or 'removed'; else 'unknown'.</param>
/// <param name="Slots">The slots whose records it keeps, apart from locks, such as '0-511,700'. Empty if there are none.</param>
/// <param name="SlotCount">Their number.</param>
/// <param name="LockSlots">The slots whose locks it keeps.</param>
/// <param name="LockSlotCount">Their number.</param>
/// <param name="Healthy">Whether it answers.</param>
/// <param name="Fault">Why it cannot be used; null if it can.</param>
/// <param name="WriteFault">Why it accepts no writes although it answers, such as a full disk; null if nothing is known.</param>
/// <param name="Sizes">What it keeps; null if it could not be measured.</param>
/// <param name="FreeBytes">The room on the disk of a SQLite file; else null.</param>
/// <param name="OldestTransactionSeconds">The age of the oldest open transaction in PostgreSQL; else null.</param>
/// <param name="LacksStandby">Whether synchronous_standby_names is empty. False on Neon and Aurora; null if unknown.</param>
internal sealed record DatabaseBody(
    string Id,
    string Role,
    string Slots,
    int SlotCount,
    string LockSlots,
    int LockSlotCount,
    bool Healthy,
    string? Fault,
    string? WriteFault,
    DatabaseSizesBody? Sizes,
    long? FreeBytes,
    long? OldestTransactionSeconds,
    bool? LacksStandby = null)
{
    internal static DatabaseBody From(DatabaseDescription database) => new(
        database.Id,
        database.Role,
        database.Slots,
        database.SlotCount,
        database.LockSlots,
        database.LockSlotCount,
        database.Fault is null,
        database.Fault,
        database.Usage?.WriteFault,
        database.Usage is { } usage ? DatabaseSizesBody.From(usage) : null,
        database.Usage?.FreeBytes,
        (long?)database.Usage?.OldestTransaction?.TotalSeconds,
        database.Usage?.LacksStandby);
}

/// <summary>The progress of a plan.</summary>
/// <param name="Action">'add' or 'drain'.</param>
/// <param name="Database">The id of the database that is added or drained.</param>
/// <param name="Moved">The number of slots that have moved. The locks of a slot count as one more.</param>
/// <param name="Total">The number of slots in the plan, counted in the same way.</param>
/// <param name="StartedAt">When the plan was stored.</param>
/// <param name="Cancelled">Whether it was cancelled, and only its unfinished copy is left to drop.</param>
/// <param name="Obstacle">What keeps it from completing; null if nothing does.</param>
/// <param name="Move">The group of slots that is being moved; null between two groups.</param>
internal sealed record StorePlanBody(
    string Action, string Database, int Moved, int Total, DateTimeOffset StartedAt, bool Cancelled, string? Obstacle, MoveBody? Move)
{
    internal static StorePlanBody From(PlanDescription plan) => new(
        plan.Action,
        plan.Database,
        plan.Moved,
        plan.Total,
        plan.StartedAt,
        plan.IsCancelled,
        plan.Obstacle,
        plan.Move is { } move ? new MoveBody(move.From, move.To, move.Slots, move.LockSlots, move.Stage) : null);
}

/// <summary>A group of slots that is being moved.</summary>
/// <param name="From">The id of the database that it leaves.</param>
/// <param name="To">The id of the database that gets it.</param>
/// <param name="Slots">The slots whose records move, apart from locks.</param>
/// <param name="LockSlots">The slots whose locks move.</param>
/// <param name="Stage">'copying', 'paused' (writes wait) or 'given' (the move is decided).</param>
internal sealed record MoveBody(string From, string To, string Slots, string LockSlots, string Stage);

/// <summary>The options of a plan.</summary>
/// <param name="Locks">'none' (default), 'with-slots', or 'all', which gathers all locks in the database that is added.</param>
/// <param name="PauseMaxSeconds">How long the writes of a group of slots may be paused, from 0.1 to 5. Default: 2.</param>
/// <param name="DryRun">Whether to only check the request, and return what would move. Default: false.</param>
internal sealed record StoreChangeBody(MovedLocks? Locks = null, double? PauseMaxSeconds = null, bool? DryRun = null)
{
    internal StoreChange ToChange(string database, bool isDrain)
        => new(database, isDrain) { Locks = Locks ?? MovedLocks.None, PauseMaxSeconds = PauseMaxSeconds, IsDryRun = DryRun ?? false };
}

/// <summary>What a plan moves.</summary>
/// <param name="Moves">One for each pair of databases. Empty if nothing is left to move.</param>
/// <param name="LockSlotsLeft">The number of slots whose locks a drain leaves in the database. It cannot be removed with them.</param>
/// <param name="Seals">Whether this is the first plan of the store.</param>
internal sealed record PlannedBody(IReadOnlyList<PlannedMoveBody> Moves, int LockSlotsLeft, bool Seals)
{
    internal static PlannedBody From(PlanPreview plan) => new([.. plan.Moves.Select(PlannedMoveBody.Of)], plan.LockSlotsLeft, plan.Seals);
}

/// <summary>All that a plan moves from one database to another.</summary>
/// <param name="From">The id of the source.</param>
/// <param name="To">The id of the target.</param>
/// <param name="Slots">The slots whose records move, apart from locks.</param>
/// <param name="SlotCount">Their number.</param>
/// <param name="LockSlots">The slots whose locks move.</param>
/// <param name="LockSlotCount">Their number.</param>
/// <param name="Records">An estimate of the number of records.</param>
internal sealed record PlannedMoveBody(
    string From, string To, string Slots, int SlotCount, string LockSlots, int LockSlotCount, long Records)
{
    internal static PlannedMoveBody Of(MovePreview move)
        => new(move.From, move.To, move.Slots, move.SlotCount, move.LockSlots, move.LockSlotCount, move.Records);
}

/// <summary>Where a record is, or would be.</summary>
/// <param name="Slot">Its slot, from 0 to 1023.</param>
/// <param name="Database">The id of the database that has it; null while its slot has no owner.</param>
/// <param name="MovingTo">The id of the database that it is moving to; else null.</param>
internal sealed record LocationBody(int Slot, string? Database, string? MovingTo);
