namespace Actors.Jobs;

/// <summary>How one job is enqueued.</summary>
public sealed record JobOptions
{
    /// <summary>
    /// The id, to find or cancel the job by. A second job with the same id and input is not run while the first is kept, by default until
    /// 30 days after its end. To run it again, use <see cref="Key"/> instead. Default: null, a new id.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>
    /// An id that can be enqueued again and again. While its job waits, that adds no second one. Once the job has begun, one more run
    /// follows it. The runs of a key never overlap. Default: null, no key.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>
    /// Whether this input, time and tags replace those of the job that waits under the <see cref="Key"/>. Default: false, it is kept.
    /// </summary>
    public bool Replace { get; init; }

    /// <summary>How long after it is enqueued the job runs. 0 to 365 days. Default: null, at once.</summary>
    public TimeSpan? Delay { get; init; }

    /// <summary>
    /// When the job runs, instead of <see cref="Delay"/>. At most a year ahead. A time that has passed means now. Default: null, at once.
    /// </summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>Tags to find and purge the job by, at most 16 with 1 to 100 characters each. Default: none.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];
}
