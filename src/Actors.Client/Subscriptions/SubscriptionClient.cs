using System.Collections.Immutable;
using Actors.Calls;
using Actors.Feed;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>Shows subscriptions and acts on them. To handle events, use <c>AddSubscriber</c>.</summary>
public sealed class SubscriptionClient
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);

    private readonly GrainCalls _calls;
    private readonly TimeProvider _time;

    internal SubscriptionClient(GrainCalls calls, TimeProvider time) => (_calls, _time) = (calls, time);

    /// <summary>Returns a subscription with its lag and its failed events, or null if it does not exist.</summary>
    /// <exception cref="ActorsException">The name is invalid, or the service does not respond.</exception>
    public Task<SubscriptionDescription?> DescribeAsync(string name, CancellationToken cancellationToken = default)
        => _calls.ReadAsync(Grain(name).DescribeAsync, cancellationToken);

    /// <summary>Returns one page of subscriptions, ordered by name.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the service does not respond.</exception>
    public Task<Page<SubscriptionDescription>> ListAsync(ListSubscriptions request, CancellationToken cancellationToken = default)
    {
        AllTenants.Require("The list of subscriptions");
        return _calls.ListAsync(
            attempt => _calls.Grain<ISubscriptionIndexGrain>(GrainTypes.SubscriptionIndex, "0").ListAsync(request, attempt),
            cancellationToken);
    }

    /// <summary>
    /// Creates a subscription, or replaces its events and its destination. With <see cref="OpenSubscription.To"/>, the silos deliver the events. They
    /// begin within 5 s.
    /// </summary>
    /// <returns>The subscription, whether it is new, and the key of its webhook.</returns>
    /// <exception cref="ActorsException">The subscription was refused, or the outcome is unknown; then repeat the call.</exception>
    public async Task<SubscriptionReply.Done> OpenAsync(string name, OpenSubscription command, CancellationToken cancellationToken = default)
    {
        var grain = Grain(name);
        var reply = await _calls.InvokeAsync(attempt => grain.OpenAsync(command, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        return reply is SubscriptionReply.Refused refused ? throw new ActorsException(refused.Refusal) : (SubscriptionReply.Done)reply;
    }

    /// <summary>
    /// Pauses or resumes a subscription, moves it to another position, or decides about failed events. Subscribers notice within 5 s.
    /// </summary>
    /// <returns>The subscription after the action.</returns>
    /// <exception cref="ActorsException">The action was refused, or its outcome is unknown; then repeat it.</exception>
    public async Task<SubscriptionDescription> ActAsync(string name, ActOnSubscription command, CancellationToken cancellationToken = default)
        => (await ExecuteAsync(name, command, cancellationToken).ConfigureAwait(false)).Subscription;

    internal async Task<SubscriptionReply.Done> ExecuteAsync(string name, ActOnSubscription command, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(command);
        var grain = Grain(name);
        if (command.RequestId is null) command = command with { RequestId = RequestIds.New() };
        var reply = await _calls.InvokeAsync(attempt => grain.ActAsync(command, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        return reply is SubscriptionReply.Refused refused ? throw new ActorsException(refused.Refusal) : (SubscriptionReply.Done)reply;
    }

    /// <summary>Forgets a subscription and its position. If its subscribers still run, they create it again.</summary>
    /// <returns>Whether there was one.</returns>
    /// <exception cref="ActorsException">The name is invalid, or the outcome is unknown; then repeat the call.</exception>
    public Task<bool> DeleteAsync(string name, CancellationToken cancellationToken = default)
        => _calls.InvokeAsync(Grain(name).DeleteAsync, repeatable: true, cancellationToken);

    /// <summary>
    /// Takes events of a subscription whose <see cref="Destination.IsPulled"/> is true. Acknowledge each within <see cref="Destination.Timeout"/>, or it
    /// is given to a consumer again. The next event of the same key comes only after that.
    /// </summary>
    /// <param name="name">The subscription's name.</param>
    /// <param name="max">The maximum number of events, 1 to 1,000.</param>
    /// <param name="wait">How long to wait for the first one. Default: not at all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ActorsException">The subscription has no events to pull, or the service does not respond.</exception>
    public async Task<ImmutableArray<FeedEvent>> PullAsync(string name, int max = 1, TimeSpan wait = default, CancellationToken cancellationToken = default)
    {
        var grain = PullGrain(name);
        var started = _time.GetTimestamp();
        while (true)
        {
            var slice = GrainCalls.NextSlice(wait - _time.GetElapsedTime(started), Slice);
            var (pull, attempts) = (Guid.NewGuid(), 0);
            var pulled = await _calls.ReadAsync(
                attempt => grain.TakeAsync(new TakeEvents(max, slice, pull, ++attempts), attempt), cancellationToken, slice)
                .ConfigureAwait(false);
            if (pulled.Refusal is { } refusal) throw new ActorsException(refusal);
            if (!pulled.Events.IsEmpty || slice < Slice) return pulled.Events;
        }
    }

    /// <summary>Ends events that were pulled.</summary>
    /// <returns>How many of them were still expected. The others were too late, and may be given to a consumer again.</returns>
    /// <exception cref="ActorsException">The name is invalid, or the service does not respond; then repeat the call.</exception>
    public Task<int> AcknowledgeAsync(string name, AcknowledgeEvents command, CancellationToken cancellationToken = default)
    {
        var grain = PullGrain(name);
        return _calls.InvokeAsync(attempt => grain.AcknowledgeAsync(command, attempt), repeatable: true, cancellationToken);
    }

    /// <summary>Offers an event to consumers.</summary>
    internal Task<OfferReply> OfferAsync(string name, OfferEvent command, CancellationToken cancellationToken)
    {
        var grain = PullGrain(name);
        return _calls.ReadAsync(attempt => grain.OfferAsync(command, attempt), cancellationToken, Slice);
    }

    /// <summary>Reports the progress of a lane.</summary>
    internal async Task<LaneProgress> SyncAsync(string name, SyncLane command, CancellationToken cancellationToken)
    {
        var grain = Grain(name);
        var reply = await _calls.InvokeAsync(attempt => grain.SyncAsync(command, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        return reply is SubscriptionReply.Refused refused ? throw new ActorsException(refused.Refusal) : ((SubscriptionReply.Synced)reply).Lane;
    }

    private static Refusal? Validate(string name) => Tenants.RefuseUseOf("A subscription") ?? SubscriptionRules.ValidateName(name);

    private IPullGrain PullGrain(string name) => Validate(name) is { } refusal
        ? throw new ActorsException(refusal)
        : _calls.Grain<IPullGrain>(GrainTypes.SubscriptionPull, name);

    private ISubscriptionGrain Grain(string name) => Validate(name) is { } refusal
        ? throw new ActorsException(refusal)
        : _calls.Grain<ISubscriptionGrain>(GrainTypes.Subscription, name);
}
