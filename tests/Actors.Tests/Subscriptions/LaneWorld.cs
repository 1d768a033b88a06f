using System.Globalization;
using Actors.Feed;
using Actors.Records;
using Actors.Subscriptions;

namespace Actors.Tests.Subscriptions;

/// <summary>
/// A feed, a subscription's record and the owner of one lane, without threads. A cursor is the number of events before it.
/// </summary>
internal sealed class LaneWorld
{
    private readonly LaneLimits _limits;
    private readonly bool _separatesContexts;
    private RecordImage<SubscriptionState> _image = new(null, 0);
    private long _term;

    internal LaneWorld(LaneLimits limits, BatchLimits? batch = null, bool separatesContexts = false)
    {
        (_limits, _separatesContexts) = (limits, separatesContexts);
        Edit(["a"], batch);
        ReplaceOwner();
    }

    internal List<FeedEvent> Feed { get; } = [];

    /// <summary>The events of a database that was given up.</summary>
    internal List<FeedEvent> Lost { get; } = [];

    internal List<LaneAction.Read> Reads { get; } = [];

    internal List<LaneAction.Deliver> InFlight { get; } = [];

    internal LaneMachine Owner { get; private set; } = null!;

    internal SubscriptionConfiguration OwnersConfiguration { get; private set; } = null!;

    internal TimeSpan Now { get; set; }

    internal SubscriptionState State => _image.State!;

    internal LaneState Lane => State.Lanes[0];

    private Moment Moment => new(Now, DateTimeOffset.UnixEpoch + Now);

    internal static int Number(string cursor) => int.Parse(cursor, CultureInfo.InvariantCulture);

    internal FeedEvent Commit(string key, string type = "a", ActorsContext? context = null)
    {
        var number = Feed.Count + 1;
        Feed.Add(new FeedEvent
        {
            Cursor = $"{number}",
            Id = new Guid(number, 0, 0, new byte[8]),
            Kind = "entity/note",
            Key = key,
            Version = number,
            Type = type,
            At = Moment.Utc,
            Data = "{}",
            OwnContext = context,
        });
        return Feed[^1];
    }

    internal void Edit(string[] types, BatchLimits? batch)
    {
        var to = new Destination { Webhook = $"https://example.com/{_image.Version}", Batch = batch, Attempts = 2 };
        var command = new OpenSubscription(new EventSelection("entity/note", [.. types]), null) { To = to };
        Assert.IsType<SubscriptionReply.Done>(Apply(SubscriptionMachine.Open(_image, command, "0", Moment, Describe)));
    }

    internal void Act(SubscriptionVerb verb, Guid? eventId = null, string to = "")
    {
        var command = new ActOnSubscription { Verb = verb, EventId = eventId, To = to };
        Assert.IsType<SubscriptionReply.Done>(Apply(SubscriptionMachine.Act(_image, command, to, Moment, Describe)));
    }

    /// <summary>Forgets all that the owner has in memory, as a crash does.</summary>
    internal void ReplaceOwner()
    {
        OwnersConfiguration = State.Configuration;
        var opened = new OpenSubscription(State.Events, null);
        var settings = new SubscriberSettings("model", opened, State.To!.Attempts, State.To.Timeout, State.To.Batch)
        {
            SeparatesContexts = _separatesContexts,
        };
        Owner = new LaneMachine(settings with { Configuration = OwnersConfiguration }, lane: 0, ++_term, _limits);
        Reads.Clear();
        InFlight.Clear();
    }

    internal SubscriptionReply Store(SyncLane report) => Apply(SubscriptionMachine.Sync(_image, report, Moment));

    internal void Perform(LaneAction action)
    {
        if (action is LaneAction.Sync sync) Owner.Synced(sync, ((SubscriptionReply.Synced)Store(sync.Report)).Lane, Now);
        if (action is LaneAction.Read read) Reads.Add(read);
        if (action is LaneAction.Deliver delivery) InFlight.Add(delivery);
        if (action is LaneAction.End) ReplaceOwner();
    }

    internal void Answer(LaneAction.Read read, int pageSize)
    {
        Reads.RemoveAll(open => ReferenceEquals(open, read));
        var start = Number(read.After);
        var until = read.Backlog is null ? Feed.Count : Math.Max(start, Number(read.Backlog.Until));
        var end = Math.Min(start + pageSize, until);
        var page = new FeedBatch([.. Feed[start..end].Where(read.Events.Includes).Except(Lost)], $"{end}") { HasMore = end < until };
        Owner.Received(read, page with { IsLast = read.Backlog is not null && end == until }, Now);
    }

    internal void Complete(LaneAction.Deliver delivery, DeliveryOutcome outcome)
    {
        InFlight.Remove(delivery);
        Owner.Completed(delivery, outcome, Now);
    }

    /// <summary>Runs the lane for some time. A delivery without an outcome stays in flight.</summary>
    internal void Run(int seconds, Func<LaneAction.Deliver, DeliveryOutcome?> deliver, int concurrency = int.MaxValue)
    {
        for (var tenth = 0; tenth < seconds * 10; tenth++)
        {
            for (var step = 0; step < 50; step++)
            {
                var action = Owner.Next(Now, hasPermit: InFlight.Count < concurrency);
                if (action is LaneAction.Wait) break;
                Perform(action);
            }

            foreach (var read in Reads.ToList()) Answer(read, pageSize: 20);
            foreach (var delivery in InFlight.ToList())
            {
                if (deliver(delivery) is { } outcome) Complete(delivery, outcome);
            }

            Now += TimeSpan.FromMilliseconds(100);
        }
    }

    private static SubscriptionDescription Describe(SubscriptionState state) => SubscriptionDescriptions.Of("model", state);

    private SubscriptionReply Apply(Decision<SubscriptionState, SubscriptionReply> decision)
    {
        if (decision.Writes) _image = new RecordImage<SubscriptionState>(decision.Next, _image.VersionAfter());
        return decision.Reply;
    }
}
