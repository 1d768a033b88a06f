using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Streams;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Subscriptions;

[SecondTier]
public sealed class SubscriberStartTests
{
    [Fact]
    public async Task Subscribers_and_streams_begin_before_what_an_earlier_service_of_their_host_writes()
    {
        var readings = new Readings();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>().AddEntity<Copy>(), silo =>
        {
            silo.Services.AddHostedService<EarlyWriter>();
            silo.Services.AddSubscriber<Copier>("early", options => options.On<Note, Noted>());
            silo.Services.AddSingleton(readings);
            silo.AddActorsStreams("early", options => options.On<Note, Noted>());
        });

        await Copies.UntilAsync(host, "early", [1]);
        await Eventually.HoldsAsync(() => readings.Of("early") is [1, ..]);
    }

    private sealed class EarlyWriter(ActorsClient actors) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
            => actors.Entities.Get<Note>("early").ExecuteAsync(new Write(1), cancellationToken: cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Copier : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => context.SendWithoutReplyAsync(context.Event.Key, new Append(((Noted)context.Data).Number), cancellationToken);
    }
}
