using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Subscriptions;

namespace Microsoft.EntityFrameworkCore;

/// <summary>
/// Lets code that runs at least once write through a context once. The changes are committed in one transaction with a receipt in the
/// table <c>actors_receipts</c>, which <c>AddActors</c> adds to the model. Works with PostgreSQL and SQLite, and in tests with
/// EF Core's in-memory provider, which cannot roll back what the work has saved by itself.
/// </summary>
public static class ActorsReceiptDbContextExtensions
{
    /// <summary>
    /// Executes the work of a step or of its undo and saves the context, or returns the result of the first time. If an undo finds
    /// no receipt of a step in doubt, the saga first repeats that step.
    /// </summary>
    /// <typeparam name="TResult">The step's result. It is stored as JSON, and encrypted if it has a secret.</typeparam>
    /// <param name="context">A context without a transaction and without unsaved changes.</param>
    /// <param name="invocation">The <c>Invocation</c> of the saga's context.</param>
    /// <param name="work">Makes the changes. To refuse, it throws <see cref="StepRefusedException"/>. Any exception rolls back.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="StepRefusedException">The work has refused, or the step was undone (<c>step-undone</c>).</exception>
    /// <exception cref="InvalidOperationException">It was already called for this database in this attempt.</exception>
    public static Task<TResult> ExecuteOnceAsync<TResult>(
        this DbContext context, StepInvocation invocation, Func<Task<TResult>> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(invocation);
        ArgumentNullException.ThrowIfNull(work);
        return StepReceipts.ExecuteAsync(context, invocation, work, cancellationToken);
    }

    /// <summary>
    /// Executes the work of a step or of its undo, saves the context, and then makes the result, which can so have the ids that the
    /// database generates. A repeat returns the result of the first time.
    /// </summary>
    /// <typeparam name="TRows">What the work returns, such as its new row. It is not stored.</typeparam>
    /// <typeparam name="TResult">The step's result. It is stored as JSON, and encrypted if it has a secret.</typeparam>
    /// <param name="context">A context without a transaction and without unsaved changes.</param>
    /// <param name="invocation">The <c>Invocation</c> of the saga's context.</param>
    /// <param name="work">Makes the changes. To refuse, it throws <see cref="StepRefusedException"/>. Any exception rolls back.</param>
    /// <param name="result">Makes the result from the saved rows. It can also add messages that need their ids.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="StepRefusedException">The work has refused, or the step was undone (<c>step-undone</c>).</exception>
    /// <exception cref="InvalidOperationException">It was already called for this database in this attempt.</exception>
    public static Task<TResult> ExecuteOnceAsync<TRows, TResult>(
        this DbContext context,
        StepInvocation invocation,
        Func<Task<TRows>> work,
        Func<TRows, TResult> result,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        ArgumentNullException.ThrowIfNull(result);
        return context.ExecuteOnceAsync(invocation, SaveFirstAsync, cancellationToken);

        async Task<TResult> SaveFirstAsync()
        {
            var rows = await work().ConfigureAwait(false);
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
            return result(rows);
        }
    }

    /// <inheritdoc cref="ExecuteOnceAsync{TResult}(DbContext, StepInvocation, Func{Task{TResult}}, CancellationToken)"/>
    public static Task ExecuteOnceAsync(
        this DbContext context, StepInvocation invocation, Func<Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return context.ExecuteOnceAsync(invocation, WithoutResultAsync, cancellationToken);

        async Task<object?> WithoutResultAsync()
        {
            await work().ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Executes the work of a job and saves the context, unless an earlier attempt of the job has already done so.</summary>
    /// <param name="context">A context without a transaction and without unsaved changes.</param>
    /// <param name="job">The job.</param>
    /// <param name="work">Makes the changes. Any exception rolls back.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="InvalidOperationException">It was already called for this database in this attempt.</exception>
    public static Task ExecuteOnceAsync(
        this DbContext context, JobContext job, Func<Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(work);
        return context.ExecuteOnceAsync(job.Invocation, WorkUnlessPostponedAsync, cancellationToken);

        // If the work has caught the exception of TryAgainIn, a receipt would make the next attempt skip what is left of it.
        async Task WorkUnlessPostponedAsync()
        {
            await work().ConfigureAwait(false);
            job.ThrowIfPostponed();
        }
    }

    /// <summary>Executes the work for an event and saves the context, unless this subscription has already done so.</summary>
    /// <param name="context">A context without a transaction and without unsaved changes.</param>
    /// <param name="delivery">The event.</param>
    /// <param name="work">Makes the changes. Any exception rolls back.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="OutageException">The receipt cannot be written, so the event is not the cause.</exception>
    /// <exception cref="InvalidOperationException">It was already called for this database in this delivery.</exception>
    public static Task ExecuteOnceAsync(
        this DbContext context, EventContext delivery, Func<Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(delivery);
        ArgumentNullException.ThrowIfNull(work);
        return EventReceipts.ExecuteAsync(context, delivery, work, cancellationToken);
    }
}
