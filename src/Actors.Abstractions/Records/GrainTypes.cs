namespace Actors.Records;

/// <summary>
/// The Orleans type names of the grains. A grain that owns records has the same name as their kind, or as its part before the '/'. The
/// names are part of every key in the database: never change one.
/// </summary>
internal static class GrainTypes
{
    /// <summary>Describes the cluster.</summary>
    public const string Cluster = "cluster";

    /// <summary>Describes the store.</summary>
    internal const string Store = "store";

    /// <summary>An entity; the kind of its record is <c>entity/stock</c>.</summary>
    public const string Entity = "entity";

    /// <summary>Lists and counts entities.</summary>
    public const string EntityIndex = "entity-index";

    /// <summary>Reads events.</summary>
    public const string Feed = "feed";

    /// <summary>Judges the health of the cluster.</summary>
    internal const string Findings = "findings";

    /// <summary>The pause of a class of jobs.</summary>
    internal const string JobClass = "job-class";

    /// <summary>Lists the pauses of classes of jobs.</summary>
    internal const string JobPauseIndex = "job-pause-index";

    /// <summary>Takes the commands for all jobs. The kind of a job's record is that of a saga, such as <c>saga/letter</c>.</summary>
    internal const string Job = "job";

    /// <summary>Lists and counts jobs.</summary>
    internal const string JobIndex = "job-index";

    /// <summary>Lists what the filter of a purge selects.</summary>
    internal const string PurgeIndex = "purge-index";

    /// <summary>A lock.</summary>
    public const string Lock = "lock";

    /// <summary>Lists locks.</summary>
    public const string LockIndex = "lock-index";

    /// <summary>Holds what deadlock detection knows about one scope.</summary>
    public const string LockScope = "lock-scope";

    /// <summary>Determines the overview of the cluster.</summary>
    public const string Overview = "overview";

    /// <summary>A partition group.</summary>
    public const string PartitionGroup = "partition-group";

    /// <summary>Lists partition groups.</summary>
    public const string PartitionGroupIndex = "partition-group-index";

    /// <summary>A role, which has a leader.</summary>
    public const string Role = "role";

    /// <summary>Lists roles.</summary>
    public const string RoleIndex = "role-index";

    /// <summary>A saga; the kind of its record is <c>saga/place-order</c>.</summary>
    public const string Saga = "saga";

    /// <summary>The versions of a saga definition in JSON.</summary>
    public const string SagaDefinition = "saga-definition";

    /// <summary>Lists and counts sagas.</summary>
    public const string SagaIndex = "saga-index";

    /// <summary>A schedule.</summary>
    internal const string Schedule = "schedule";

    /// <summary>Lists schedules.</summary>
    internal const string ScheduleIndex = "schedule-index";

    /// <summary>A session.</summary>
    public const string Session = "session";

    /// <summary>Lists sessions.</summary>
    public const string SessionIndex = "session-index";

    /// <summary>A stream that users' own grains publish to; the kind of its record is <c>stream/clicks</c>.</summary>
    public const string Stream = "stream";

    /// <summary>The progress of a subscription.</summary>
    public const string Subscription = "subscription";

    /// <summary>Lists subscriptions.</summary>
    public const string SubscriptionIndex = "subscription-index";

    /// <summary>Passes events to consumers that ask for them.</summary>
    public const string SubscriptionPull = "subscription-pull";

    /// <summary>Wakes grains whose records are due.</summary>
    public const string Sweeper = "sweeper";
}
