using System.Collections.Concurrent;
using System.Text;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using RabbitMQ.Client;

namespace Actors.Manual.Tests.Recipes;

[SecondTier]
public sealed class RabbitMqTests
{
    [Fact]
    public async Task Messages_become_jobs_once_and_events_become_messages_also_after_an_outage()
    {
        Assert.SkipUnless(RabbitMqServer.IsInstalled, RabbitMqServer.Missing);
        await using var server = new RabbitMqServer();
        await server.StartAsync(Cancel);
        await using var rabbit = await new ConnectionFactory { Uri = server.Address }.CreateConnectionAsync();
        await using var channel = await rabbit.CreateChannelAsync();
        var toRejected = new Dictionary<string, object?> { ["x-dead-letter-exchange"] = "", ["x-dead-letter-routing-key"] = "rejected" };
        await channel.QueueDeclareAsync("deliveries", durable: true, exclusive: false, autoDelete: false, toRejected);
        await channel.QueueDeclareAsync("rejected", durable: true, exclusive: false, autoDelete: false);
        await channel.QueueDeclareAsync("received", durable: true, exclusive: false, autoDelete: false);
        ConcurrentQueue<Delivery> received = [];
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            var services = actors.AddJob<Receive>().Services.AddSingleton(received);
            services.AddSingleton(rabbit);
            services.AddHostedService<JobsFromRabbitMq>();
            services.AddSubscriber<EventsToRabbitMq>("stock", options => options.On("saga/delivery", "saga-completed").FromOldest());
        });

        await PublishAsync("d-1", """{"sku":"apple","quantity":3}""");
        await PublishAsync("d-1", """{"sku":"apple","quantity":3}""");
        await PublishAsync("d-2", """{"sku":"pear"}""");
        await PublishAsync(id: null, """{"sku":"plum","quantity":1}""");
        await Eventually.HoldsAsync(async () => await channel.MessageCountAsync("rejected") == 2);
        await host.Client.Jobs.Get<Delivery>("d-1").WaitAsync().WaitAsync(Eventually.DefaultTimeout);
        Assert.Equal([new Delivery("apple", 3)], received);

        // The exchange is missing, so the event waits.
        await Eventually.HoldsAsync(() => server.Output.Contains("no exchange 'stock'", StringComparison.Ordinal));
        await channel.ExchangeDeclareAsync("stock", ExchangeType.Topic, durable: true);
        await channel.QueueBindAsync("received", "stock", "saga-completed");
        var published = await Eventually.ReadAsync(() => channel.BasicGetAsync("received", autoAck: true), message => message is not null);
        Assert.Equal("d-1"u8.ToArray(), published!.BasicProperties.Headers!["subject"]);

        ValueTask PublishAsync(string? id, string json) => channel.BasicPublishAsync(
            "", "deliveries", mandatory: true, new BasicProperties { MessageId = id }, Encoding.UTF8.GetBytes(json));
    }

    public sealed class Receive(ConcurrentQueue<Delivery> received) : IJob<Delivery>
    {
        public Task RunAsync(Delivery input, JobContext job, CancellationToken cancellationToken)
        {
            received.Enqueue(input);
            return Task.CompletedTask;
        }
    }
}
