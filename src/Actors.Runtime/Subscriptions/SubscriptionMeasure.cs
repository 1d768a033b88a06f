using Actors.Overview;

namespace Actors.Subscriptions;

/// <summary>How a subscription is doing. Its description, its metrics and the overview all take their values from here.</summary>
/// <param name="Name">The subscription's name.</param>
/// <param name="State">Its state.</param>
/// <param name="Unread">The events after its positions.</param>
/// <param name="Now">The current time.</param>
internal sealed record SubscriptionMeasure(string Name, SubscriptionState State, UnreadEvents Unread, DateTimeOffset Now)
{
    private static readonly TimeSpan HealthyLagMax = TimeSpan.FromMinutes(1);

    /// <summary>All undelivered events: unread, failed, and waiting behind a failed or slow one.</summary>
    internal SubscriptionLag Lag
    {
        get
        {
            var count = Unread.Count + Backlogs.Sum(backlog => backlog.Undelivered);
            var age = Oldest < Now ? Now - Oldest.Value : TimeSpan.Zero;
            return new SubscriptionLag(Math.Min(count, SubscriptionRules.LagMax), age);
        }
    }

    internal int DeadLetters => Failed.Count(failed => failed.RetryAt is null);

    internal int Retried => Failed.Count(failed => failed.RetryAt is not null);

    private IEnumerable<FailedEvent> Backlogs => State.Lanes.SelectMany(lane => lane.Failed).Where(backlog => backlog.Undelivered > 0);

    private IEnumerable<FailedEvent> Failed => Backlogs.Where(backlog => backlog.HasFailed);

    private DateTimeOffset? Oldest => Backlogs.Select(backlog => (DateTimeOffset?)backlog.At).Append(Unread.Oldest).Min();

    /// <summary>Returns what needs an operator's attention, or null.</summary>
    /// <param name="warning">Why a part of its selection can match nothing.</param>
    internal SubscriptionProblem? FindProblem(string? warning = null)
    {
        var isBehind = Lag.Age > HealthyLagMax + (State.To?.Batch?.Within ?? TimeSpan.Zero);
        if (State.Status != SubscriptionStatus.Stopped && DeadLetters == 0 && !isBehind && warning is null) return null;

        var worst = Failed.MinBy(failed => (failed.RetryAt is not null, failed.At));
        return new SubscriptionProblem
        {
            Name = Name,
            Status = State.Status,
            DeadLetters = DeadLetters,
            Since = Oldest,
            Detail = State.Reason ?? worst?.Error,
            Warning = warning,
        };
    }
}

/// <summary>Selected events after the positions of a subscription, and when the oldest was committed.</summary>
internal readonly record struct UnreadEvents(long Count, DateTimeOffset? Oldest);
