namespace Actors.Jobs;

/// <summary>Tells an outbox for how long a job recognizes a repeat of its message.</summary>
[Alias("Actors.Jobs.IJobRetentionGrain")]
internal interface IJobRetentionGrain : IGrainWithStringKey
{
    /// <summary>Returns the shortest retention that a silo declares for a class, or the shortest possible one if no silo tells.</summary>
    [Alias("Find")]
    Task<TimeSpan> FindAsync(string name, CancellationToken cancellationToken);
}
