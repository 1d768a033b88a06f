using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Telemetry;

/// <summary>An application in which one command causes a send, a saga, a timer, events, and the work of two subscribers.</summary>
internal sealed class Parcels
{
    /// <summary>The span that was current in the subscriber, by the event's key and type.</summary>
    internal ConcurrentDictionary<string, Activity?> Handled { get; } = [];

    internal static void AddTo(ActorsBuilder actors) => actors.AddEntity<Parcel>().AddSaga<Ship>();

    internal void AddSubscribers(IServiceCollection services) => services
        .AddSingleton(this)
        .AddSubscriber<OneByOne>("single", options => options.On("entity/traced-parcel").FromOldest())
        .AddSubscriber<OneByOne>("sagas", options => options.On("saga/traced-ship", "saga-completed").FromOldest())
        .AddSubscriber<InBatches>("batch", options => options.On("entity/traced-parcel", "stamped").FromOldest().BatchWait = TimeSpan.Zero);

    [Entity("traced-parcel")]
    internal sealed class Parcel : Entity<ParcelState>, IHandle<Post>, IHandle<Pack>, IHandle<Stamp>, IHandle<Remind>
    {
        public HandlerResult Handle(Post command)
            => Update(State).Send<Parcel>($"{Id}-box", new Pack()).Schedule("remind", command.RemindIn, new Remind());

        public HandlerResult Handle(Pack command) => Update(State).Start<Ship>(Id, new Shipment());

        public HandlerResult Handle(Stamp command) => Update(State).Emit(new Stamped());

        public HandlerResult Handle(Remind command) => Update(State).Emit(new Reminded());
    }

    [Saga("traced-ship")]
    internal sealed class Ship : SagaDefinition<Shipment>
    {
        protected override void Build(SagaBuilder<Shipment> saga)
            => saga.Pivot("stamp", step => step.Do<Parcel>(x => x.Id, _ => new Stamp()));
    }

    internal sealed record ParcelState;

    internal sealed record Post(TimeSpan RemindIn) : ICommand<Parcel>;

    internal sealed record Pack : ICommand<Parcel>;

    internal sealed record Stamp : ICommand<Parcel>;

    internal sealed record Remind : ICommand<Parcel>;

    internal sealed record Shipment : ISagaInput<Ship>;

    internal sealed record Stamped;

    internal sealed record Reminded;

    private sealed class OneByOne(Parcels parcels) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            parcels.Handled[$"{context.Event.Key} {context.Event.Type}"] = Activity.Current;
            return Task.CompletedTask;
        }
    }

    private sealed class InBatches(Parcels parcels) : IBatchSubscriber
    {
        public Task HandleAsync(IReadOnlyList<EventContext> events, CancellationToken cancellationToken)
        {
            foreach (var one in events) parcels.Handled[$"{one.Event.Key} batch"] = Activity.Current;
            return Task.CompletedTask;
        }
    }
}
