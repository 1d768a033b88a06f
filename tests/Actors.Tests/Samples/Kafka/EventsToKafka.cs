using System.Text;
using Actors.Subscriptions;
using Confluent.Kafka;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ErrorCode = Confluent.Kafka.ErrorCode;

namespace Actors.Tests.Samples.Kafka;

/// <summary>Sends events to the Kafka topic that has the name of the subscription, as CloudEvents.</summary>
public sealed class EventsToKafka(IProducer<string, string> producer) : ISubscriber
{
    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var sent = context.Event;
        var headers = new Headers();
        Add("content-type", "application/json");
        Add("ce_specversion", "1.0");
        Add("ce_id", sent.Id.ToString());
        Add("ce_source", sent.Kind);
        Add("ce_type", sent.Type);
        Add("ce_subject", sent.Key);
        Add("ce_time", sent.At.ToString("O"));
        try
        {
            // Kafka keeps the order of messages with the same key.
            var message = new Message<string, string> { Key = sent.Key, Value = SecretJson.Hide(sent.Data), Headers = headers };
            await producer.ProduceAsync(context.Subscription, message, cancellationToken);
        }
        catch (ProduceException<string, string> exception) when (exception.Error.IsFatal || exception.Error.Code == ErrorCode.Local_MsgTimedOut)
        {
            throw new OutageException($"Kafka is unavailable: {exception.Error.Reason}", retryAfter: TimeSpan.FromSeconds(5), exception);
        }

        void Add(string name, string value) => headers.Add(name, Encoding.UTF8.GetBytes(value));
    }
}

public static class KafkaProducerExtensions
{
    public static IServiceCollection AddKafkaProducer(this IServiceCollection services, string servers)
    {
        // Shorter than the timeout of a subscriber (1 minute), so that no event is retried while its message is still on the way.
        var config = new ProducerConfig { BootstrapServers = servers, EnableIdempotence = true, MessageTimeoutMs = 30_000 };
        return services.AddSingleton(provider => new ProducerBuilder<string, string>(config).SetErrorHandler((_, error) =>
        {
            // The producer is unusable. The next process continues where this one stops.
            if (error.IsFatal) provider.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        }).Build());
    }
}
