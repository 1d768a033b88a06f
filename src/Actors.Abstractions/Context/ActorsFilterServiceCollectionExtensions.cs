using Actors;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers filters.</summary>
public static class ActorsFilterServiceCollectionExtensions
{
    /// <summary>Adds a filter around every job, step method and subscriber of this process. The first that is added runs first.</summary>
    /// <example>
    /// <code>
    /// builder.Services.AddActorsFilter&lt;TenantFilter&gt;();
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsFilter<TFilter>(this IServiceCollection services)
        where TFilter : class, IActorsFilter
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddEnumerable(ServiceDescriptor.Scoped<IActorsFilter, TFilter>());
        return services;
    }
}
