using Actors.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Answers operators' requests for one outbox. A silo may not know a database's exceptions, so they stay in this log.</summary>
internal sealed partial class OutboxProcess<TContext>(Outbox<TContext> outbox, IOutboxShards shards, ILogger logger) : IOutboxProcess
    where TContext : DbContext
{
    /// <summary>Leaves time to send what the other tenants' databases have answered.</summary>
    private static readonly TimeSpan ListTimeout = OutboxRules.AnswerTimeout - TimeSpan.FromSeconds(1);

    public async Task<OutboxFailures?> ListAsync(CancellationToken cancellationToken)
    {
        using var giveUp = new CancellationTokenSource(ListTimeout);
        var failed = await TryAsync(_ => shards.ListFailedAsync(OutboxFailures.ListedMax, giveUp.Token)).ConfigureAwait(false);
        if (failed is null) return null;

        // The census is some seconds old, so it counts only what the list cannot.
        var counted = failed.IsCut ? shards.Status.Census?.Failed ?? 0 : 0;
        return new OutboxFailures(Math.Max(failed.Messages.Count, counted), [.. failed.Messages.Select(Describe)])
        {
            Unreadable = [.. failed.Unreadable.Union(shards.Unreadable)],
        };
    }

    public Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken)
        => TryAsync(deadline => CarryOutAsync(action, deadline));

    private static FailedMessage Describe(OutboxMessage message)
        => new(message.Id, message.Target, message.Name, message.Attempts, message.ErrorCode ?? "", message.ErrorDetail)
        {
            Tenant = message.Tenant,
            Context = message.Context.Count > 0 ? message.Context : null,
        };

    private async Task<OutboxOutcome> CarryOutAsync(ActOnOutbox action, CancellationToken cancellationToken)
    {
        // Before the action, because one that fails halfway can still have deleted the message.
        var reason = action.Reason?.ReplaceLineEndings(" ") ?? "none";
        LogAction(logger, action.By ?? "anyone", WireNames.Of(action.Verb), action.MessageId, action.Outbox, reason);
        var acting = action.Verb switch
        {
            OutboxVerb.Retry => outbox.RetryAsync(action.MessageId, cancellationToken),
            OutboxVerb.Drop => outbox.DropAsync(action.MessageId, cancellationToken),
            _ => throw new NotSupportedException($"This version of Actors.EntityFrameworkCore does not know the action {action.Verb}."),
        };
        return await acting.ConfigureAwait(false) ? OutboxOutcome.Done : OutboxOutcome.NotFound;
    }

    /// <summary>
    /// Returns the default after a failure. Orleans gives an observer one request at a time, so none may outlast the silo's patience.
    /// </summary>
    private async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T>> work)
    {
        using var deadline = new CancellationTokenSource(OutboxRules.AnswerTimeout);
        try
        {
            return await work(deadline.Token).WaitAsync(deadline.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            LogUnanswered(logger, exception, typeof(TContext).Name);
            return default;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "'{By}' has asked to {Verb} the message {MessageId} of the outbox {Outbox}. Reason: {Reason}")]
    private static partial void LogAction(ILogger logger, string by, string verb, Guid messageId, string outbox, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "An operator's request to the outbox of {Context} has failed. Check its database.")]
    private static partial void LogUnanswered(ILogger logger, Exception exception, string context);
}
