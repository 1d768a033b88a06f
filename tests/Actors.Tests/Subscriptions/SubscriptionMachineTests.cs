using Actors.Records;
using Actors.Subscriptions;

namespace Actors.Tests.Subscriptions;

public sealed class SubscriptionMachineTests
{
    private static readonly Moment Now = new(TimeSpan.Zero, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private static readonly EventSelection Events = new("entity/order", ["order-confirmed"]);

    private RecordImage<SubscriptionState> _image = new(null, 0);

    public SubscriptionMachineTests() => Apply(SubscriptionMachine.Open(_image, new OpenSubscription(Events, null), "0", Now, Describe));

    [Fact]
    public void An_owner_that_was_replaced_moves_nothing()
    {
        Sync(term: 1);
        Sync(term: 2);
        Assert.Equal("5", Sync(term: 2, "5").Position);
        Assert.Equal(ActorsErrorCode.StaleFencingToken, Refused(term: 1, "1").Code);
        Assert.Equal("5", Sync(term: 3).Position);
    }

    [Fact]
    public void An_owner_from_before_a_restore_moves_nothing()
    {
        Sync(term: 1);
        _image = _image with { Epoch = 1000 };
        Assert.Equal(ActorsErrorCode.StaleFencingToken, Refused(term: 7, "9").Code);
        Assert.Equal("0", Sync(term: 1001).Position);
    }

    [Fact]
    public void A_report_that_arrives_again_after_newer_ones_changes_nothing()
    {
        Sync(term: 1);
        var late = Command(term: 1, "1", epoch: 1);
        Run(late);
        Sync(term: 1, "2", epoch: 1, Failed(2));
        var after = Run(late with { Resolved = [Failed(2)] });
        Assert.Equal("2", after.Position);
        Assert.Single(after.Failed);
    }

    [Fact]
    public void A_report_from_before_a_seek_changes_nothing()
    {
        var before = Sync(term: 1, "5");
        Act(SubscriptionVerb.Seek, to: "2");
        var after = Sync(term: 1, "6", before.Epoch, Failed(1));
        Assert.Equal("2", after.Position);
        Assert.Empty(after.Failed);
        Assert.Equal("3", Sync(term: 1, "3", after.Epoch).Position);
    }

    [Fact]
    public void An_operators_decision_is_kept_and_so_is_what_waits()
    {
        var epoch = Sync(term: 1).Epoch;
        Sync(term: 1, "1", epoch, Failed(1));
        Act(SubscriptionVerb.Skip, id: Failed(1).Id);

        // The owner does not know of it yet, and reports one more event behind the failed one.
        var waiting = Guid.NewGuid();
        var merged = Assert.Single(Sync(term: 1, "2", epoch, Failed(1) with { Waiting = 1, LastWaiting = waiting }).Failed);
        Assert.Equal((merged.Cursor, waiting, 1L, Now.Utc), (merged.After, merged.LastWaiting, merged.Waiting, merged.RetryAt));
    }

    [Fact]
    public void A_subscription_that_lost_events_only_continues_where_an_operator_says()
    {
        var epoch = Sync(term: 1).Epoch;
        Assert.False(Run(Command(term: 1, null, epoch) with { Fault = "deleted" }).IsActive);
        Assert.Equal(ActorsErrorCode.SubscriptionStopped, ((SubscriptionReply.Refused)Decide(SubscriptionVerb.Resume)).Refusal.Code);
        Act(SubscriptionVerb.Seek, to: "9");
        Assert.True(Sync(term: 1).IsActive);
    }

    [Fact]
    public void A_report_without_news_is_not_written()
    {
        Sync(term: 1, "1");
        Assert.False(SubscriptionMachine.Sync(_image, Command(term: 1, null, 1), Now).Writes);
    }

    private static FailedEvent Failed(byte number) => new()
    {
        Id = new Guid(number, 0, 0, new byte[8]),
        Kind = "entity/order",
        Key = $"o-{number}",
        Type = "order-confirmed",
        At = Now.Utc,
        Error = "",
        Attempts = 1,
        After = "before",
        Cursor = "after",
    };

    private SyncLane Command(long term, string? position, long epoch, params FailedEvent[] failed)
        => new() { Lane = 3, Term = term, Epoch = epoch, Position = position, Failed = [.. failed], Reports = _image.State!.Lanes[3].Reports };

    private static SubscriptionDescription Describe(SubscriptionState state) => SubscriptionDescriptions.Of("a", state);

    private LaneProgress Sync(long term, string? position = null, long epoch = 1, params FailedEvent[] failed) => Run(Command(term, position, epoch, failed));

    private Refusal Refused(long term, string position)
        => ((SubscriptionReply.Refused)SubscriptionMachine.Sync(_image, Command(term, position, 1), Now).Reply).Refusal;

    private LaneProgress Run(SyncLane command)
    {
        var decision = SubscriptionMachine.Sync(_image, command, Now);
        Apply(decision);
        return ((SubscriptionReply.Synced)decision.Reply).Lane;
    }

    private void Act(SubscriptionVerb verb, string to = "", Guid? id = null) => Assert.IsType<SubscriptionReply.Done>(Decide(verb, to, id));

    private SubscriptionReply Decide(SubscriptionVerb verb, string to = "", Guid? id = null)
    {
        var decision = SubscriptionMachine.Act(_image, new ActOnSubscription { Verb = verb, EventId = id, To = to }, to, Now, Describe);
        Apply(decision);
        return decision.Reply;
    }

    private void Apply(Decision<SubscriptionState, SubscriptionReply> decision)
    {
        if (decision.Writes) _image = new RecordImage<SubscriptionState>(decision.Next, _image.VersionAfter());
    }
}
