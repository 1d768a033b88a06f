using Actors.Locks;
using Actors.Records;

namespace Actors.Tests.Locks;

/// <summary>The order in which waiters are served, and who is not.</summary>
public sealed class LockQueueTests
{
    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);

    /// <summary>etcd#14008: in which order waiters are served was not clear.</summary>
    [Fact]
    public void Waiters_are_served_in_the_order_of_asking()
    {
        var queue = Queue();
        foreach (var id in (string[])["a", "b", "c"]) queue.Poll(Call(id), At(0));
        Assert.Equal(["a", "b", "c"], Drain(queue, at: 1));
    }

    [Fact]
    public void A_waiter_keeps_its_place_over_polls()
    {
        var queue = Queue();
        var a = queue.Poll(Call("a"), At(0));
        queue.Poll(Call("b"), At(0));
        Assert.True(queue.Close(a, a.Poll, TimeSpan.FromSeconds(5)));
        queue.Poll(Call("a"), At(5.1));
        Assert.Equal(1, queue.PositionOf(a, TimeSpan.FromSeconds(5.1)));
        Assert.Equal("a", First(queue.FindReady(TimeSpan.FromSeconds(6), out _)).Request.RequestId);
    }

    [Fact]
    public void A_request_whose_wait_was_over_returns_to_its_place_if_it_is_repeated_soon()
    {
        var queue = Queue();
        queue.Poll(Call("a"), At(0));
        queue.Poll(Call("b"), At(1));
        queue.Leave(queue.Poll(Call("a"), At(5)), At(5));
        Assert.Equal("b", Assert.Single(queue.Entries).Request.RequestId);
        Assert.Equal(At(0).Utc, queue.Poll(Call("a"), At(11)).Ticket.Since);
        Assert.Equal(["a", "b"], queue.Entries.Select(entry => entry.Request.RequestId));

        queue.Leave(queue.Poll(Call("a"), At(12)), At(12));
        Assert.Equal(At(19).Utc, queue.Poll(Call("a"), At(19)).Ticket.Since);
        Assert.Equal(["b", "a"], queue.Entries.Select(entry => entry.Request.RequestId));
    }

    [Fact]
    public void Older_tickets_come_first_at_a_new_activation_and_newer_ones_wait_for_them()
    {
        var queue = Queue(epoch: 9, opensAt: 1);
        queue.Poll(Call("new"), At(0));
        Assert.Empty(queue.FindReady(TimeSpan.FromSeconds(0.5), out var retryAt)!);
        Assert.Equal(TimeSpan.FromSeconds(1), retryAt);
        queue.Poll(Call("old-2") with { Ticket = new LockTicket(3, 2, default) }, At(0.6));
        queue.Poll(Call("old-1") with { Ticket = new LockTicket(3, 1, default) }, At(0.7));
        queue.Poll(Call("older") with { Ticket = new LockTicket(2, 7, default) }, At(0.8));
        Assert.Equal(["older", "old-1", "old-2", "new"], Drain(queue, at: 1));
    }

    [Fact]
    public void A_try_that_is_alone_need_not_wait_for_older_tickets()
    {
        var queue = Queue(opensAt: 1);
        queue.Poll(Call("try") with { Wait = TimeSpan.Zero }, At(0));
        Assert.Equal("try", First(queue.FindReady(TimeSpan.Zero, out _)).Request.RequestId);
        queue.Poll(Call("waiter"), At(0));
        Assert.Empty(queue.FindReady(TimeSpan.Zero, out _)!);
    }

    /// <summary>redisson#3730, #3829, #5503, #6150: a waiter that had died held up the line of a fair lock.</summary>
    [Fact]
    public void Only_an_open_poll_is_granted_and_a_closed_one_keeps_its_turn_for_a_moment()
    {
        var queue = Queue();
        var a = queue.Poll(Call("a"), At(0));
        queue.Poll(Call("b"), At(0));
        queue.Close(a, a.Poll, TimeSpan.FromSeconds(5));
        Assert.Empty(queue.FindReady(TimeSpan.FromSeconds(5.5), out var retryAt)!);
        Assert.Equal(TimeSpan.FromSeconds(6), retryAt);
        Assert.Equal("b", First(queue.FindReady(TimeSpan.FromSeconds(6), out _)).Request.RequestId);
        Assert.Equal(2, queue.Count);
        Assert.Equal("a", Assert.Single(queue.RemoveAbandoned(TimeSpan.FromSeconds(12))).Request.RequestId);
        Assert.Equal("b", Assert.Single(queue.Entries).Request.RequestId);
    }

    [Fact]
    public async Task A_second_poll_of_a_request_takes_over_from_the_first()
    {
        var queue = Queue();
        var seat = queue.Poll(Call("a"), At(0));
        var first = seat.Poll;
        queue.Poll(Call("a"), At(2));
        Assert.IsType<LockReply.Waiting>(await first.Task);
        Assert.False(queue.Close(seat, first, TimeSpan.FromSeconds(3)));
        Assert.Equal(TimeSpan.FromSeconds(2), First(queue.FindReady(TimeSpan.FromSeconds(3), out _)).PolledAt);
        Assert.Single(queue.Entries);
    }

    [Fact]
    public void A_full_queue_refuses_those_who_would_wait_and_nobody_else()
    {
        var queue = Queue();
        for (var i = 0; i < 4; i++) queue.Poll(Call($"w{i}"), At(0));
        Assert.Equal(ActorsErrorCode.TooManyWaiters, queue.Validate(Call("w4"))!.Refusal.Code);
        Assert.Null(queue.Validate(Call("w3")));
        Assert.Null(queue.Validate(Call("try") with { Wait = TimeSpan.Zero }));
        Assert.Equal(ActorsErrorCode.RequestIdReused, queue.Validate(Call("w3") with { Owner = "other" })!.Refusal.Code);
    }

    [Fact]
    public async Task A_request_that_is_answered_has_left_the_line()
    {
        var queue = Queue();
        var seat = queue.Poll(Call("a"), At(0));
        Assert.Same(seat, queue.Answer("a", LockRefusals.Cancelled));
        Assert.Null(queue.Answer("a", LockRefusals.Cancelled));
        Assert.Equal(0, queue.Count);
        Assert.IsType<LockReply.Refused>(await seat.Poll.Task);
    }

    [Fact]
    public void A_decision_removes_the_granted_requests_and_the_upgrades_of_ended_leases()
    {
        var queue = Queue();
        foreach (var id in (string[])["a", "b"]) queue.Poll(Call(id), At(0));
        queue.Poll(Call("held"), At(0), upgrades: 7);
        var granted = new LockReply.Granted { LeaseId = "a", FencingToken = 8, Ttl = Slice, ExpiresAt = default };
        var decided = queue.RemoveDecided(new LockOutcome(LockReply.Done.Instance, [granted], [Ended("held"), Ended("b")]));
        Assert.Equal(["a", "held"], decided.Select(one => one.Entry.Request.RequestId));
        Assert.Same(granted, decided[0].Answer);
        Assert.Equal(ActorsErrorCode.LeaseExpired, Assert.IsType<LockReply.Refused>(decided[1].Answer).Refusal.Code);
        Assert.All(decided, one => Assert.False(one.Entry.Poll.Task.IsCompleted));
        Assert.Equal("b", Assert.Single(queue.Entries).Request.RequestId);

        static EndedLease Ended(string id) => new()
        {
            LeaseId = id,
            Owner = "p",
            FencingToken = 7,
            AcquiredAt = default,
            EndedAt = default,
            How = LockEnd.Expired,
            Mode = LockMode.Shared,
        };
    }

    [Fact]
    public void An_upgrade_stands_before_everybody()
    {
        var queue = Queue();
        queue.Poll(Call("a"), At(0));
        queue.Poll(Call("held"), At(1), upgrades: 7);
        Assert.Equal(["held", "a"], Drain(queue, at: 2));
    }

    [Fact]
    [SecondTier]
    public void A_hundred_thousand_wait_and_every_step_stays_short()
    {
        const int count = 100_000;
        var queue = new LockQueue(1, new LockQueueRules(count, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(7), TimeSpan.Zero));
        for (var i = 0; i < count; i++)
        {
            Assert.Null(queue.Validate(Call($"w{i}")));
            queue.Poll(Call($"w{i}"), At(0));
        }

        Assert.Equal(ActorsErrorCode.TooManyWaiters, queue.Validate(Call("one more"))!.Refusal.Code);
        for (var i = 0; i < count; i++)
        {
            var first = First(queue.FindReady(TimeSpan.FromSeconds(1), out _));
            Assert.Equal($"w{i}", first.Request.RequestId);
            queue.Remove(queue.Find(first.Request.RequestId)!);
        }
    }

    private static LockQueue Queue(long epoch = 1, double opensAt = 0) => new(
        epoch, new LockQueueRules(4, TimeSpan.FromSeconds(1), Slice + TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(opensAt)));

    private static AcquireLock Call(string id) => new() { RequestId = id, Owner = "o", Wait = Slice };

    private static Moment At(double seconds) => new(TimeSpan.FromSeconds(seconds), DateTimeOffset.UnixEpoch.AddSeconds(seconds));

    private static ReadyRequest First(IReadOnlyList<ReadyRequest>? line) => line![0];

    private static List<string> Drain(LockQueue queue, double at)
    {
        var served = new List<string>();
        while (queue.FindReady(TimeSpan.FromSeconds(at), out _) is [var next, ..])
        {
            served.Add(next.Request.RequestId);
            queue.Remove(queue.Find(next.Request.RequestId)!);
        }

        return served;
    }
}
