using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Schedules;

/// <summary>
/// What runs, and when. Set either <see cref="Cron"/> or <see cref="Interval"/>:
/// <code>
/// new Schedule(ScheduleTarget.Start&lt;Report&gt;()) { Cron = "0 2 * * *", TimeZone = "Europe/Berlin" }
/// </code>
/// </summary>
/// <param name="Target">What each occurrence does.</param>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.Schedule")]
public sealed record Schedule([property: Id(0)] ScheduleTarget Target)
{
    // Null if there are none. An array would make equal schedules differ.
    [Id(8)]
    private readonly ScheduleTags? _tags;

    /// <summary>
    /// A cron expression: minute, hour, day of the month, month and day of the week, optionally after the second. Or a macro such as
    /// "@daily". Expressions of other schedulers are stored in this spelling; see <see cref="Dialect"/>. Default: null.
    /// </summary>
    /// <remarks>
    /// When clocks go back, an expression with <c>*</c>, a range or a step in its second, minute or hour runs in both of the repeated
    /// hours. A fixed time runs only in the first.
    /// </remarks>
    [Id(1)]
    public string? Cron { get; init; }

    /// <summary>The IANA or Windows time zone of <see cref="Cron"/>, such as "Europe/Berlin". Default: null, UTC.</summary>
    [Id(2)]
    public string? TimeZone { get; init; }

    /// <summary>
    /// The time between occurrences, counted from <see cref="StartsAt"/>, or from when it was set. Whole seconds, from 1 s to 3,650 days.
    /// Default: null.
    /// </summary>
    [Id(3)]
    public TimeSpan? Interval { get; init; }

    /// <summary>Whether a saga is started although that of the last run has not ended. Default: false, the occurrence is skipped.</summary>
    [Id(4)]
    public bool AllowsOverlap { get; init; }

    /// <summary>
    /// The scheduler that <see cref="Cron"/> was written for. Default: null, a form that only one has is read as that one reads it. Others
    /// are read as <see cref="CronDialect.Actors"/>, and are refused if another scheduler would run them at other times.
    /// </summary>
    [Id(5)]
    public CronDialect? Dialect { get; init; }

    /// <summary>No occurrence is earlier. An interval has its first one here. Cut to whole seconds. Default: null.</summary>
    /// <remarks>
    /// Occurrences from before the schedule was set do not run. For a single run, give an interval the same start and end.
    /// </remarks>
    [Id(6)]
    public DateTimeOffset? StartsAt { get; init; }

    /// <summary>No occurrence is later. Cut to whole seconds. Default: null, it does not end.</summary>
    [Id(7)]
    public DateTimeOffset? EndsAt { get; init; }

    /// <summary>
    /// Tags to find and purge the schedule by, at most 15 with 1 to 100 characters each. Its jobs and sagas get them too. Default: none.
    /// </summary>
    /// <remarks>Those jobs and sagas also get the tag <c>schedule:{name}</c>.</remarks>
    public ImmutableArray<string> Tags
    {
        get => _tags?.Values ?? [];
        init => _tags = value.IsDefaultOrEmpty ? null : new ScheduleTags(value);
    }

    /// <summary>
    /// Whether the last 100 occurrences that could not run in time are made up, oldest first. An occurrence then waits for the last run
    /// instead of being skipped. Default: false, only the latest runs.
    /// </summary>
    /// <remarks>
    /// If more than 10,000 occurrences were missed, only the latest runs. If you pause the schedule or change its times, the occurrences
    /// that are still due count as missed.
    /// </remarks>
    [Id(9)]
    public bool CatchUp { get; init; }

    /// <summary>Whether a silo puts it for <c>AddSchedule</c>. Only a request has this, and never a stored schedule.</summary>
    [Id(10), JsonIgnore]
    internal bool IsRegistered { get; init; }

    /// <summary>Whether the stored values stay that the caller's context lacks, as over HTTP. Only a request has this.</summary>
    [Id(11), JsonIgnore]
    internal bool KeepsContext { get; init; }
}

/// <summary>The tags of a schedule, compared by their values.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleTags")]
internal sealed record ScheduleTags([property: Id(0)] ImmutableArray<string> Values)
{
    public bool Equals(ScheduleTags? other) => other is not null && Values.SequenceEqual(other.Values);

    public override int GetHashCode() => Values.Aggregate(0, HashCode.Combine);
}

/// <summary>How a cron expression is read where schedulers disagree.</summary>
public enum CronDialect
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>As in Hangfire: Sunday is 0 or 7, and a day must match both the day of the month and the weekday.</summary>
    Actors = 1,

    /// <summary>A day may match either the day of the month or the weekday, unless one of them begins with '*'.</summary>
    Crontab = 2,

    /// <summary>A day may match either the day of the month or the weekday, also beside a step such as '*/2'.</summary>
    Kubernetes = 3,

    /// <summary>Sunday is 1, and Saturday is 7.</summary>
    Quartz = 4,

    /// <summary>As <see cref="Actors"/>, but a step over all weekdays begins on Monday.</summary>
    Spring = 5,

    /// <summary>EventBridge: Sunday is 1, and six fields end with the year instead of beginning with the second.</summary>
    Aws = 6,
}

/// <summary>What a schedule does: it enqueues a job, starts a saga, or sends a command to an entity.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleTarget")]
public sealed record ScheduleTarget
{
    /// <summary>The definition of the saga to start, or the name of the job; null for a command.</summary>
    [Id(0)]
    public string? Saga { get; init; }

    /// <summary>The type of the entity that gets the command.</summary>
    [Id(1)]
    public string? EntityType { get; init; }

    /// <summary>The id of the entity that gets the command.</summary>
    [Id(2)]
    public string? EntityId { get; init; }

    /// <summary>The command's name in kebab case; null for a saga.</summary>
    [Id(3)]
    public string? Command { get; init; }

    /// <summary>
    /// The saga's input or the command, as JSON text. Null: a saga gets the <see cref="Occurrence"/>, and a command is empty.
    /// </summary>
    [Id(4)]
    public string? Body { get; init; }

    /// <summary>Whether <see cref="Saga"/> names a job.</summary>
    [Id(5)]
    public bool IsJob { get; init; }

    /// <summary>The type of a job's input, which a put checks. It is not stored.</summary>
    [Id(6), JsonIgnore]
    internal InputTypeName InputType { get; init; }

    /// <summary>Enqueues a job for each occurrence. The job finds the occurrence's time in its context's <c>DueAt</c>.</summary>
    /// <param name="input">The input of every job. Its type selects the job's class.</param>
    public static ScheduleTarget Enqueue(object input)
    {
        ArgumentNullException.ThrowIfNull(input);
        return new ScheduleTarget
        {
            Saga = JobAttribute.NameOf(input.GetType()),
            Body = RequestJson.Write(input),
            IsJob = true,
            InputType = new InputTypeName(JobRequest.NameOfType(input.GetType())),
        };
    }

    /// <summary>Starts a saga for each occurrence.</summary>
    /// <param name="input">The input of every saga. Default: null, the <see cref="Occurrence"/>.</param>
    public static ScheduleTarget Start<TDefinition>(object? input = null)
        where TDefinition : SagaDefinition
        => new() { Saga = SagaDefinition.NameOf(typeof(TDefinition)), Body = input is null ? null : RequestJson.Write(input) };

    /// <summary>Sends a command for each occurrence.</summary>
    /// <param name="id">The entity's id.</param>
    /// <param name="command">The command.</param>
    public static ScheduleTarget Send<TEntity>(string id, ICommand<TEntity> command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return new ScheduleTarget
        {
            EntityType = TargetAttribute.KindOf(typeof(TEntity))[EntityAttribute.KindPrefix.Length..],
            EntityId = id,
            Command = WireNames.Of(command.GetType()),
            Body = RequestJson.Write(command),
        };
    }
}

/// <summary>The input of a scheduled saga, unless its schedule has another one.</summary>
/// <param name="Schedule">The schedule's name.</param>
/// <param name="DueAt">When the saga was to start, in UTC. After downtime, that can be long ago.</param>
public sealed record Occurrence(string Schedule, DateTimeOffset DueAt);

/// <summary>The name of a type, or null. All are equal, so that a target equals the one that was stored from it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.InputTypeName")]
internal readonly record struct InputTypeName([property: Id(0)] string? Value)
{
    public bool Equals(InputTypeName other) => true;

    public override int GetHashCode() => 0;
}
