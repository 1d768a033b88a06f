namespace Actors.Jobs;

/// <summary>How one job is enqueued.</summary>
public sealed record JobOptions
{
    /// <summary>
    /// The id, to find or cancel the job by. A second job with the same id and input is not run while the first is kept, which is 30 days
    /// after its end. Default: null, a new id.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>How long after it is enqueued the job runs. 0 to 365 days. Default: null, at once.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>When the job runs, instead of <see cref="Delay"/>. From 5 minutes ago to a year ahead. Default: null, at once.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Tags to find and purge the job by, at most 16 with 1 to 100 characters each. Default: none.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];
}
