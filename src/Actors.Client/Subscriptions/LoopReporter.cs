using Actors.Calls;
using Actors.Feed;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Reports a subscriber that continues a probable loop. It is not stopped, because its code can end a long chain itself.</summary>
internal sealed partial class LoopReporter(string subscription, GrainCalls calls, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private long? _reportedAt;

    internal async Task ReportAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        SubscriberInstruments.Looped(subscription);
        if (!TakeTurn()) return;

        LogLoop(subscription, received.Type, received.Kind, received.Key, received.Chain.Explain());
        try
        {
            await calls.Grain<ILoopGrain>(GrainTypes.Subscription, subscription).RecordLoopAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The event must not fail for this.
            LogNotRecorded(exception, subscription);
        }
    }

    private bool TakeTurn()
    {
        lock (_gate)
        {
            if (_reportedAt is { } last && time.GetElapsedTime(last) < Period) return false;
            _reportedAt = time.GetTimestamp();
            return true;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}' sends a command for the event '{Type}' of {Kind} '{Key}'. {Finding} "
            + "It is not stopped. If it is not meant to go on, pause the subscription.")]
    private partial void LogLoop(string subscription, string type, string kind, string key, string finding);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Subscription '{Subscription}': its loop could not be reported to the cluster.")]
    private partial void LogNotRecorded(Exception exception, string subscription);
}
