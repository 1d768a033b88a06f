using Actors;
using Actors.EntityFrameworkCore;
using Actors.Jobs;

namespace Microsoft.EntityFrameworkCore;

/// <summary>
/// Adds jobs to a context, as <c>Add</c> adds rows. <c>SaveChanges</c> commits both together, and a rollback enqueues nothing. Needs
/// <c>AddActorsOutbox</c> on the services, and <c>AddActors</c> on the model.
/// </summary>
public static class ActorsJobDbContextExtensions
{
    /// <summary>Enqueues a job when the context is saved. It runs in the <see cref="ActorsContext"/> of this call.</summary>
    /// <remarks>
    /// The input is copied now. If it needs an id that the database generates, call this inside
    /// <see cref="ActorsSaveDbContextExtensions.SaveWithMessagesAsync(DbContext, Action, CancellationToken)"/>.
    /// </remarks>
    /// <param name="context">The context.</param>
    /// <param name="input">The input. Its type selects the job's class.</param>
    /// <param name="options">The id or the key, the time and the tags. A delay counts from this call.</param>
    /// <param name="dropIfEnqueued">Whether the message is dropped if a job has this id and input. Otherwise it is shown as failed.</param>
    /// <returns>The job's id.</returns>
    /// <exception cref="ActorsException">The job is invalid or too large, or this process is a single node without its class.</exception>
    /// <exception cref="InvalidOperationException">The input is a row whose key is not generated yet.</exception>
    /// <example>
    /// <code>
    /// db.Enqueue(new Letter(user.Email, "Welcome"));
    /// await db.SaveChangesAsync();
    /// </code>
    /// </example>
    public static string Enqueue(this DbContext context, object input, JobOptions? options = null, bool dropIfEnqueued = false)
    {
        var writer = OutboxWriter.Of(context);
        var (job, refusal) = JobRequest.Read(input, options, writer.Now);
        Messages.Require(refusal);
        LostValues.Refuse(input);
        RequireKey(context, input);
        var message = Messages.Job(job, hasGeneratedId: options?.Id is null, dropIfEnqueued);
        if (writer.IsForUnitTest) UnitTestJobs.KeepOptions(message, options);
        writer.CheckAndAdd(context, message);

        // In the retry of an execution strategy, the message has taken the id of the job that it repeats.
        return message.Key;
    }

    /// <summary>Cancels a job when the context is saved. If the job has ended by then, or does not exist, nothing happens.</summary>
    /// <remarks>
    /// A job that is not saved yet is removed from the context. Otherwise the cancellation arrives after its job, so a job without a delay
    /// usually runs first. To replace a job, enqueue it with <see cref="JobOptions.Key"/> and <see cref="JobOptions.Replace"/>.
    /// </remarks>
    /// <typeparam name="TInput">The type of the job's input.</typeparam>
    /// <param name="context">The context.</param>
    /// <param name="id">The job's id or key.</param>
    /// <param name="reason">The reason, which is kept with the job. At most 500 characters.</param>
    /// <exception cref="ActorsException">The id or the reason is invalid, or this process is a single node without the class.</exception>
    /// <example>
    /// <code>
    /// db.CancelJob&lt;Reminder&gt;(order.Id);
    /// await db.SaveChangesAsync();
    /// </code>
    /// </example>
    public static void CancelJob<TInput>(this DbContext context, string id, string? reason = null)
    {
        Messages.Require(JobRequest.ValidateInputType(typeof(TInput)));
        OutboxWriter.Of(context).CheckAndAdd(context, Messages.CancelJob(typeof(TInput), id, reason));
    }

    /// <summary>
    /// Returns the jobs that a unit test has saved in the context's database, in the order of their <c>Enqueue</c>. Nothing runs them, so
    /// each call is listed, even if its id repeats that of another.
    /// </summary>
    /// <typeparam name="TInput">The type of the jobs' input.</typeparam>
    /// <param name="context">A context that belongs to no host, on SQLite in memory or on EF Core's in-memory provider.</param>
    /// <exception cref="InvalidOperationException">The context has an outbox, which delivers its jobs.</exception>
    /// <example>
    /// <code>
    /// var job = Assert.Single(db.GetEnqueuedJobs&lt;Letter&gt;());
    /// </code>
    /// </example>
    public static IReadOnlyList<EnqueuedJob<TInput>> GetEnqueuedJobs<TInput>(this DbContext context)
        where TInput : class
    {
        Messages.Require(JobRequest.ValidateInputType(typeof(TInput)));
        if (OutboxWriter.Of(context).IsForUnitTest) return UnitTestJobs.Read<TInput>(context);
        throw new InvalidOperationException(
            $"This {context.GetType().Name} has an outbox, which delivers its jobs. Call SettleAsync, and then actors.Jobs.ListAsync.");
    }

    /// <summary>The input is copied now, so the job would not get a key that the save generates.</summary>
    private static void RequireKey(DbContext context, object input)
    {
        if (context.Model.FindEntityType(input.GetType())?.FindPrimaryKey() is null) return;
        if (context.Entry(input) is not { State: EntityState.Added, IsKeySet: false }) return;
        throw new InvalidOperationException(
            $"This {input.GetType().Name} has no key yet, so its job would not get one. "
            + "Call db.SaveWithMessagesAsync(() => db.Enqueue(row)).");
    }
}
