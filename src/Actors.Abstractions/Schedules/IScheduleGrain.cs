using Actors.Records;

namespace Actors.Schedules;

/// <summary>A grain that owns one schedule. Its key is the schedule's name.</summary>
[Alias("Actors.Schedules.IScheduleGrain")]
internal interface IScheduleGrain : IRecordGrain
{
    /// <summary>Creates or replaces the schedule. A repeat changes nothing.</summary>
    [Alias("Put")]
    Task<ScheduleReply> PutAsync(Schedule schedule, long? ifVersion, CancellationToken cancellationToken);

    [Alias("Describe")]
    Task<ScheduleReply> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Carries out an action, at most once per request id.</summary>
    [Alias("Act")]
    Task<ScheduleReply> ActAsync(ActOnSchedule action, CancellationToken cancellationToken);

    /// <summary>Deletes the schedule. Returns whether there was one.</summary>
    [Alias("Delete")]
    Task<bool> DeleteAsync(CancellationToken cancellationToken);
}

/// <summary>Lists schedules for callers without access to the database.</summary>
[Alias("Actors.Schedules.IScheduleIndexGrain")]
internal interface IScheduleIndexGrain : IGrainWithStringKey
{
    /// <summary>Returns one page of schedules, ordered by name.</summary>
    [Alias("List")]
    Task<Page<ScheduleDescription>> ListAsync(ListSchedules request, CancellationToken cancellationToken);
}

/// <summary>The reply of a schedule.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleReply")]
internal abstract record ScheduleReply
{
    private ScheduleReply()
    {
    }

    [GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleReply.Done")]
    internal sealed record Done([property: Id(0)] ScheduleDescription Schedule, [property: Id(1)] bool Created = false) : ScheduleReply;

    [GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleReply.Refused")]
    internal sealed record Refused([property: Id(0)] Refusal Refusal) : ScheduleReply;
}

/// <summary>An operator's action on a schedule.</summary>
/// <param name="Verb">What to do.</param>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ActOnSchedule")]
public sealed record ActOnSchedule([property: Id(0)] ScheduleVerb Verb)
{
    /// <summary>Why, for the audit event. At most 500 characters. Default: null.</summary>
    [Id(1)]
    public string? Reason { get; init; }

    /// <summary>Identifies the request over all its attempts. Default: null, the client chooses one.</summary>
    [Id(2)]
    public string? RequestId { get; init; }
}

/// <summary>What operators can do with a schedule.</summary>
public enum ScheduleVerb
{
    /// <summary>Never used.</summary>
    Unknown = 0,

    /// <summary>Leaves out all occurrences until it is resumed.</summary>
    Pause = 1,

    /// <summary>Continues with the next occurrence.</summary>
    Resume = 2,

    /// <summary>Runs once now, also while it is paused. The next occurrence stays.</summary>
    Run = 3,
}

/// <summary>Selects the schedules to list.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ListSchedules")]
public sealed record ListSchedules
{
    /// <summary>A prefix of the name. Default: "", all schedules.</summary>
    [Id(0)]
    public string Prefix { get; init; } = "";

    /// <summary>The page size, 1 to 1,000. Default: 100.</summary>
    [Id(1)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page. Default: null, the first page.</summary>
    [Id(2)]
    public string? Cursor { get; init; }

    /// <summary>Only schedules with this tag. Default: null, any.</summary>
    [Id(3)]
    public string? Tag { get; init; }
}
