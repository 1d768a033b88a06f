using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Delivers the next message of a target, and records the outcome. Several processes may do that at once.</summary>
internal sealed partial class OutboxCourier(
    OutboxTable table, MessageSender sender, OutboxInstruments instruments, TimeProvider time, ILogger logger)
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    internal async Task<Delivery> DeliverNextAsync(string target, CancellationToken cancellationToken)
    {
        if (await table.ReadHeadAsync(target, cancellationToken).ConfigureAwait(false) is not { } message) return Delivery.NoneDue;
        if (message.RetryAt is { } retryAt && !DueRange.At(time.GetUtcNow()).Contains(retryAt))
        {
            await table.SetDueAsync(target, retryAt, cancellationToken).ConfigureAwait(false);
            return Delivery.NoneDue;
        }

        if (await SendAsync(message, cancellationToken).ConfigureAwait(false) is not { } failure)
        {
            await table.DeleteAsync(message.Id, cancellationToken).ConfigureAwait(false);
            instruments.Count("delivered");
            return Delivery.Succeeded;
        }

        instruments.Count("failed");
        if (failure.Code != message.ErrorCode) LogFailed(logger, failure.Thrown, message.Id, message.Target, failure.Code);
        var next = time.GetUtcNow() + Retries.After(message.Attempts + 1, Random.Shared.NextDouble());
        await table.FailAsync(message, failure, next.ToUnixTimeMilliseconds(), cancellationToken).ConfigureAwait(false);
        await table.SetDueAsync(target, next.ToUnixTimeMilliseconds(), cancellationToken).ConfigureAwait(false);
        return Delivery.Failed;
    }

    private async Task<Failure?> SendAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        using var activity = OutboxInstruments.StartDelivery(message);
        var failure = await sender.SendAsync(message, cancellationToken).ConfigureAwait(false);
        if (failure is not null) activity?.SetStatus(ActivityStatusCode.Error, failure.Code);
        return failure;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox message {MessageId} to {Target} has failed with '{Code}'. Later messages to that target wait for it.")]
    private static partial void LogFailed(ILogger logger, Exception? exception, Guid messageId, string target, string code);
}

/// <summary>What became of a target's next message.</summary>
internal enum Delivery
{
    Unknown = 0,
    NoneDue = 1,
    Succeeded = 2,
    Failed = 3,
}
