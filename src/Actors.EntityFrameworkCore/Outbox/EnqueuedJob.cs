using Actors.Jobs;

namespace Actors.EntityFrameworkCore;

/// <summary>A job that a unit test has saved. Get it from <c>db.GetEnqueuedJobs</c>.</summary>
/// <typeparam name="TInput">The type of the job's input.</typeparam>
public sealed class EnqueuedJob<TInput>
    where TInput : class
{
    internal EnqueuedJob(string id, TInput input, JobOptions options, ActorsContext context, bool isCancelled)
        => (Id, Input, Options, Context, IsCancelled) = (id, input, options, context, isCancelled);

    /// <summary>The id that <c>Enqueue</c> has returned.</summary>
    public string Id { get; }

    /// <summary>The input as the job would get it, which is a copy that was read from JSON.</summary>
    public TInput Input { get; }

    /// <summary>The options of the call, or the default ones if it had none.</summary>
    public JobOptions Options { get; }

    /// <summary>The context of the call, in which the job would run.</summary>
    public ActorsContext Context { get; }

    /// <summary>Whether a later <c>CancelJob</c> for it was saved.</summary>
    public bool IsCancelled { get; }
}
