using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>
/// Opens a subscriber's subscription, so that a new one begins at the start of the host. That is when this object is created: a host
/// creates all its services before it starts one. Lanes/README.md has the argument.
/// </summary>
internal sealed class SubscriptionOpener(SubscriberSettings settings, ActorsClient actors, TimeProvider time)
{
    private volatile bool _hasExisted;

    /// <summary>A timestamp of the host's clock.</summary>
    internal long HostStarted { get; init; } = time.GetTimestamp();

    /// <summary>If the subscription is deleted after this, it begins again with the next event.</summary>
    internal void NoteExisting() => _hasExisted = true;

    internal Task<SubscriptionDescription> OpenAsync(CancellationToken cancellationToken)
        => OpenAsync(settings.Subscription, cancellationToken);

    /// <summary>Adds this build's events, also those since the start of the host.</summary>
    internal async Task OpenLateAsync(CancellationToken cancellationToken)
    {
        var started = await FindHostStartAsync(cancellationToken).ConfigureAwait(false);
        await OpenAsync(settings.Subscription with { LateSince = started }, cancellationToken).ConfigureAwait(false);
    }

    private async Task<SubscriptionDescription> OpenAsync(OpenSubscription command, CancellationToken cancellationToken)
    {
        if (command.From is null && !_hasExisted)
        {
            var started = await FindHostStartAsync(cancellationToken).ConfigureAwait(false);
            command = command with { From = $"{started:O}", StartsWithHost = true };
        }

        var opened = await actors.Subscriptions.OpenAsync(settings.Name, command, cancellationToken).ConfigureAwait(false);
        NoteExisting();
        return opened.Subscription;
    }

    /// <summary>By the database's clock, which has dated the events. A slow reply makes the result earlier, and never later.</summary>
    private async Task<DateTimeOffset> FindHostStartAsync(CancellationToken cancellationToken)
    {
        var request = new ReadFeed { Limit = 1, AsksForTime = true };
        var reply = await actors.Events.ReadAsync(request, cancellationToken).ConfigureAwait(false);
        var now = reply.Now ?? time.GetUtcNow();
        return now - time.GetElapsedTime(HostStarted);
    }
}
