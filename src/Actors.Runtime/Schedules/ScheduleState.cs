using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Records;
using Actors.Upgrades;

namespace Actors.Schedules;

/// <summary>The record of a schedule.</summary>
internal sealed record ScheduleState
{
    /// <summary>The status of schedules whose last run has failed, was skipped, or is being retried.</summary>
    internal const string Failing = "failing";

    private const int NextShown = 5;

    internal static RecordType<ScheduleState> Type { get; } = new()
    {
        Facets = Facets,
        OwnerOf = state => state.Context.Tenant,
        IsWhole = state => state.Schedule is not null,
        LatestFormat = 5,
        Upgrade = (state, _, _) => LegacySchedules.Upgrade(state),
        FindBreach = ScheduleInvariants.FindBreach,
    };

    /// <summary>Keeps releases 0.3.0 and 0.5.0 from reading what they would get wrong. It must be the first member of the row.</summary>
    [JsonPropertyOrder(-1)]
    public int? Format
    {
        get
        {
            if (ScheduleRules.IsNewerThanFifthRelease(Schedule, Context)) return 5;
            return Timetable.IsNewerThanThirdRelease(Schedule) ? 3 : null;
        }
    }

    public required Schedule Schedule { get; init; }

    /// <summary>When the times were set. An interval without a start counts from here.</summary>
    public required DateTimeOffset Start { get; init; }

    /// <summary>The record's version at the last change that was not a run.</summary>
    public required long Revision { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>Why it was paused.</summary>
    public string? Reason { get; init; }

    /// <summary>The first occurrence that has not run; null while it is paused, or after its end.</summary>
    public DateTimeOffset? NextAt { get; init; }

    /// <summary>The local time that <see cref="NextAt"/> stands for, so that other rules of the zone do not repeat it.</summary>
    public DateTime? NextLocal { get; init; }

    /// <summary>Occurrences that were due when the times were changed or paused. The next occurrence counts them as missed.</summary>
    public int Missed { get; init; }

    /// <summary>The last runs, the newest first.</summary>
    public ImmutableList<ScheduleRun> Runs { get; init; } = [];

    /// <summary>What the newest run still has to do; null if it has ended.</summary>
    public PendingRun? Pending { get; init; }

    /// <summary>The saga of the last run that has started one, or may have. It outlasts the runs that were skipped because of it.</summary>
    public ScheduledSaga? LastSaga { get; init; }

    /// <summary>How often the waiting run has found that the last saga has not ended; null if no run waits.</summary>
    public int? Waits { get; init; }

    /// <summary>The context of its runs. It has no trace, because one trace would then grow for as long as the schedule exists.</summary>
    public Metadata? Metadata { get; init; }

    /// <summary>When a registration first stored it; null if another caller has put it last.</summary>
    public DateTimeOffset? RegisteredAt { get; init; }

    internal ActorsContext Context => Metadata?.Context ?? ActorsContext.Empty;

    /// <summary>When there is something to do. An occurrence waits for the pending run.</summary>
    internal DateTimeOffset? DueAt => Pending?.AttemptAt ?? NextAt;

    /// <summary>The saga whose end lets the waiting run begin; null if no run waits.</summary>
    internal ScheduledSaga? AwaitedSaga => Runs is [{ Status: ScheduleRunStatus.Waiting }, ..] ? LastSaga : null;

    internal bool HasRunNotDone => Status == Failing;

    private string Status => this switch
    {
        { IsPaused: true, Pending: null } => "paused",
        { Runs: [{ Code: not null }, ..] } => Failing,
        _ => "active",
    };

    internal static Facets Facets(ScheduleState state) => new(state.Status, [.. state.Schedule.Tags.Union(state.Context.Tags)]);

    /// <summary>Makes an occurrence the next one.</summary>
    internal ScheduleState MoveTo(DateTimeOffset? next, Timetable timetable)
        => this with { NextAt = next, NextLocal = timetable.LocalOf(next) };

    /// <summary>Returns a target as a description has it.</summary>
    internal static ScheduleTarget Show(ScheduleTarget target)
        => target.Body is { } body ? target with { Body = RequestJson.WithoutEmptyList(body) } : target;

    internal ScheduleDescription Describe(string name)
    {
        var timetable = Timetable.Read(Schedule, Start, out var refusal);
        return new ScheduleDescription
        {
            Name = name,
            Schedule = Schedule with { Target = Show(Schedule.Target) },
            IsPaused = IsPaused,
            Reason = Reason,
            Next = [.. Occurrences(timetable).Take(NextShown)],
            Runs = [.. Runs],
            Version = Revision,
            Context = Metadata?.Context,
            Meaning = timetable?.Meaning,
            Warning = timetable is null ? refusal!.Detail : FindWarning(timetable),
        };
    }

    private string? FindWarning(Timetable timetable) => timetable.After(Start) is null
        ? "It had no occurrence left when its times were set. Correct them, or delete it."
        : timetable.Ambiguity;

    private IEnumerable<DateTimeOffset> Occurrences(Timetable? timetable)
    {
        for (var next = NextAt; next is { } at; next = timetable?.After(at, NextLocal)) yield return at;
    }
}

/// <summary>A run that was decided, and whose saga or command may not have arrived yet.</summary>
/// <param name="Since">When it was decided.</param>
/// <param name="AttemptAt">When it is tried next.</param>
/// <param name="Attempts">How many attempts have failed.</param>
internal sealed record PendingRun(DateTimeOffset Since, DateTimeOffset AttemptAt, int Attempts);

/// <summary>A saga that a schedule has started.</summary>
internal sealed record ScheduledSaga(string Definition, string Id);
