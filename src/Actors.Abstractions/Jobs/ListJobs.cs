namespace Actors.Jobs;

/// <summary>Which jobs to list or count. A job must meet all conditions.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Jobs.ListJobs")]
public sealed record ListJobs
{
    /// <summary>The name of the jobs, such as "letter". Default: null, any name.</summary>
    [Id(0)]
    public string? Name { get; init; }

    /// <summary>The status. Default: null, any status.</summary>
    [Id(1)]
    public JobStatus? Status { get; init; }

    /// <summary>A tag that the job was enqueued with. Default: null, no condition.</summary>
    [Id(2)]
    public string? Tag { get; init; }

    /// <summary>The beginning of the id. Default: "", any id.</summary>
    [Id(3)]
    public string Prefix { get; init; } = "";

    /// <summary>The code of the job's error. Default: null, no condition.</summary>
    [Id(4)]
    public string? Code { get; init; }

    /// <summary>Whether the job that was enqueued last comes first. Default: false, by name and id.</summary>
    [Id(5)]
    public bool IsNewestFirst { get; init; }

    /// <summary>The page size, 1 to 1,000. Default: 100.</summary>
    [Id(6)]
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page; null for the first page.</summary>
    [Id(7)]
    public string? Cursor { get; init; }

    /// <summary>Only jobs in the queue whose time has come, or only those whose time has not; null for no condition.</summary>
    [Id(8)]
    internal bool? IsDue { get; init; }

    /// <summary>The time by which <see cref="IsDue"/> is decided. Null: <see cref="AsOf"/>, or else now.</summary>
    [Id(9)]
    internal DateTimeOffset? DueBy { get; init; }

    /// <summary>Only jobs that are known to have met the conditions at this time too; null for no condition.</summary>
    [Id(10)]
    internal DateTimeOffset? AsOf { get; init; }

    internal Refusal? Validate()
    {
        if (Name is not null && Names.ValidateType("job name", Name) is { } wrong) return wrong;
        if (Status is not (<= JobStatus.Unknown or > JobStatus.Cancelled)) return null;
        return new Refusal(ActorsErrorCode.InvalidRequest, $"No job has the status {Status}. Use another one, or leave it out.");
    }
}
