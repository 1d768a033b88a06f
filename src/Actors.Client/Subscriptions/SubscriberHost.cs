using Actors.Feed;
using Actors.Hosting;
using Actors.Leaders.Partitions;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Handles events of a lane, in order: one, or several if there is a <see cref="SubscriberSettings.Batch"/>. If it throws, they are retried, and after <see cref="SubscriberSettings.Attempts"/> they are dead letters.
/// Throws <see cref="OutageException"/> if the events are not the cause.
/// </summary>
/// <param name="events">The events. At least one.</param>
/// <param name="term">A fencing token, higher than that of every earlier owner of the lane.</param>
/// <param name="cancellationToken">Cancelled after <see cref="SubscriberSettings.Timeout"/>, and when another process may handle the events.</param>
internal delegate Task EventHandling(IReadOnlyList<FeedEvent> events, long term, CancellationToken cancellationToken);

/// <summary>Which events a <see cref="SubscriberHost"/> handles, and what happens if it fails.</summary>
/// <param name="Name">The subscription's name.</param>
/// <param name="Subscription">Creates the subscription if it does not exist.</param>
/// <param name="Attempts">How often an event is tried before it is a dead letter.</param>
/// <param name="Timeout">How long one attempt may take.</param>
/// <param name="Batch">Handles several events together. Null: each alone.</param>
/// <param name="Creates">Whether to create the subscription again if it was deleted. False: only users create it.</param>
internal sealed record SubscriberSettings(
    string Name, OpenSubscription Subscription, int Attempts, TimeSpan Timeout, BatchLimits? Batch = null, bool Creates = true)
{
    /// <summary>How long a lane that stops waits before it cancels its deliveries.</summary>
    internal TimeSpan Grace { get; init; } = System.Threading.Timeout.InfiniteTimeSpan;

    /// <summary>Takes the place of <see cref="Grace"/> when the process stops; null if a repeated delivery does no harm.</summary>
    internal HostShutdown? Shutdown { get; init; }

    /// <summary>Whether all events of a batch have the same context. A webhook gets none, so only subscribers need that.</summary>
    internal bool SeparatesContexts { get; init; }

    /// <summary>All copies of these settings share it.</summary>
    internal SelectionRegistration Registration { get; } = new();

    internal SubscriptionConfiguration Configuration { get; init; }
        = new() { Events = Subscription.Events, Filters = Subscription.Filters };
}

/// <summary>Joins the processes that share a subscription, and handles the events of the lanes that this process owns.</summary>
internal sealed partial class SubscriberHost(
    SubscriberSettings settings,
    IDeliveryTarget target,
    ActorsClient actors,
    TimeProvider time,
    ILogger<SubscriberHost> logger,
    SubscriptionOpener? opener = null)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>How long the events of a process that died wait until another one handles them.</summary>
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);

    private readonly SelectionClaim _claim = new(settings, opener ?? new(settings, actors, time), actors, time, logger);

    /// <summary>
    /// Runs until the token is cancelled, or its destination is replaced. Then it finishes the events that it has begun, and gives its lanes
    /// to other processes.
    /// </summary>
    internal async Task RunAsync(CancellationToken stopping)
    {
        Traces.Leave();
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await StayAsync(stopping).ConfigureAwait(false);
                if (!settings.Creates) return;
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                LogNotJoined(exception, settings.Name);
                await Task.Delay(RetryPause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task StayAsync(CancellationToken stopping)
    {
        if (settings.Creates) await _claim.ClaimAsync(stopping).ConfigureAwait(false);
        var superseded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var member = $"{Environment.MachineName}-{Environment.ProcessId}-{Guid.NewGuid():N}";
        var joining = new JoinOptions { Partitions = SubscriptionRules.Lanes, Ttl = Ttl };
        var membership = await actors.Leaders.Partitions
            .JoinAsync(SubscriptionRules.GroupPrefix + settings.Name, member, joining, RunLaneAsync, stopping).ConfigureAwait(false);
        await using (membership.ConfigureAwait(false))
        {
            await Task.WhenAny(membership.Completion, superseded.Task).Unwrap().WaitAsync(stopping).ConfigureAwait(false);
        }

        async Task RunLaneAsync(PartitionContext owned, CancellationToken moving)
        {
            if (settings.Creates) await _claim.RenewAsync(moving).ConfigureAwait(false);
            var lane = new SubscriptionLane(settings, owned, target, actors, time, logger);
            await lane.RunAsync(() => superseded.TrySetResult(), moving).ConfigureAwait(false);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Subscription '{Subscription}': this process cannot take part at the moment. Retrying.")]
    private partial void LogNotJoined(Exception exception, string subscription);
}
