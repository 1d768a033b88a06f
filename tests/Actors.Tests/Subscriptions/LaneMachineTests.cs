using Actors.Feed;
using Actors.Subscriptions;

namespace Actors.Tests.Subscriptions;

public sealed class LaneMachineTests
{
    private readonly LaneWorld _world = new(new LaneLimits(WindowMax: 20, LoadedMax: 5, FailedMax: 3));
    private readonly List<long> _handled = [];

    [Fact]
    public void A_key_that_hangs_with_more_events_than_the_window_holds_back_no_other()
    {
        Commit("hanging", 200);
        Commit("other", 1);

        _world.Run(seconds: 8, delivery => delivery.Events[0].Key == "hanging" ? null : Handle(delivery));

        Assert.Equal([201], _handled);
        Assert.Equal("201", _world.Lane.Position);
        Assert.Equal(200, Assert.Single(_world.Lane.Failed).Undelivered);
    }

    [Fact]
    public void Retries_that_are_always_due_leave_room_for_other_keys()
    {
        Commit("bad-1", 1);
        Commit("bad-2", 1);
        _world.Run(seconds: 1, Deliver, concurrency: 1);
        Commit("other", 3);

        _world.Run(seconds: 3, Deliver, concurrency: 1);

        Assert.Equal([3, 4, 5], _handled);

        DeliveryOutcome Deliver(LaneAction.Deliver delivery)
            => delivery.Events[0].Key == "other" ? Handle(delivery) : new DeliveryOutcome.Failed("504", IsOutage: true, TimeSpan.Zero);
    }

    [Fact]
    public void A_pause_stops_a_backlog_and_a_crash_then_repeats_none_of_it()
    {
        Commit("key", 100);
        _world.Run(seconds: 5, _ => new DeliveryOutcome.Failed("500"));
        _world.Act(SubscriptionVerb.Retry);
        _world.Run(seconds: 3, Handle);

        _world.Act(SubscriptionVerb.Pause);
        _world.Run(seconds: 30, Handle);
        Assert.InRange(_handled.Count, 1, 40);

        _world.ReplaceOwner();
        _world.Act(SubscriptionVerb.Resume);
        _world.Run(seconds: 30, Handle);
        Assert.Equal(_world.Feed.Select(committed => committed.Version), _handled);
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(10, 20)]
    [InlineData(20, 30)]
    [InlineData(0, 30)]
    public void A_backlog_goes_on_without_its_lost_events_and_repeats_no_later_one(int lostFrom, int lostTo)
    {
        Commit("key", 30);
        _world.Run(seconds: 5, _ => new DeliveryOutcome.Failed("500"));
        _world.Lost.AddRange(_world.Feed[lostFrom..lostTo]);
        _world.ReplaceOwner();
        _world.Act(SubscriptionVerb.Retry);

        for (var second = 0; second < 15; second++)
        {
            Commit("key", second < 3 ? 4 : 0);
            _world.Run(seconds: 1, Handle);
        }

        Assert.Equal(_world.Feed.Except(_world.Lost).Select(committed => committed.Version), _handled);
        Assert.Empty(_world.Lane.Failed);
    }

    [Fact]
    public void An_edit_repeats_no_delivered_event()
    {
        Commit("key", 30);
        _world.Run(seconds: 1, Handle);

        _world.Edit(["a", "b"], batch: null);
        _world.Run(seconds: 10, Handle);

        Assert.Equal(_world.Feed.Select(committed => committed.Version), _handled);
    }

    [Fact]
    public void A_lane_with_too_many_failures_tries_no_further_keys()
    {
        for (var key = 0; key < 100; key++) Commit($"key-{key}", 1);

        _world.Run(seconds: 10, _ => new DeliveryOutcome.Failed("500"), concurrency: 1);

        Assert.Equal(3, _world.Lane.Failed.Length);
    }

    [Fact]
    public void A_lane_is_stored_as_idle_only_while_it_has_no_events()
    {
        _world.Run(seconds: 7, Handle);
        Assert.NotNull(_world.Lane.IdleAt);

        Commit("hanging", 1);
        _world.Run(seconds: 2, _ => null);

        Assert.Null(_world.Lane.IdleAt);
    }

    [Fact]
    public void A_window_that_is_full_of_data_reads_no_more_and_sends_its_batch_without_waiting()
    {
        var world = new LaneWorld(new LaneLimits(WindowLengthMax: 40), new BatchLimits(1000, TimeSpan.FromHours(1)));
        for (var i = 0; i < 100; i++) world.Commit($"key-{i}");

        world.Run(seconds: 1, _ => null);

        Assert.Equal(20, Assert.Single(world.InFlight).Events.Count);
        Assert.Empty(world.Reads);
    }

    [Theory]
    [InlineData(true, "1 3|2 4|5 6")]
    [InlineData(false, "1 2 3 4 5 6")]
    public void A_batch_of_a_subscriber_has_one_context_and_keeps_the_order_of_each_key(bool separatesContexts, string expected)
    {
        var world = new LaneWorld(new LaneLimits(), new BatchLimits(10, TimeSpan.Zero), separatesContexts);
        foreach (var (key, tenant) in new[] { ("x", "a"), ("x", "b"), ("y", "a"), ("y", "b"), ("x", "a"), ("y", "a") })
        {
            world.Commit(key, context: ActorsContext.Empty.With("tenant", tenant));
        }

        List<string> batches = [];
        world.Run(seconds: 2, delivery =>
        {
            batches.Add(string.Join(' ', delivery.Events.Select(one => one.Version)));
            return new DeliveryOutcome.Handled();
        });

        Assert.Equal(expected, string.Join('|', batches));
    }

    [Fact]
    public void A_large_event_that_has_failed_is_read_again_for_its_retry()
    {
        var world = new LaneWorld(new LaneLimits(LoadedLengthMax: 1));
        world.Commit("large");
        world.Run(seconds: 10, _ => new DeliveryOutcome.Failed("500"));
        world.Feed[0] = world.Feed[0] with { Data = "\"again\"" };

        world.Act(SubscriptionVerb.Retry);
        world.Run(seconds: 3, _ => null);

        Assert.Equal("\"again\"", Assert.Single(Assert.Single(world.InFlight).Events).Data);
    }

    [Fact]
    public void Deliveries_that_hang_hold_no_more_data_than_the_share_of_their_lane()
    {
        var world = new LaneWorld(new LaneLimits());
        world.Owner.LengthMax = 6;
        for (var i = 0; i < 100; i++) world.Commit($"key-{i}");

        world.Run(seconds: 10, _ => null);
        Assert.Equal(3, world.InFlight.Count);

        world.Run(seconds: 20, Handle);
        Assert.Equal(Enumerable.Range(1, 100).Select(version => (long)version), _handled.Order());
    }

    [Fact]
    public void A_page_beyond_the_share_ends_at_an_event_from_which_reading_continues()
    {
        Commit("key", 10);

        var page = LaneShare.Trim(new FeedBatch([.. _world.Feed], "12"), lengthMax: 5);

        Assert.Equal((3, "3", true), (page.Events.Length, page.Next, page.HasMore));
    }

    private void Commit(string key, int count)
    {
        for (var i = 0; i < count; i++) _world.Commit(key);
    }

    private DeliveryOutcome.Handled Handle(LaneAction.Deliver delivery)
    {
        _handled.AddRange(delivery.Events.Select(handled => handled.Version));
        return new DeliveryOutcome.Handled();
    }
}
