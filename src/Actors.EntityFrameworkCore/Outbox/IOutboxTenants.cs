namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the outbox about tenants, if a context chooses its database by the tenant, or cannot be created without one. Each call has a scope
/// of its own.
/// </summary>
/// <example>
/// <code>
/// builder.Services.AddActorsOutbox&lt;OrdersDb&gt;(outbox => outbox.UseTenants&lt;Tenants&gt;());
/// </code>
/// </example>
public interface IOutboxTenants
{
    /// <summary>
    /// Returns the ids of all tenants, also of those that share a database. It is called once a minute, and when a message is saved to an
    /// unknown database.
    /// </summary>
    Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Makes a tenant the current one, as a request would, and calls <paramref name="proceed"/>. It is called for each query of the outbox.
    /// </summary>
    /// <param name="tenant">An id from <see cref="ListAsync"/>.</param>
    /// <param name="proceed">Gets the context from this scope, and uses it.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken);
}
