using System.Collections.Immutable;
using Actors.Cluster;
using Actors.Jobs;
using Actors.Locks;
using Actors.Sagas;

namespace Actors.Overview;

/// <summary>What is going on in the cluster, and what needs attention. For display only.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.ClusterOverview")]
public sealed record ClusterOverview
{
    [Id(9)]
    private readonly ImmutableArray<SubscriptionProblem> _subscriptionProblems;

    [Id(15)]
    private readonly ImmutableArray<string> _subscriptionsWithRefusedEvents;

    [Id(16)]
    private readonly ImmutableArray<string> _subscriptionsInLoops;

    [Id(11)]
    private readonly ImmutableArray<TimerProblem> _timerProblems;

    [Id(12)]
    private readonly ImmutableArray<ScheduleProblem> _scheduleProblems;

    [Id(13)]
    private readonly ImmutableArray<StrandedSagas> _strandedSagas;

    [Id(17)]
    private readonly ImmutableArray<LostSilo> _lostSilos;

    [Id(70)]
    private readonly ImmutableSortedDictionary<JobStatus, long>? _jobs;

    [Id(71)]
    private readonly ImmutableArray<string> _jobNames;

    /// <summary>When this was determined, by the clock of a silo. All callers within a second get the same overview, and callers of a large cluster for longer.</summary>
    [Id(0)]
    public required DateTimeOffset At { get; init; }

    /// <summary>The number of silos by status, such as "active".</summary>
    [Id(1)]
    public required ImmutableSortedDictionary<string, int> Silos { get; init; }

    /// <summary>The number of locks.</summary>
    [Id(2)]
    public required LockCounts Locks { get; init; }

    /// <summary>The number of roles.</summary>
    [Id(3)]
    public required RoleCounts Roles { get; init; }

    /// <summary>The number of sagas by status, without jobs.</summary>
    [Id(4)]
    public required ImmutableSortedDictionary<SagaStatus, long> Sagas { get; init; }

    /// <summary>
    /// When the completed, compensated and terminated ones of <see cref="Sagas"/> were counted, if that was before <see cref="At"/>;
    /// otherwise null. In a store with 10,000 sagas or more, they are counted at most once a minute.
    /// </summary>
    [Id(10)]
    public DateTimeOffset? EndedSagasCountedAt { get; init; }

    /// <summary>The sagas and jobs that have an error, unless they are paused, in groups. Stuck ones come first.</summary>
    [Id(5)]
    public required ImmutableArray<SagaProblem> SagaProblems { get; init; }

    /// <summary>Roles without a leader, by name. At most 100.</summary>
    [Id(6)]
    public required ImmutableArray<VacantRole> VacantRoles { get; init; }

    /// <summary>Partition groups without members, by name. Nobody works on their partitions. At most 100.</summary>
    [Id(7)]
    public required ImmutableArray<VacantGroup> VacantGroups { get; init; }

    /// <summary>The locks that requests wait for, the longest wait first. At most 10.</summary>
    [Id(8)]
    public required ImmutableArray<LockDescription> ContendedLocks { get; init; }

    /// <summary>The subscriptions that need attention, by name. At most 100.</summary>
    public ImmutableArray<SubscriptionProblem> SubscriptionProblems
    {
        // A default array cannot be enumerated.
        get => _subscriptionProblems.IsDefault ? [] : _subscriptionProblems;
        init => _subscriptionProblems = value;
    }

    /// <summary>The entities that have a failed timer, by type and id. At most 100.</summary>
    public ImmutableArray<TimerProblem> TimerProblems
    {
        get => _timerProblems.IsDefault ? [] : _timerProblems;
        init => _timerProblems = value;
    }

    /// <summary>The schedules whose last run was not done, by name, unless they are paused and idle. At most 100.</summary>
    public ImmutableArray<ScheduleProblem> ScheduleProblems
    {
        get => _scheduleProblems.IsDefault ? [] : _scheduleProblems;
        init => _scheduleProblems = value;
    }

    /// <summary>The sagas whose steps no silo has, by definition and version. At most 100 groups.</summary>
    public ImmutableArray<StrandedSagas> StrandedSagas
    {
        get => _strandedSagas.IsDefault ? [] : _strandedSagas;
        init => _strandedSagas = value;
    }

    /// <summary>
    /// The number of sagas that took a response for a refusal because of its wording, up to 10,000. They have the tag
    /// <c>actors:refusal-guessed</c>.
    /// </summary>
    [Id(14)]
    public long SagasWithGuessedRefusal { get; init; }

    /// <summary>The names of the first 100 subscriptions with events that sagas have refused, and that no operator has skipped.</summary>
    public ImmutableArray<string> SubscriptionsWithRefusedEvents
    {
        get => _subscriptionsWithRefusedEvents.IsDefault ? [] : _subscriptionsWithRefusedEvents;
        init => _subscriptionsWithRefusedEvents = value;
    }

    /// <summary>The names of the first 100 subscriptions whose subscribers have continued a probable loop in the last 10 minutes.</summary>
    public ImmutableArray<string> SubscriptionsInLoops
    {
        get => _subscriptionsInLoops.IsDefault ? [] : _subscriptionsInLoops;
        init => _subscriptionsInLoops = value;
    }

    /// <summary>The number of jobs by status. Those that have ended were counted with the sagas that have.</summary>
    public ImmutableSortedDictionary<JobStatus, long> Jobs
    {
        get => _jobs ?? ImmutableSortedDictionary<JobStatus, long>.Empty;
        init => _jobs = value;
    }

    /// <summary>The names of the jobs that are registered or stored, in order.</summary>
    public ImmutableArray<string> JobNames
    {
        get => _jobNames.IsDefault ? [] : _jobNames;
        init => _jobNames = value;
    }

    /// <inheritdoc cref="ClusterDescription.LostSilos"/>
    public ImmutableArray<LostSilo> LostSilos
    {
        get => _lostSilos.IsDefault ? [] : _lostSilos;
        init => _lostSilos = value;
    }
}

/// <summary>The number of locks.</summary>
/// <param name="Held">
/// Those with a holder. If there are more than 1,000 locks, those that nobody has used since the last restart of their silo are not counted.
/// </param>
/// <param name="Contended">Those that requests wait for.</param>
/// <param name="Waiting">The waiting requests.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.LockCounts")]
public sealed record LockCounts([property: Id(0)] long Held, [property: Id(1)] long Contended, [property: Id(2)] long Waiting);

/// <summary>The number of roles.</summary>
/// <param name="Led">Those with a leader.</param>
/// <param name="Vacant">Those without one.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.RoleCounts")]
public sealed record RoleCounts([property: Id(0)] long Led, [property: Id(1)] long Vacant);

/// <summary>Sagas of one definition that have the same status, step and error.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.SagaProblem")]
public sealed record SagaProblem
{
    /// <summary>The definition's name.</summary>
    [Id(0)]
    public required string Definition { get; init; }

    /// <summary>The status. A running saga retries its step.</summary>
    [Id(1)]
    public required SagaStatus Status { get; init; }

    /// <summary>The current step.</summary>
    [Id(2)]
    public required string? Step { get; init; }

    /// <summary>Whether the sagas do their steps or undo them.</summary>
    [Id(3)]
    public required SagaDirection Direction { get; init; }

    /// <summary>The error of the saga that changed first.</summary>
    [Id(4)]
    public required SagaError Error { get; init; }

    /// <summary>The number of these sagas. At most 10,000 sagas of each definition and status are examined.</summary>
    [Id(5)]
    public required int Count { get; init; }

    /// <summary>Whether the definition has more sagas with this status than were examined.</summary>
    [Id(6)]
    public required bool HasMore { get; init; }

    /// <summary>The id of the saga that changed first.</summary>
    [Id(7)]
    public required string Id { get; init; }

    /// <summary>When that saga changed.</summary>
    [Id(8)]
    public required DateTimeOffset Since { get; init; }

    /// <summary>Whether they are jobs. The status stuck then means that they have failed.</summary>
    [Id(70)]
    public bool IsJob { get; init; }
}

/// <summary>A role without a leader.</summary>
/// <param name="Role">The role's name.</param>
/// <param name="Since">Since when; null if no earlier leader is known.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.VacantRole")]
public sealed record VacantRole([property: Id(0)] string Role, [property: Id(1)] DateTimeOffset? Since);

/// <summary>A partition group without members.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Since">Since when.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.VacantGroup")]
public sealed record VacantGroup([property: Id(0)] string Group, [property: Id(1)] int Partitions, [property: Id(2)] DateTimeOffset Since);
