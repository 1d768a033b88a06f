using System.Diagnostics;
using Actors.Leaders;
using Actors.Leaders.Partitions;
using Actors.Locks;
using Actors.Records;
using Actors.Sessions;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Records;

/// <summary>Wrong decisions are stopped. The machines' own simulations show that right ones pass.</summary>
public sealed class InvariantTests
{
    private static readonly TimeSpan Ttl = TimeSpan.FromSeconds(10);
    private static readonly Moment Now = new(Ttl / 2, DateTimeOffset.UnixEpoch);

    [Fact]
    public async Task A_breach_ends_the_activation_and_writes_nothing()
    {
        await using var bench = new CellBench();
        await bench.StartAsync();
        var type = new RecordType<Tally> { FindBreach = change => change.After.State!.Sum < 0 ? "the sum is negative" : null };
        var cell = await bench.ActivateAsync(type: type);
        await cell.AddAsync(1);

        var fault = await Assert.ThrowsAsync<RecordFaultException>(() => cell.AddAsync(-2, "request"));

        Assert.Equal("the sum is negative", Assert.IsType<UnreachableException>(fault.Cause).Message);
        Assert.Equal((ActorsErrorCode.Fenced, 1, 1), (fault.Code, cell.Deactivations, bench.Commits));
        Assert.Equal(3, await (await bench.ActivateAsync(type: type)).AddAsync(2, "request"));
    }

    [Theory]
    [InlineData(nameof(RecordType<>.FindBreach))]
    [InlineData(nameof(RecordType<>.SortKey))]
    public async Task A_record_type_that_throws_fails_the_command_and_writes_nothing(string member)
    {
        await using var bench = new CellBench();
        await bench.StartAsync();
        var type = member == nameof(RecordType<>.SortKey)
            ? new RecordType<Tally> { SortKey = _ => throw new FormatException("A defect.") }
            : new RecordType<Tally> { FindBreach = _ => throw new FormatException("A defect.") };
        var cell = await bench.ActivateAsync(type: type);

        var adding = Task.Run(() => cell.AddAsync(1)).WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);

        Assert.Contains("A defect.", (await Assert.ThrowsAnyAsync<Exception>(() => adding)).Message, StringComparison.Ordinal);
        Assert.Equal(0, bench.Commits);
    }

    [Fact]
    public async Task A_write_without_a_definite_result_has_an_unknown_outcome()
    {
        await using var silo = await OpenStore.OfAsync(TimeProvider.System, new Undecided());
        await Assert.ThrowsAsync<CommitUnknownException>(() => silo.WriteAsync("k"));
    }

    [Fact]
    public void A_lock_is_granted_only_with_a_new_token_and_beside_holders_that_allow_it()
    {
        var (first, second) = (Lease(1) with { Mode = LockMode.Semaphore }, Lease(2) with { Mode = LockMode.Semaphore });
        AssertBreach("beside a holder", Lock(1, Lease(1)), Lock(2, Lease(1), Lease(2) with { Mode = LockMode.Shared }));
        AssertBreach("beside a holder", Lock(1, first), Lock(2, first, second) with { Permits = 1 });
        AssertBreach("issued again", Lock(1), Lock(1, Lease(1)));
        AssertBreach("issued again", Lock(1), Lock(2, Lease(2)), epoch: 100);
        AssertBreach("above what", Lock(1), Lock(3, Lease(3)));
        AssertBreach("falls", Lock(1), Lock(0));
        AssertBreach("during the hold", Lock(1), Lock(2, Lease(2)), hold: Ttl);
    }

    [Fact]
    public void A_lease_lasts_as_long_as_its_holder_trusts_it_and_a_void_one_no_longer()
    {
        var expired = Role(1) with { Terms = [new EndedTerm(1, "a", Now.Utc, Now.Utc, LeaderTermEnd.Expired)] };
        AssertBreach("expires early", Role(1, Lease(1)), expired);
        AssertBreach("shortened", Lock(1, Lease(1)), Lock(1, Lease(1) with { Ttl = Ttl / 2 }));
        AssertBreach("before a restore", Lock(1, Lease(1)), Lock(1, Lease(1) with { RenewedAt = Now.Elapsed }), epoch: 100);
    }

    [Fact]
    public void Seats_partitions_and_sessions_have_one_owner()
    {
        var group = new PartitionState { LastTerm = 1, Revision = 1, ChangedAt = Now.Utc, Partitions = [new("a", 1, Revoking: false)] };
        AssertBreach("without a free seat", Role(1, Lease(1)), Role(2, Lease(1), Lease(2)));
        AssertBreach("issued again", group, group with { Partitions = [new("b", 1, Revoking: false)] });
        AssertBreach("open again", new SessionState { Lease = Lease(1), EndedAt = Now.Utc }, new SessionState { Lease = Lease(1) });
    }

    [Fact]
    public void A_move_leaves_each_slot_with_one_owner_that_has_its_rows()
    {
        var move = new Move(Attempt: 1, IsIncoming: false, "b", UnitSet.Between(0, 3), MoveStage.Paused);
        var source = Member("a", SlotRange.All, move);
        var target = Member("b", SlotRange.None, move with { IsIncoming = true, Peer = "a" });
        var view = new StoreView([source, target]);
        MoveStep[] wrong =
        [
            LayoutChanges.Open(view, source, move, target),
            LayoutChanges.Give(source, target),
            new MoveStep.Delete(move.Units, LayoutChanges.Abandon(source)),
            new MoveStep.Copy(target, Ttl, LayoutChanges.Abandon(source)),
        ];

        Assert.All(wrong, step => Assert.Throws<UnreachableException>(() => MoveInvariants.Assert(view, step)));

        static MemberView Member(string id, SlotRange slots, Move part)
            => new(id, DatabaseLayout.Founding(slots, ["a", "b"]) with { Move = part }, "", DatabaseEpoch.First, Now.Utc);
    }

    private static void AssertBreach<TState>(string expected, TState before, TState after, long epoch = 0, TimeSpan hold = default)
        where TState : class
    {
        var image = new RecordImage<TState>(before, Version: 1, epoch);
        var change = new Transition<TState>(image, image.After(after), Now with { HoldLeft = hold });
        Assert.Contains(expected, ((RecordType<TState>)RecordTypes.All[typeof(TState)]).FindBreach(change), StringComparison.Ordinal);
    }

    private static LockLease Lease(long token) => new() { Id = $"{token}", Owner = "a", Token = token, Ttl = Ttl, AcquiredAt = Now.Utc };

    private static LockState Lock(long last, params LockLease[] holders) => new() { LastToken = last, Holders = [.. holders] };

    private static LeaderState Role(long last, params LockLease[] leaders)
        => LeaderState.New(last) with { Leaders = [.. leaders.Select(lease => new LeaderSeat { Lease = lease })] };

    private sealed class Undecided() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
            => Task.FromResult<IReadOnlyList<WriteResult>>(new WriteResult[writes.Count]);
    }
}
