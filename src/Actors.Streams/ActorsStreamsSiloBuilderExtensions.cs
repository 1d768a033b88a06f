using Actors;
using Actors.Feed;
using Actors.Streams;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Streams;

namespace Orleans.Hosting;

/// <summary>Adds events as streams of Orleans.</summary>
public static class ActorsStreamsSiloBuilderExtensions
{
    private const string SubscriptionPrefix = "streams-";

    /// <summary>A grain that reads many earlier events first needs time for it.</summary>
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Adds a stream provider. It delivers the events of entities, locks, roles and sagas to your own grains that have an
    /// <c>[ImplicitStreamSubscription]</c>, and grains can publish events with it. Requires <c>AddActors</c>. Add it to all silos.
    /// </summary>
    /// <remarks>Unlike a subscriber, the provider has no batches, and its <c>Timeout</c> is 10 minutes by default.</remarks>
    /// <example>
    /// <code>
    /// builder.UseOrleans(silo => silo.AddActorsStreams("actors"));
    /// </code>
    /// </example>
    /// <param name="silo">The silo builder.</param>
    /// <param name="name">
    /// The provider's name. 1 to 92 characters of a-z, 0-9 and '-'. Its progress is that of the subscription <c>streams-{name}</c>.
    /// </param>
    /// <param name="configure">
    /// Chooses the events, the start and the number of attempts, as for a subscriber. Default: all events, from the silo's start on.
    /// </param>
    /// <exception cref="ArgumentException">The name or an option is invalid.</exception>
    public static ISiloBuilder AddActorsStreams(this ISiloBuilder silo, string name, Action<SubscriberOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        var options = new SubscriberOptions { IncludesAll = true, Timeout = DeliveryTimeout };
        configure?.Invoke(options);
        options.Check(SubscriptionPrefix + name);
        silo.Services.AddActorsClient();
        silo.Services.TryAddSingleton<StreamSubscribers>();
        silo.Services.TryAddSingleton<SubscriberRegistry>();
        silo.Services.TryAddSingleton<StreamCodec>();
        silo.Services.TryAddSingleton<StreamPublisher>();
        silo.Services.TryAddSingleton<IPublishedTypes, StreamTypes>();
        var settings = options.ToSettings(SubscriptionPrefix + name, inBatches: false);
        silo.Services.AddKeyedSingleton(name, (services, _) => new StreamSubscription(
            settings, options, new(settings, services.GetRequiredService<ActorsClient>(), services.GetRequiredService<TimeProvider>())));
        silo.Services.AddSingleton(services => services.GetRequiredKeyedService<StreamSubscription>(name));
        silo.Services.AddKeyedSingleton(name, (services, _) => new StreamAdapter(
            name,
            services.GetRequiredService<StreamPublisher>(),
            services.GetRequiredService<StreamCodec>(),
            services.GetRequiredService<ActorsClient>().Events,
            services.GetRequiredService<TimeProvider>(),
            services.GetRequiredService<ILogger<StreamQueue>>()));
        silo.Services.AddSingleton(new SubscriberName(SubscriptionPrefix + name));
        SelectionRegistrar.Add(silo.Services, settings);
        silo.Services.AddSingleton<IHostedService>(services => ActivatorUtilities.CreateInstance<StreamService>(
            services, services.GetRequiredKeyedService<StreamSubscription>(name), services.GetRequiredKeyedService<StreamAdapter>(name)));
        return silo.AddPersistentStreams(name, (services, _) => services.GetRequiredKeyedService<StreamAdapter>(name), Configure);
    }

    /// <summary>
    /// Lets events no longer wait for a subscribed grain class that no silo has. Needed only if its whole assembly was removed, or the
    /// class still exists and no silo hosts it. One start of one silo with this call is enough.
    /// </summary>
    /// <param name="silo">The silo builder.</param>
    /// <param name="grainClass">The full name of the class, as in the error of the waiting events.</param>
    public static ISiloBuilder RetireStreamSubscriber(this ISiloBuilder silo, string grainClass)
    {
        ArgumentNullException.ThrowIfNull(silo);
        ArgumentException.ThrowIfNullOrWhiteSpace(grainClass);
        silo.Services.AddSingleton(new RetiredSubscriber(grainClass));
        return silo;
    }

    private static void Configure(ISiloPersistentStreamConfigurator stream)
    {
        // Explicit subscriptions would need a record for each stream.
        stream.ConfigureStreamPubSub(StreamPubSubType.ImplicitOnly);
        stream.ConfigurePartitionBalancing((_, name) => new StreamQueues(name));
        stream.ConfigurePullingAgent(agent => agent.Configure(one =>
        {
            one.GetQueueMsgsTimerPeriod = TimeSpan.FromMilliseconds(10);

            // The subscription retries, and holds back only the key of the event.
            one.MaxEventDeliveryTime = TimeSpan.FromSeconds(1);
        }));
    }
}
