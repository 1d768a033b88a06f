namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the outbox about tenants, if a context chooses its database by the tenant, or cannot be created without one. Each call has a scope
/// of its own. The outbox abandons a call that has not answered within 10 s, and tries again.
/// </summary>
/// <example>
/// <code>
/// builder.Services.AddActorsOutbox&lt;OrdersDb&gt;(outbox => outbox.UseTenants&lt;Tenants&gt;());
/// </code>
/// </example>
public interface IOutboxTenants
{
    /// <summary>
    /// Returns the ids of all tenants, also of those that share a database. It is called once a minute, when a message is saved to an
    /// unknown database, and when one without a tenant is saved to a database that only one tenant has. If you cache the list, add a new
    /// tenant to it in every instance before that tenant's first message.
    /// </summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Makes a tenant the current one, as a request would, and calls <paramref name="proceed"/>. It is called for each query of the outbox.
    /// It is also called around each job, step and subscriber that has a tenant, before your own filters.
    /// </summary>
    /// <param name="tenant">An id from <see cref="ListAsync"/>.</param>
    /// <param name="proceed">Uses the services of this scope.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken);
}
