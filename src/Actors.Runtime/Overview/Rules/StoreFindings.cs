using Actors.Cluster;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges the databases, the plan, the last recovery and the last backup.</summary>
internal static class StoreFindings
{
    private const long FreeMebibytesMin = 256;
    private static readonly TimeSpan TransactionAgeMax = TimeSpan.FromMinutes(15);

    // A daily backup, and time to finish it.
    private static readonly TimeSpan BackupAgeMax = TimeSpan.FromHours(26);

    internal static FindingSubject Subject { get; } = new(SubjectKind.Store);

    /// <summary>Whether a database is down that lists and counts need.</summary>
    internal static bool HasOutage(StoreDescription store)
        => store.Databases.Any(database => database is { Fault: not null, Role: not ("spare" or "removed") });

    internal static IEnumerable<Finding> Of(StoreDescription store)
    {
        foreach (var database in store.Databases.Where(database => database.Role != "removed"))
        {
            if (database.Fault is not null) yield return OfDown(database);
            if (OfDisk(database) is { } disk) yield return disk;
            if (OfTransaction(database) is { } transaction) yield return transaction;
        }

        if (store.Fault is { } fault)
        {
            const string advice = "Restore all databases from the same backup.";
            yield return new Finding(StoreFault, Subject, "Some slots cannot be used", advice) { Detail = fault };
        }

        if (store.Plan is { Obstacle: { } obstacle } plan)
        {
            var cause = $"The plan to {plan.Action} {plan.Database} has an obstacle";
            const string advice = "It continues when the cause is gone. To end it: actors store cancel";
            yield return new Finding(PlanBlocked, Subject, cause, advice) { Detail = obstacle };
        }

        if (OfRecovery(store) is { } recovery) yield return recovery;
        if (store.BackupAge is { } age && age > BackupAgeMax)
        {
            yield return new Finding(BackupOld, Subject, "The last backup is old", "Check the job that runs 'actors store backup'.")
            {
                Detail = $"It was made {Amounts.Of(age)} ago.",
                Since = store.BackupAt,
            };
        }
    }

    private static FindingSubject SubjectOf(DatabaseDescription database)
        => database.Id.Length == 0 ? Subject : Subject with { Name = database.Id };

    private static Finding OfDown(DatabaseDescription database)
    {
        var effect = database switch
        {
            { Role: "spare" } => "It is a spare, so no request needs it.",
            { Role: "drained" } => "It is drained, but its events are unavailable until it answers.",
            { Slots.Length: > 0 } => $"Until it answers, the records of the slots {database.Slots}, lists and events are unavailable.",
            _ => "Until it answers, any locks and events that it has are unavailable.",
        };
        var canBeGivenUp = database is { Role: "member" or "drained", Slots.Length: 0 };
        if (canBeGivenUp) effect += $" If it is lost: {Shell.Command("actors store give-up", database.Id)}";

        var cause = database.Id.Length == 0 ? "A database is down" : $"The database {database.Id} is down";
        return new Finding(DatabaseDown, SubjectOf(database), cause, $"Check it. {effect}") { Detail = database.Fault };
    }

    private static Finding? OfDisk(DatabaseDescription database)
    {
        if (database.Usage?.WriteFault is { } fault)
        {
            const string advice = "Fix the cause. Until then, the silos serve only reads.";
            var cause = $"The database {database.Id} cannot be written";
            return new Finding(StoreUnwritable, SubjectOf(database), cause, advice) { Detail = fault };
        }

        var mebibytes = database.Usage?.FreeBytes >> 20;
        if (mebibytes is null or >= FreeMebibytesMin) return null;
        return new Finding(
            StoreDiskLow, SubjectOf(database), $"The database {database.Id} has only {mebibytes} MiB left on its disk", "Free some space.");
    }

    private static Finding? OfTransaction(DatabaseDescription database)
    {
        if (database.Usage?.OldestTransaction is not { } age || age <= TransactionAgeMax) return null;
        return new Finding(
            TransactionOld,
            SubjectOf(database),
            $"The database {database.Id} has a transaction that has been open for {Amounts.Of(age)}",
            "It makes writes slower. Unless it is a backup, find it in pg_stat_activity or pg_prepared_xacts, and end it.");
    }

    private static Finding? OfRecovery(StoreDescription store)
    {
        if (store.IsPaused)
        {
            const string resume = "To continue, run 'actors store resume'. First see what is due: actors store resume --dry-run";
            return new Finding(StorePaused, Subject, "The store is paused", resume)
            {
                Detail = "It was restored. Timers, schedules, sagas, deliveries and leases wait.",
                Since = store.RecoveredAt,
            };
        }

        if (store.HoldLeft <= TimeSpan.Zero) return null;
        const string wait = "Wait. If nobody has restored it, check whether its database has failed over and lost writes.";
        return new Finding(StoreRestored, Subject, "The store was restored", wait)
        {
            Detail = $"No lock, role or partition is granted for about {Amounts.Of(store.HoldLeft)}.",
            Since = store.RecoveredAt,
        };
    }
}
