using System.Text.Json;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RabbitMQ.Client;
using RabbitMQ.Client.Events;

namespace Actors.Manual.Tests.Recipes;

/// <summary>Enqueues a job for each message of the queue "deliveries". Give that queue a dead letter exchange.</summary>
public sealed class JobsFromRabbitMq(IConnection rabbit, ActorsClient actors, ILogger<JobsFromRabbitMq> logger) : BackgroundService
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web) { RespectRequiredConstructorParameters = true };

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var channel = await rabbit.CreateChannelAsync(cancellationToken: stoppingToken);
        await channel.BasicQosAsync(prefetchSize: 0, prefetchCount: 20, global: false, stoppingToken);
        var consumer = new AsyncEventingBasicConsumer(channel);
        consumer.ReceivedAsync += (_, message) => HandleAsync(channel, message, stoppingToken);
        await channel.BasicConsumeAsync("deliveries", autoAck: false, consumer, stoppingToken);
        await Task.Delay(Timeout.Infinite, stoppingToken);
    }

    private async Task HandleAsync(IChannel channel, BasicDeliverEventArgs message, CancellationToken stopping)
    {
        try
        {
            var id = message.BasicProperties.MessageId ?? throw new JsonException("The message has no id.");
            var delivery = JsonSerializer.Deserialize<Delivery>(message.Body.Span, Json) ?? throw new JsonException("The body is null.");
            await actors.Jobs.EnqueueAsync(delivery, new() { Id = id }, stopping);
            await channel.BasicAckAsync(message.DeliveryTag, multiple: false, stopping);
        }
        catch (ActorsException outage) when (outage.IsTransient)
        {
            logger.LogWarning(outage, "The message {Id} goes back to its queue.", message.BasicProperties.MessageId);
            await channel.BasicRejectAsync(message.DeliveryTag, requeue: true, stopping);
        }
        catch (Exception refused) when (refused is JsonException or ActorsException)
        {
            logger.LogError(refused, "The message {Id} goes to the dead letter exchange.", message.BasicProperties.MessageId);
            await channel.BasicRejectAsync(message.DeliveryTag, requeue: false, stopping);
        }
    }
}

public sealed record Delivery(string Sku, int Quantity);
