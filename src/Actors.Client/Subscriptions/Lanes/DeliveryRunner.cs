using System.Diagnostics;
using System.Globalization;
using Actors.Calls;
using Actors.Feed;
using Actors.Leaders.Partitions;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Runs the deliveries of a lane within their time limit, and logs and counts their outcomes.</summary>
internal sealed partial class DeliveryRunner(
    SubscriberSettings settings, PartitionContext owned, IDeliveryTarget target, TimeProvider time, ILogger logger)
{
    /// <summary>How long a handler may take to react to its token, before the lane continues without it.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    internal async Task<DeliveryOutcome> RunAsync(LaneAction.Deliver delivery, IDisposable? permit, CancellationToken abandoned)
    {
        using var held = permit;
        if (delivery.Events.Any(IsSkipped))
        {
            var left = delivery.Pending.Where(pending => !IsSkipped(pending.Event));
            delivery = new LaneAction.Deliver([.. left], delivery.Kind) { Epoch = delivery.Epoch };
            if (delivery.Events.Count == 0) return new DeliveryOutcome.Handled();
        }

        // On another thread, because a handler may block.
        var attempt = Task.Run(() => AttemptAsync(delivery, abandoned), CancellationToken.None);
        var givenUp = settings.Shutdown?.GivenUp ?? CancellationToken.None;
        try
        {
            // A handler at a breakpoint must not get the same event again.
            var limit = Debugger.IsAttached ? Timeout.InfiniteTimeSpan : settings.Timeout + Grace;
            var outcome = await attempt.WaitAsync(limit, time, givenUp).ConfigureAwait(false);
            var isInterrupted = outcome is not DeliveryOutcome.Handled && settings.Shutdown is { Signalled.IsCancellationRequested: true };
            return isInterrupted ? Interrupted(delivery.Events[0]) : outcome;
        }
        catch (OperationCanceledException) when (givenUp.IsCancellationRequested)
        {
            await target.LeaveAsync(delivery).ConfigureAwait(false);
            return Interrupted(delivery.Events[0]);
        }
        catch (TimeoutException)
        {
            _ = LogLateFailureAsync(attempt, delivery.Events[0]);
            await target.LeaveAsync(delivery).ConfigureAwait(false);
            return TimedOut("It may still run. Pass the cancellation token on, or raise the timeout.");
        }
    }

    internal void Record(LaneAction.Deliver delivery, DeliveryOutcome outcome, KeyFailure? failure, DateTimeOffset now)
    {
        if (outcome is DeliveryOutcome.Handled)
        {
            foreach (var handled in delivery.Events.Where(one => !IsSkipped(one)))
            {
                SubscriberInstruments.Handled(settings.Name, now - handled.At);
            }
        }

        if (outcome is not DeliveryOutcome.Failed failed) return;

        SubscriberInstruments.Failed(settings.Name, delivery.Events.Count);
        var first = delivery.Events[0];
        using var scope = logger.BeginScope(DeliveryTrace.LogScopeOf(settings.Name, delivery.Events));
        var cause = failed.Cause ?? new DeliveryException(failed.Error);
        if (failure is null && delivery.Events.Count > 1) LogBatchFailed(cause, settings.Name, owned.Partition, delivery.Events.Count);
        else if (failure is { RetryAt: null }) LogDeadLetter(cause, settings.Name, first.Type, first.Kind, first.Key, first.Id);
        else LogFailed(cause, settings.Name, first.Type, first.Kind, first.Key, first.Id);
    }

    /// <summary>Logs the exception of an attempt that the lane no longer waits for. It often says why the handler was slow.</summary>
    private async Task LogLateFailureAsync(Task<DeliveryOutcome> attempt, FeedEvent first)
    {
        if (await attempt.ConfigureAwait(false) is not DeliveryOutcome.Failed { Cause: { } cause }) return;
        LogFailedLate(cause, settings.Name, first.Type, first.Kind, first.Key, first.Id);
    }

    private DeliveryOutcome.Returned Interrupted(FeedEvent first)
    {
        LogInterrupted(settings.Name, first.Type, first.Kind, first.Key, first.Id);
        return new DeliveryOutcome.Returned();
    }

    private bool IsSkipped(FeedEvent received) => settings.Configuration.Skips(received);

    private async Task<DeliveryOutcome> AttemptAsync(LaneAction.Deliver delivery, CancellationToken abandoned)
    {
        HandlerName.Set($"{GrainTypes.Subscription}/{settings.Name}");
        Admission.Exempt();
        using var limit = new CancellationTokenSource(settings.Timeout, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, abandoned);
        try
        {
            return await target.DeliverAsync(delivery, owned.Term, over.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (abandoned.IsCancellationRequested)
        {
            return new DeliveryOutcome.Returned();
        }
        catch (OperationCanceledException exception) when (limit.IsCancellationRequested)
        {
            return TimedOut("Its outcome is unknown.") with { Cause = exception };
        }
        catch (Exception exception)
        {
            return DeliveryOutcome.Failed.From(exception);
        }
    }

    private DeliveryOutcome.Failed TimedOut(string advice)
        => new(string.Create(CultureInfo.InvariantCulture, $"The attempt did not end within {settings.Timeout.TotalSeconds} s. {advice}"));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}', lane {Lane}: a batch of {Count} events failed. "
            + "They are handled one at a time, to find those that are the cause.")]
    private partial void LogBatchFailed(Exception exception, string subscription, int lane, int count);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}' could not handle the event '{Type}' of {Kind} '{Key}' ({Id}). "
            + "It is retried, and later events of the same key wait.")]
    private partial void LogFailed(Exception exception, string subscription, string type, string kind, string key, Guid id);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Subscription '{Subscription}' gave up the event '{Type}' of {Kind} '{Key}' ({Id}). "
            + "Later events of the same key wait until it is retried or skipped.")]
    private partial void LogDeadLetter(Exception exception, string subscription, string type, string kind, string key, Guid id);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}': the handler of the event '{Type}' of {Kind} '{Key}' ({Id}) failed after its timeout.")]
    private partial void LogFailedLate(Exception exception, string subscription, string type, string kind, string key, Guid id);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}': the event '{Type}' of {Kind} '{Key}' ({Id}) is interrupted, because the process stops. "
            + "It is delivered again. To let such work finish, raise the host's ShutdownTimeout.")]
    private partial void LogInterrupted(string subscription, string type, string kind, string key, Guid id);
}
