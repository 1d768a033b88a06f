namespace Actors.Jobs;

/// <summary>
/// Enqueues and cancels jobs. It is registered together with <c>ActorsClient</c>. Depend on it in a service whose unit tests replace it.
/// </summary>
/// <example>
/// <code>
/// public sealed class Passwords(IJobs jobs)
/// {
///     public Task ResetAsync(string email) => jobs.EnqueueAsync(new Letter(email, "Reset your password."));
/// }
/// </code>
/// </example>
public interface IJobs
{
    /// <summary>Enqueues the job of an input, as <c>actors.Jobs.EnqueueAsync</c> does. Returns when that is durable.</summary>
    /// <param name="input">The input. Its type selects the job's class.</param>
    /// <param name="options">How the job is enqueued.</param>
    /// <param name="cancellationToken">Stops waiting. The job may still be enqueued.</param>
    /// <remarks>Throws <c>ActorsException</c> if the job is invalid or unknown, its id belongs to another job, or the call fails.</remarks>
    Task<EnqueueResult> EnqueueAsync(object input, JobOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Cancels a job, as <c>JobHandle.CancelAsync</c> does.</summary>
    /// <typeparam name="TInput">The type of the job's input.</typeparam>
    /// <param name="id">The job's id.</param>
    /// <param name="reason">The reason, which is kept with the job. At most 500 characters.</param>
    /// <param name="cancellationToken">Stops waiting. The job may still be cancelled.</param>
    /// <remarks>Throws <c>ActorsException</c> if the job has succeeded or does not exist, or the call fails.</remarks>
    Task CancelAsync<TInput>(string id, string? reason = null, CancellationToken cancellationToken = default)
        where TInput : class;
}

/// <summary>What <see cref="IJobs.EnqueueAsync"/> has done. It is a struct, so that a mock needs no setup to return one.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="IsCreated">Whether the call has created the job. False if it has found an earlier one.</param>
public readonly record struct EnqueueResult(string Id, bool IsCreated);
