namespace Actors.Overview;

/// <summary>The rules of health, the worst first. The hundreds of a number give its severity. The names are part of the HTTP API.</summary>
internal enum FindingCode
{
    Unknown = 0,

    // Problems
    DatabaseDown = 100,
    StoreFault = 101,
    StoreUnwritable = 102,
    StorePaused = 103,
    StoreRestored = 104,
    NotChecked = 105,
    StoreDiskLow = 106,
    TransactionOld = 107,
    PlanBlocked = 108,
    BackupOld = 109,
    SiloNotActive = 110,
    SagasStuck = 111,
    JobsFailed = 112,
    SagasStranded = 113,
    JobsStranded = 114,
    JobsBehind = 115,
    RoleVacant = 116,
    GroupVacant = 117,
    SubscriptionStopped = 118,
    SubscriptionDeadLetters = 119,
    SubscriptionSelection = 120,
    SubscriptionBehind = 121,
    TimerFailing = 122,
    ScheduleRunNotDone = 123,
    ScheduleFailing = 124,
    ScheduleOrphaned = 125,
    ScheduleTimes = 126,
    OutboxSilent = 127,
    OutboxFailed = 128,
    OutboxUnreadable = 129,
    BadRecord = 130,

    // Warnings
    SiloLost = 200,
    OutboxesNotChecked = 201,
    SagasDelayedLong = 202,
    JobsDelayedLong = 203,
    JobsPaused = 204,
    SagasPaused = 205,
    SchedulePaused = 206,
    SubscriptionPaused = 207,
    RefusalsGuessed = 208,
    SubscriptionRefused = 209,
    SubscriptionLoop = 210,
    SetupNoVolume = 211,
    SetupInMemory = 212,
    SetupStandsBy = 213,
    SetupNoFailover = 214,
    SetupNoExpectedId = 215,
    SetupNoSecretKeys = 216,
    SetupNoStandby = 217,
    SetupNoBackup = 218,

    // What recovers by itself
    SagasDelayed = 300,
    JobsDelayed = 301,
}

internal static class FindingCodes
{
    internal static FindingSeverity SeverityOf(FindingCode code) => code switch
    {
        >= FindingCode.SagasDelayed => FindingSeverity.Recovering,
        >= FindingCode.SiloLost => FindingSeverity.Warning,
        _ => FindingSeverity.Problem,
    };
}
