using System.Collections.Immutable;

namespace Actors.Schedules;

/// <summary>A schedule with its next and last runs.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleDescription")]
public sealed record ScheduleDescription
{
    /// <summary>The schedule's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>What runs, and when.</summary>
    [Id(1)]
    public required Schedule Schedule { get; init; }

    /// <summary>Whether an operator has paused it.</summary>
    [Id(2)]
    public required bool IsPaused { get; init; }

    /// <summary>Why it was paused.</summary>
    [Id(3)]
    public string? Reason { get; init; }

    /// <summary>The next five occurrences; none while it is paused, or after its end.</summary>
    [Id(4)]
    public required ImmutableArray<DateTimeOffset> Next { get; init; }

    /// <summary>The last 20 runs, the newest first.</summary>
    [Id(5)]
    public required ImmutableArray<ScheduleRun> Runs { get; init; }

    /// <summary>Rises when the schedule is replaced, paused or resumed, but not with its runs.</summary>
    [Id(6)]
    public required long Version { get; init; }

    /// <summary>The times in plain words, such as "At 02:00 every day (Europe/Berlin)".</summary>
    [Id(7)]
    public string? Meaning { get; init; }

    /// <summary>Why it may not run when it was meant to, and what to do; null if there is no such sign.</summary>
    [Id(8)]
    public string? Warning { get; init; }

    /// <summary>The context that its runs get; null if it is empty.</summary>
    [Id(9)]
    public ActorsContext? Context { get; init; }

    /// <summary>
    /// Whether <c>AddSchedule</c> has stored it, and no running silo registers it. It does not run then. Delete it, or put it to keep it.
    /// </summary>
    [Id(10)]
    public bool IsOrphaned { get; init; }

    /// <summary>Null in the reply to a change, which must not fail because a saga cannot be read.</summary>
    [Id(11)]
    internal ScheduleHealth? Health { get; init; }
}

/// <summary>What became of an occurrence, or of a request to run now.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleRun")]
public sealed record ScheduleRun
{
    /// <summary>The run's id, such as "report-20260131T010000Z". It is also the id of its saga.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>When it was due, or was requested.</summary>
    [Id(1)]
    public required DateTimeOffset DueAt { get; init; }

    /// <summary>How far it is.</summary>
    [Id(2)]
    public required ScheduleRunStatus Status { get; init; }

    /// <summary>The definition of its saga; null for a command.</summary>
    [Id(3)]
    public string? Saga { get; init; }

    /// <summary>
    /// The number of earlier occurrences that this run stands for, because they could not run in time. Counted up to 10,000.
    /// </summary>
    [Id(4)]
    public int Missed { get; init; }

    /// <summary>Why it has failed, was skipped, or is retried: an error code in kebab case, or the handler's own code.</summary>
    [Id(5)]
    public string? Code { get; init; }

    /// <summary>The message of <see cref="Code"/>.</summary>
    [Id(6)]
    public string? Detail { get; init; }
}

/// <summary>How far a run of a schedule is.</summary>
public enum ScheduleRunStatus
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>The saga is being started, or the command sent. With a <see cref="ScheduleRun.Code"/>, that is being retried.</summary>
    Pending = 1,

    /// <summary>The saga was started, or the command executed. The saga's own status says how it has ended.</summary>
    Done = 2,

    /// <summary>Nothing was started, because the saga of an earlier run had not ended.</summary>
    Skipped = 3,

    /// <summary>The saga or the command was refused, or the attempts were given up.</summary>
    Failed = 4,

    /// <summary>The schedule catches up, and this run begins when the job or the saga of the last one has ended.</summary>
    Waiting = 5,
}
