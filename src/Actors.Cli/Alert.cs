namespace Actors.Cli;

/// <summary>
/// The alerts of deploy/prometheus/rules.yaml, without their prefix "Actors". A finding makes <c>doctor</c> fail only by naming one, so
/// nobody has to run the command to learn of a problem.
/// </summary>
internal enum Alert
{
    /// <summary>The only one without a rule: it is about the machine that runs the command, which the cluster cannot see.</summary>
    ClockOfThisMachine,
    BackupOld,
    DatabaseDown,
    GroupVacant,
    JobsBehind,
    JobsFailed,
    OutboxNeedsOperator,
    RoleVacant,
    SagasStranded,
    SagasStuck,
    ScheduleFailing,
    ScheduleOrphaned,
    ScheduleTimesDoubtful,
    SiloNotActive,
    StateUnknown,
    StoreDiskLow,
    StoreFault,
    StorePaused,
    StorePlanBlocked,
    StoreRecovered,
    StoreUnwritable,
    SubscriptionNeedsOperator,
    TimerFailing,
    TransactionOld,
}
