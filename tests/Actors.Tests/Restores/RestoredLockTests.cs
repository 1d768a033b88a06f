using Actors.Locks;
using Actors.Records;

namespace Actors.Tests.Restores;

/// <summary>What the machine of a lock decides after a recovery.</summary>
public sealed class RestoredLockTests
{
    private const long Epoch = RestoredRecord<LockState>.Epoch;

    private readonly RestoredRecord<LockState> _lock = new();

    [Theory]
    [InlineData(LockMode.Exclusive)]
    [InlineData(LockMode.Shared)]
    [InlineData(LockMode.Upgradeable)]
    [InlineData(LockMode.Semaphore)]
    public void Nothing_is_granted_during_the_hold_and_the_next_token_is_above_the_epoch(LockMode mode)
    {
        Acquire("old", mode);
        Run(draft => LockMachine.Release(draft, new ReleaseLock("old")));
        _lock.Recover(holdSeconds: 60);
        _lock.Pass(20.5);
        var refusal = RefusalOf(Acquire("new", mode));
        Assert.Equal((ActorsErrorCode.Recovering, "40"), (refusal.Code, Assert.Single(refusal.Facts).Value));

        _lock.Pass(39.5);
        Assert.Equal(Epoch + 1, Assert.IsType<LockReply.Granted>(Acquire("new", mode)).FencingToken);
        Assert.Equal(Epoch + 1, _lock.Image.Version);
    }

    [Fact]
    public void An_upgrade_gets_the_next_token_above_the_epoch()
    {
        _lock.Recover(holdSeconds: 0);
        Acquire("a", LockMode.Upgradeable);
        Assert.Equal(Epoch + 2, Assert.IsType<LockReply.Granted>(Convert("a", Epoch + 1, LockMode.Exclusive)).FencingToken);
    }

    [Fact]
    public void A_void_lease_is_not_renewed_repeated_converted_or_confirmed()
    {
        Acquire("a", LockMode.Upgradeable);
        _lock.Recover(holdSeconds: 0);
        LockReply[] replies =
        [
            Renew("a"),
            Acquire("a", LockMode.Upgradeable),
            Convert("a", 1, LockMode.Exclusive),
            Convert("a", 1, LockMode.Shared),
            Convert("a", 1, LockMode.Upgradeable),
        ];
        Assert.All(replies, reply => AssertRestored(ActorsErrorCode.LeaseExpired, reply));
        AssertRestored(ActorsErrorCode.StaleFencingToken, LockMachine.Check(_lock.Image, new CheckLock(1), _lock.Now));
        Assert.Equal(1, _lock.Image.Version);
    }

    [Fact]
    public void A_void_lease_that_waits_for_an_upgrade_does_not_get_it()
    {
        Acquire("a", LockMode.Shared);
        _lock.Recover(holdSeconds: 0);
        var upgrade = new ReadyRequest(Request("a", LockMode.Exclusive), TimeSpan.Zero, Upgrades: 1);
        Assert.Empty(_lock.Apply(LockMachine.Advance(Draft([upgrade]))).Granted);
    }

    [Fact]
    public void A_void_lease_excludes_others_for_its_whole_time_also_after_a_shorter_hold()
    {
        Acquire("a");
        _lock.Recover(holdSeconds: 1);
        _lock.Pass(10.4);
        Assert.Equal(ActorsErrorCode.LockHeld, RefusalOf(Acquire("b")).Code);
        _lock.Pass(0.1);
        Assert.IsType<LockReply.Granted>(Acquire("b"));
        AssertRestored(ActorsErrorCode.LeaseExpired, Renew("a"));
    }

    [Fact]
    public void A_void_lease_can_be_released_and_that_does_not_end_the_hold()
    {
        Acquire("a");
        _lock.Recover(holdSeconds: 5);
        Assert.IsType<LockReply.Done>(Run(draft => LockMachine.Release(draft, new ReleaseLock("a"))));
        Assert.IsType<LockReply.Refused>(Acquire("b"));
        _lock.Pass(5);
        Assert.IsType<LockReply.Granted>(Acquire("b"));
    }

    [Fact]
    public void The_holder_of_a_lost_lease_learns_of_the_restore()
    {
        _lock.Recover(holdSeconds: 5);
        AssertRestored(ActorsErrorCode.LeaseExpired, Renew("lost"));
    }

    [Fact]
    public void A_void_lease_of_a_session_that_lives_on_ends_after_the_session_was_notified()
    {
        var request = Request("a", LockMode.Exclusive) with { Session = "s" };
        _lock.Apply(LockMachine.Acquire(Draft([new ReadyRequest(request, TimeSpan.Zero, new LockSessionRef(7, request.Ttl))]), request));
        _lock.Recover(holdSeconds: 0);
        _lock.Pass(100);
        Assert.IsType<LockReply.Refused>(Acquire("b"));
        Assert.True(LockTimes.IsGraceOver(Assert.Single(_lock.Image.State!.Holders), _lock.Now));

        Run(draft => LockMachine.MarkLossNotified(draft, "a"));
        _lock.Pass(10.5);
        Assert.IsType<LockReply.Granted>(Acquire("b"));
    }

    private static AcquireLock Request(string id, LockMode mode) => new()
    {
        RequestId = id,
        Owner = id,
        Mode = mode,
        Ttl = TimeSpan.FromSeconds(10),
        Permits = mode == LockMode.Semaphore ? 2 : null,
    };

    private static Refusal RefusalOf(LockReply reply) => Assert.IsType<LockReply.Refused>(reply).Refusal;

    private static void AssertRestored(ActorsErrorCode code, LockReply reply)
    {
        Assert.Equal(code, RefusalOf(reply).Code);
        Assert.Contains("restored", RefusalOf(reply).Detail, StringComparison.Ordinal);
    }

    private LockReply Acquire(string id, LockMode mode = LockMode.Exclusive)
    {
        var request = Request(id, mode);
        return _lock.Apply(LockMachine.Acquire(Draft([new ReadyRequest(request, _lock.Now.Elapsed)]), request)).Reply;
    }

    private LockReply Renew(string id) => Run(draft => LockMachine.Renew(draft, new RenewLock(id, null)));

    private LockReply Convert(string id, long token, LockMode mode)
        => Run(draft => LockMachine.Convert(draft, new ConvertLock { LeaseId = id, FencingToken = token, Mode = mode }));

    private LockReply Run(Func<LockDraft, Decision<LockState, LockOutcome>> decide) => _lock.Apply(decide(Draft([]))).Reply;

    private LockDraft Draft(ReadyRequest[] ready) => new(_lock.Image, new LockContext(ready, ready.Length), new LockOptions(), _lock.Now);
}
