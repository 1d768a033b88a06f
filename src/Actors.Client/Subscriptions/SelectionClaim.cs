using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Decides whose events a subscription has while different builds of its subscriber run. A build that would pass over events of the
/// subscription stands by until the others have gone.
/// </summary>
internal sealed partial class SelectionClaim(
    SubscriberSettings settings, SubscriptionOpener opener, ActorsClient actors, TimeProvider time, ILogger logger)
{
    /// <summary>A build that has just claimed the subscription needs a moment to join its group.</summary>
    private const int VacantPollsMin = 10;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(1);

    private bool _hasClaimed;

    /// <summary>Creates the subscription or gives it this build's events, as soon as that takes none from a running build.</summary>
    internal async Task ClaimAsync(CancellationToken cancellationToken)
    {
        if (settings.Registration is { IsMissing: true } registration)
        {
            await opener.OpenLateAsync(cancellationToken).ConfigureAwait(false);
            registration.IsMissing = false;
        }

        var current = await FindObstacleAsync(cancellationToken).ConfigureAwait(false);
        if (current is not null && !await MayReplaceAsync(current, cancellationToken).ConfigureAwait(false))
        {
            LogStandingBy(settings.Name);
            await StandByAsync(cancellationToken).ConfigureAwait(false);
        }

        var opened = await opener.OpenAsync(cancellationToken).ConfigureAwait(false);
        if (opened.Warning is { } warning) LogWarning(settings.Name, warning);
        _hasClaimed = true;
    }

    /// <summary>Creates the subscription, or gives it this build's events if it lacks some. It waits for no other build.</summary>
    internal async Task AddEventsAsync(CancellationToken cancellationToken)
    {
        var current = (await FindAsync(cancellationToken).ConfigureAwait(false))?.Configuration;
        var lacksEvents = current is null || (current.To is null && !current.Serves(settings.Configuration));
        if (lacksEvents) await opener.OpenAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Restores this build's events, if a build with fewer has claimed the subscription before this one joined.</summary>
    internal async Task RenewAsync(CancellationToken cancellationToken)
    {
        if (await FindAsync(cancellationToken).ConfigureAwait(false) is not { Configuration: { } current } found) return;
        if (current.Events == settings.Subscription.Events || !settings.Configuration.Serves(current)) return;

        var command = settings.Subscription with { IfVersion = found.Version };
        await actors.Subscriptions.OpenAsync(settings.Name, command, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Only a process that starts can be the newer build.</summary>
    private async Task<bool> MayReplaceAsync(SubscriptionConfiguration current, CancellationToken cancellationToken)
    {
        if (_hasClaimed) return false;

        var addsEvents = !current.Serves(settings.Configuration);
        return addsEvents || await IsVacantAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task StandByAsync(CancellationToken cancellationToken)
    {
        var vacantPolls = 0;
        while (vacantPolls < VacantPollsMin && await FindObstacleAsync(cancellationToken).ConfigureAwait(false) is not null)
        {
            await Task.Delay(PollPeriod, time, cancellationToken).ConfigureAwait(false);
            vacantPolls = await IsVacantAsync(cancellationToken).ConfigureAwait(false) ? vacantPolls + 1 : 0;
        }
    }

    /// <summary>Returns the configuration of another subscriber that has events which this build does not handle.</summary>
    private async Task<SubscriptionConfiguration?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var current = (await FindAsync(cancellationToken).ConfigureAwait(false))?.Configuration;
        return current is { To: null } && !settings.Configuration.Serves(current) ? current : null;
    }

    /// <summary>From the list, which does not read the feed for the lag.</summary>
    private async Task<SubscriptionDescription?> FindAsync(CancellationToken cancellationToken)
    {
        var request = new ListSubscriptions { Prefix = settings.Name, Limit = 1 };
        var page = await actors.Subscriptions.ListAsync(request, cancellationToken).ConfigureAwait(false);
        var found = page.Items.FirstOrDefault(subscription => subscription.Name == settings.Name);
        if (found is not null) opener.NoteExisting();
        return found;
    }

    private async Task<bool> IsVacantAsync(CancellationToken cancellationToken)
    {
        var name = SubscriptionRules.GroupPrefix + settings.Name;
        var group = await actors.Leaders.Partitions.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
        return group.Members.IsEmpty;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Subscription '{Subscription}' may miss events. {Warning}")]
    private partial void LogWarning(string subscription, string warning);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}' has events that this build does not handle. "
            + "This process stands by until the processes of the other build have stopped.")]
    private partial void LogStandingBy(string subscription);
}
