namespace Actors;

/// <summary>
/// Runs around every call that Actors makes to the application's services: jobs, the methods of steps and undos, and subscribers. It is
/// created from the services of that call, before the service that is called. Register it with <c>AddActorsFilter</c>.
/// </summary>
/// <remarks>
/// If a filter catches the exception of <c>proceed</c>, the call still fails. For a step that calls a grain, the filter runs in the saga's
/// silo, around the call, and the grain reads <see cref="ActorsContext.Current"/>. The log scope of a call has <c>Job</c> and <c>JobId</c>,
/// or <c>Saga</c>, <c>SagaId</c> and <c>Step</c>.
/// </remarks>
/// <example>
/// <code>
/// public sealed class TenantFilter(Tenant tenant) : IActorsFilter
/// {
///     public Task InvokeAsync(ActorsCall call, Func&lt;Task&gt; proceed)
///     {
///         tenant.Id = call.Context.Tenant;
///         return proceed();
///     }
/// }
/// </code>
/// </example>
public interface IActorsFilter
{
    /// <summary>Prepares the call, and makes it. If this throws, the call has failed, and is retried like any other.</summary>
    /// <param name="call">The call.</param>
    /// <param name="proceed">Runs the next filter, or the application's code. Call it exactly once, and await it.</param>
    Task InvokeAsync(ActorsCall call, Func<Task> proceed);
}

/// <summary>A call of the application's code, as an <see cref="IActorsFilter"/> sees it.</summary>
public sealed record ActorsCall
{
    /// <summary>The context of the request that has caused the work. It is also <see cref="ActorsContext.Current"/>.</summary>
    public required ActorsContext Context { get; init; }

    /// <summary>What is called: the class of a job or a subscriber, or the service or the grain interface of a step.</summary>
    public required Type Target { get; init; }

    /// <summary>The token that the application's code gets.</summary>
    public CancellationToken CancellationToken { get; init; }
}
