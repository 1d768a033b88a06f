using System.Diagnostics;
using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Delivers the next message of a target, and records the outcome. Several processes may do that at once.</summary>
internal sealed partial class OutboxCourier(
    MessageSender sender, MessageCipher cipher, IStorePause? pause, OutboxInstruments instruments, TimeProvider time, ILogger logger)
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5));

    /// <summary>A saga that does not exist has expired, or has not started yet. After this time, a message to it counts as late.</summary>
    private static readonly TimeSpan WaitForStart = TimeSpan.FromHours(1);

    private readonly BacklogReader _reader = new(cipher, new SupersededMessages(cipher, instruments, logger), time);

    internal event Action? FailureStored;

    /// <summary>A paused store may be the trial of a backup. A message that it took would be lost to the real store.</summary>
    internal bool IsHeld => pause is { IsPaused: true };

    internal async Task<Delivery> DeliverNextAsync(OutboxShard shard, Backlog backlog, CancellationToken cancellationToken)
    {
        if (IsHeld) return Delivery.NoneDue;

        var message = await _reader.ReadNextAsync(shard.Table, backlog, cancellationToken).ConfigureAwait(false);
        if (message is null) return Delivery.NoneDue;

        var delivery = await DeliverAsync(shard, message, cancellationToken).ConfigureAwait(false);
        if (delivery == Delivery.Overtaken) backlog.PutBack(message);
        else if (delivery != Delivery.Ended) backlog.Forget();
        return delivery;
    }

    private async Task<Delivery> DeliverAsync(OutboxShard shard, OutboxMessage message, CancellationToken cancellationToken)
    {
        var table = shard.Table;
        if (message.RetryAt is { } retryAt && message.WaitsForRetry(time.GetUtcNow()))
        {
            // This reads the whole backlog, so it is not repeated for each new message. Sweeps claim those.
            if (message.DueAt != retryAt) await table.SetDueAsync(message.Target, retryAt, cancellationToken).ConfigureAwait(false);
            return Delivery.NoneDue;
        }

        if (!await BeginAttemptAsync(table, message, cancellationToken).ConfigureAwait(false)) return Delivery.Overtaken;

        var failure = await SendAsync(message, cancellationToken).ConfigureAwait(false);
        if (failure is not null && !MayDrop(message, failure))
        {
            return await FailAsync(shard, message, failure, cancellationToken).ConfigureAwait(false);
        }

        await table.DeleteAsync(message, cancellationToken).ConfigureAwait(false);
        instruments.Count(failure is null ? "delivered" : "dropped");
        if (failure == Failure.IdTakenInOtherContext) LogDroppedForOtherContext(logger, message.Id, message.Description);
        else if (failure is not null) LogDropped(logger, message.Id, message.Description, failure.Code);
        return Delivery.Ended;
    }

    /// <summary>Keeps other couriers from superseding a job with a key. A late call would otherwise replace its replacement.</summary>
    private async Task<bool> BeginAttemptAsync(OutboxTable table, OutboxMessage message, CancellationToken cancellationToken)
    {
        if (message.IsTried || !cipher.TryDecrypt(message) || !message.IsMerged) return true;

        var change = new MessageChange { RetryAt = OutboxMessage.AtOnce };
        return await table.ChangeUntriedAsync(message, change, cancellationToken).ConfigureAwait(false);
    }

    private bool MayDrop(OutboxMessage message, Failure failure)
    {
        if (!message.IsDroppable) return false;
        if (failure.Code == WireNames.Of(ActorsErrorCode.OtherTenant)) return false;
        if (message.IsStart) return failure.Code == Failure.IdTaken.Code;
        if (failure.IsFinal) return true;

        var age = time.GetUtcNow() - DateTimeOffset.FromUnixTimeMilliseconds(message.Since);
        if (failure.Code != WireNames.Of(ActorsErrorCode.NotFound)) return false;

        // A cancellation that waited for its job would cancel the one that its sender enqueues next.
        return message.Type == MessageType.CancelJob || age >= WaitForStart;
    }

    private async Task<Delivery> FailAsync(OutboxShard shard, OutboxMessage message, Failure failure, CancellationToken cancellationToken)
    {
        instruments.Count("failed");
        var next = (time.GetUtcNow() + Retries.After(message.Attempts + 1, Random.Shared.NextDouble())).ToUnixTimeMilliseconds();
        var isStored = await shard.Table.FailAsync(message, failure, next, cancellationToken).ConfigureAwait(false);
        if (isStored)
        {
            shard.NoteFailure();
            FailureStored?.Invoke();
        }

        if (failure.IsFinal)
        {
            if (isStored) LogRefused(logger, message.Id, message.Description, failure.Code);
            return Delivery.Ended;
        }

        if (failure.Code != message.ErrorCode) LogFailed(logger, failure.Thrown, message.Id, message.Description, failure.Code);
        await shard.Table.SetDueAsync(message.Target, next, cancellationToken).ConfigureAwait(false);
        return Delivery.Failed;
    }

    private async Task<Failure?> SendAsync(OutboxMessage message, CancellationToken cancellationToken)
    {
        if (MessageMetadata.Read(message) is not { } metadata) return Failure.ContextUnreadable;
        if (!cipher.TryDecrypt(message)) return Failure.KeyMissing;

        // Also an empty one, which replaces that of whoever has asked for the delivery.
        (metadata.Context ?? ActorsContext.Empty).Enter();
        using var activity = OutboxInstruments.StartDelivery(message, metadata.Trace);
        var failure = await sender.SendAsync(message, cancellationToken).ConfigureAwait(false);
        if (failure is not null) activity?.SetStatus(ActivityStatusCode.Error, failure.Code);
        return failure;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox message {MessageId} to {Target} has failed with '{Code}'. Later messages to that target wait for it.")]
    private static partial void LogFailed(ILogger logger, Exception? exception, Guid messageId, string target, string code);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox message {MessageId} to {Target} was refused with '{Code}'. It stays listed as failed until you drop it.")]
    private static partial void LogRefused(ILogger logger, Guid messageId, string target, string code);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "The outbox message {MessageId} to {Target} was dropped after '{Code}', as its sender has allowed.")]
    private static partial void LogDropped(ILogger logger, Guid messageId, string target, string code);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The outbox message {MessageId} to {Target} was dropped, as its sender has allowed. But its id was used in another "
            + "context. If that is another tenant's, the sender's own work has not run. Declare it with ActorsContext.SetTenant.")]
    private static partial void LogDroppedForOtherContext(ILogger logger, Guid messageId, string target);
}

/// <summary>What became of a target's next message.</summary>
internal enum Delivery
{
    Unknown = 0,
    NoneDue = 1,

    /// <summary>It was delivered, dropped or set aside, so the next one can follow.</summary>
    Ended = 2,
    Failed = 3,

    /// <summary>Another courier has changed it, so it must be read again.</summary>
    Overtaken = 4,
}
