using System.Collections.Immutable;

namespace Actors.Overview;

/// <summary>Judges the health of the cluster, for the console, <c>actors doctor</c> and the metric <c>actors.problems</c>.</summary>
[Alias("Actors.Overview.IFindingGrain")]
internal interface IFindingGrain : IGrainWithStringKey
{
    /// <summary>Asks the databases on every call. What cannot be checked is a finding, and does not fail the call.</summary>
    [Alias("Check"), ResponseTimeout("00:00:20")]
    Task<FindingReport> CheckAsync(CancellationToken cancellationToken);
}

/// <summary>The parts of the cluster that are checked, and can fail to be, by themselves.</summary>
internal enum ClusterPart
{
    Unknown = 0,
    Store = 1,

    /// <summary>The silos, sagas, jobs, roles, groups, subscriptions and timers.</summary>
    Work = 2,
    Schedules = 3,
    Outboxes = 4,
}

/// <summary>How urgent a finding is.</summary>
internal enum FindingSeverity
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>An operator must act.</summary>
    Problem = 1,

    /// <summary>An operator should know. It may be intended.</summary>
    Warning = 2,

    /// <summary>It continues by itself.</summary>
    Recovering = 3,
}

/// <summary>What a finding is about.</summary>
internal enum SubjectKind
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>The store, or one of its databases.</summary>
    Store = 1,

    /// <summary>The silos, or one of them.</summary>
    Silo = 2,

    /// <summary>Sagas.</summary>
    Saga = 3,

    /// <summary>Jobs.</summary>
    Job = 4,

    /// <summary>A role.</summary>
    Role = 5,

    /// <summary>A partition group.</summary>
    Group = 6,

    /// <summary>A subscription.</summary>
    Subscription = 7,

    /// <summary>An entity.</summary>
    Entity = 8,

    /// <summary>A schedule.</summary>
    Schedule = 9,

    /// <summary>An application's outbox.</summary>
    Outbox = 10,
}

/// <summary>All findings, the worst first, and the parts about which nothing is known.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.FindingReport")]
internal sealed record FindingReport(
    [property: Id(0)] DateTimeOffset CheckedAt,
    [property: Id(1)] ImmutableArray<Finding> Items,
    [property: Id(2)] ImmutableArray<ClusterPart> Unchecked);

/// <summary>Something that an operator should know.</summary>
/// <param name="Code">Which rule has found it.</param>
/// <param name="Subject">What it is about.</param>
/// <param name="Cause">One sentence, without its period.</param>
/// <param name="Advice">What to do. If it has a command, that is at its end, so that it can be pasted.</param>
[GenerateSerializer, Immutable, Alias("Actors.Overview.Finding")]
internal sealed record Finding(
    [property: Id(0)] FindingCode Code,
    [property: Id(1)] FindingSubject Subject,
    [property: Id(2)] string Cause,
    [property: Id(3)] string Advice)
{
    /// <summary>The underlying error or reason, as far as everybody who sees the cluster may know it.</summary>
    [Id(4)]
    public string? Detail { get; init; }

    /// <summary>Replaces <see cref="Detail"/> for callers who have the right to the subject. It can quote users' data.</summary>
    [Id(5)]
    public string? PrivateDetail { get; init; }

    [Id(6)]
    public long Count { get; init; } = 1;

    /// <summary>Whether there can be more than <see cref="Count"/>.</summary>
    [Id(7)]
    public bool HasMore { get; init; }

    [Id(8)]
    public DateTimeOffset? Since { get; init; }

    internal FindingSeverity Severity => FindingCodes.SeverityOf(Code);
}

/// <summary>What a finding is about. <paramref name="Id"/> is that of one of the affected sagas, jobs or entities.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.FindingSubject")]
internal sealed record FindingSubject(
    [property: Id(0)] SubjectKind Kind, [property: Id(1)] string? Name = null, [property: Id(2)] string? Id = null)
{
    /// <summary>Lists the affected sagas or jobs.</summary>
    [Id(3)]
    public FindingFilter? Filter { get; init; }
}

/// <summary>The conditions of a list of sagas or jobs, besides the subject's name.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.FindingFilter")]
internal sealed record FindingFilter(
    [property: Id(0)] string? Status = null,
    [property: Id(1)] string? Step = null,
    [property: Id(2)] string? Code = null,
    [property: Id(3)] string? Tag = null);
