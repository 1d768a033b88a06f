using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Which jobs to list or count. A job must meet all conditions.</summary>
public sealed record ListJobs
{
    /// <summary>The name of the jobs, such as "letter". Default: null, any name.</summary>
    public string? Name { get; init; }

    /// <summary>The status. Default: null, any status.</summary>
    public JobStatus? Status { get; init; }

    /// <summary>A tag that the job was enqueued with. Default: null, no condition.</summary>
    public string? Tag { get; init; }

    /// <summary>The beginning of the id. Default: "", any id.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>The code of the job's error. Default: null, no condition.</summary>
    public string? Code { get; init; }

    /// <summary>Whether the job that was enqueued last comes first. Default: false, by name and id.</summary>
    public bool IsNewestFirst { get; init; }

    /// <summary>The page size, 1 to 1,000. Default: 100.</summary>
    public int Limit { get; init; } = 100;

    /// <summary>The <see cref="Page{T}.NextCursor"/> of the previous page; null for the first page.</summary>
    public string? Cursor { get; init; }

    /// <inheritdoc cref="ListSagas.IsDue"/>
    internal bool? IsDue { get; init; }

    /// <inheritdoc cref="ListSagas.DueBy"/>
    internal DateTimeOffset? DueBy { get; init; }

    /// <inheritdoc cref="ListSagas.AsOf"/>
    internal DateTimeOffset? AsOf { get; init; }

    internal Refusal? Validate()
    {
        if (Name is not null && Names.ValidateType("job name", Name) is { } wrong) return wrong;
        if (Status is not (<= JobStatus.Unknown or > JobStatus.Cancelled)) return null;
        return new Refusal(ActorsErrorCode.InvalidRequest, $"No job has the status {Status}. Use another one, or leave it out.");
    }

    internal ListSagas ToSagas() => new()
    {
        IsJob = true,
        JobStatus = Status,
        Definition = Name,
        Statuses = Status switch
        {
            JobStatus.Scheduled => [SagaStatus.Running, SagaStatus.Waiting, SagaStatus.Paused],
            JobStatus.Running or JobStatus.Retrying => [SagaStatus.Running],
            JobStatus.Succeeded => [SagaStatus.Completed],
            JobStatus.Failed => [SagaStatus.Stuck],
            JobStatus.Cancelled => [SagaStatus.Compensated, SagaStatus.Terminated],
            null when IsDue is not null => [SagaStatus.Running, SagaStatus.Waiting, SagaStatus.Paused],
            _ => [],
        },
        Tag = Tag,
        Prefix = Prefix ?? "",
        Code = Code,
        IsDue = IsDue,
        DueBy = DueBy,
        AsOf = AsOf,
        Order = IsNewestFirst ? SagaOrder.StartedLast : null,
        IsSummary = true,
        Limit = Limit,
        Cursor = Cursor,
    };
}
