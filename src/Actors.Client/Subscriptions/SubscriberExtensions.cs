using Actors.Subscriptions;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds subscribers, which handle events.</summary>
public static class SubscriberExtensions
{
    /// <summary>
    /// Handles events with <typeparamref name="TSubscriber"/>: each at least once, and those of one key in order. All processes that add a subscriber
    /// with the same name share the work. An <see cref="IBatchSubscriber"/> gets several events together. Requires <c>AddActorsClient</c>.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddSubscriber&lt;SalesCounter&gt;("count-sales", options => options.On&lt;Order, OrderConfirmed&gt;());
    /// </code>
    /// </example>
    /// <param name="services">The service collection.</param>
    /// <param name="name">
    /// The name of the subscription, which has a position of its own. 1 to 100 characters of a-z, 0-9 and '-', beginning with a letter.
    /// </param>
    /// <param name="configure">Chooses the events.</param>
    /// <exception cref="ArgumentException">The name or an option is invalid, or there are no events.</exception>
    public static IServiceCollection AddSubscriber<TSubscriber>(this IServiceCollection services, string name, Action<SubscriberOptions> configure)
        where TSubscriber : class, ISubscriber
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new SubscriberOptions();
        configure(options);
        options.Check(name);
        var settings = options.ToSettings(name, inBatches: typeof(TSubscriber).IsAssignableTo(typeof(IBatchSubscriber)));
        services.AddSingleton(new SubscriberName(name));
        SelectionRegistrar.Add(services, settings);
        return services.AddSingleton<IHostedService>(
            provider => new SubscriberService(settings, options, typeof(TSubscriber), HandleAsync, provider));

        static Task HandleAsync(IServiceProvider scope, IReadOnlyList<EventContext> events, CancellationToken cancellationToken)
        {
            var subscriber = ActivatorUtilities.GetServiceOrCreateInstance<TSubscriber>(scope);
            return subscriber is IBatchSubscriber inBatches ? inBatches.HandleAsync(events, cancellationToken) : subscriber.HandleAsync(events[0], cancellationToken);
        }
    }
}

/// <summary>The name of a subscriber that this process has added.</summary>
internal sealed record SubscriberName(string Name);
