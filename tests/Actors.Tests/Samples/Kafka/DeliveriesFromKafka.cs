using System.Text.Json;
using Actors.Entities;
using Confluent.Kafka;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shop;

namespace Actors.Tests.Samples.Kafka;

/// <summary>Restocks a product for each message of the topic "deliveries". The key is the SKU, the value is JSON such as {"quantity": 5}.</summary>
/// <remarks>If an offset is set back by more than RequestRetention, a day by default, the older commands take effect again.</remarks>
public sealed partial class DeliveriesFromKafka(ActorsClient actors, ConsumerConfig config, ILogger<DeliveriesFromKafka> logger) : BackgroundService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var consumer = new ConsumerBuilder<string, string>(new ConsumerConfig(config) { EnableAutoCommit = false }).Build();
        consumer.Subscribe("deliveries");
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                try
                {
                    var message = consumer.Consume(stoppingToken);
                    await RestockAsync(message, stoppingToken);
                    consumer.Commit(message);
                }
                catch (KafkaException exception) when (!exception.Error.IsFatal)
                {
                    // If the offset was not committed, the message can arrive again, here or in another process. It changes nothing then.
                    LogInterrupted(exception);
                    await Task.Delay(RetryPause, stoppingToken);
                }
            }
        }
        finally
        {
            consumer.Close();
        }
    }

    private async Task RestockAsync(ConsumeResult<string, string> message, CancellationToken stopping)
    {
        // The same for each repeat of the message, so that the stock keeps the reply and executes the command once.
        // The timestamp tells it from the message with this offset in a topic that was deleted and created again.
        var place = $"{message.Topic}/{message.Partition.Value}/{message.Offset.Value}";
        var options = new ExecuteOptions { RequestId = $"{place}/{message.Message.Timestamp.UnixTimestampMs}" };
        while (true)
        {
            try
            {
                var command = JsonSerializer.Deserialize<Restock>(message.Message.Value ?? "null", JsonSerializerOptions.Web) ?? throw new JsonException("The message is empty.");
                await actors.Entities.Get<Stock>(message.Message.Key ?? "").ExecuteAsync(command, options, stopping);
                return;
            }
            catch (ActorsException exception) when (exception.IsTransient || NeedsDeployment(exception.Code))
            {
                LogInterrupted(exception);
                await Task.Delay(RetryPause, stopping);
            }
            catch (Exception exception) when (exception is ActorsException or JsonException)
            {
                // It would fail again, and all later messages would wait.
                LogSkipped(exception, options.RequestId);
                return;
            }
        }
    }

    // The message is not at fault. Skipping it would lose every delivery until the code is repaired.
    private static bool NeedsDeployment(ActorsErrorCode code)
        => code is ActorsErrorCode.HandlerFailed or ActorsErrorCode.StateUnreadable or ActorsErrorCode.UnknownEntityType;

    [LoggerMessage(Level = LogLevel.Warning, Message = "Deliveries are interrupted. Retrying.")]
    private partial void LogInterrupted(Exception exception);

    [LoggerMessage(Level = LogLevel.Error, Message = "The delivery {Message} is skipped.")]
    private partial void LogSkipped(Exception exception, string message);
}
