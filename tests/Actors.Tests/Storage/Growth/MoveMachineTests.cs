using Actors.Storage;
using static Actors.Storage.MoveStep;

namespace Actors.Tests.Storage;

/// <summary>The machine and the planner against a model, with movers whose views are outdated and whose steps are interrupted.</summary>
public sealed class MoveMachineTests
{
    private static readonly string[] Ids = ["a", "b", "c"];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void No_unit_has_two_owners_or_loses_a_write_and_every_plan_ends(int seed)
    {
        var model = new Model(new Random(seed));
        PlanRequest[] requests =
        [
            new(PlanAction.Add, "b"),
            new(PlanAction.Add, "c") { Locks = LockMoves.WithSlots },
            new(PlanAction.Drain, "b"),
            new(PlanAction.Add, "b") { Locks = LockMoves.All },
            new(PlanAction.Drain, "a") { Locks = LockMoves.WithSlots },
        ];
        foreach (var request in requests)
        {
            model.Run(request, cancels: true);
            model.Run(request, cancels: false);
        }

        Assert.Equal([(0, 0), (512, 1024), (512, 0)], model.Fresh.Members.Select(one => one.Layout.Held).Select(Counts));

        static (int, int) Counts(UnitSet held) => (held.WithoutLocks.Count, held.Locks.Count);
    }

    [Fact]
    public void Adding_moves_only_the_new_share_and_leaves_the_databases_even()
    {
        List<(string Id, UnitSet Held)> held = [("0", UnitSet.All)];
        for (var count = 2; count <= 20; count++)
        {
            held.Add(($"{count}", UnitSet.Empty));
            var parts = Planner.Plan(held, new PlanRequest(PlanAction.Add, $"{count}"));
            var moved = parts.Aggregate(UnitSet.Empty, (all, part) => all.Union(part.Units));
            held = [.. held.SkipLast(1).Select(one => (one.Id, one.Held.Except(moved))), ($"{count}", moved)];

            Assert.Equal(Slots.Count / count, moved.Count);
            Assert.All(held, one => Assert.InRange(one.Held.WithoutLocks.Count, Slots.Count / count, (Slots.Count / count) + 1));
            Assert.Empty(Planner.Plan(held, new PlanRequest(PlanAction.Add, $"{count}")));
        }
    }

    /// <summary>Each unit is one number. A copy is a read, and later a write, each pinned as in the driver.</summary>
    private sealed class Model
    {
        private readonly Random _random;
        private readonly Dictionary<string, List<MemberView>> _history;
        private readonly Dictionary<string, long[]> _rows = Ids.ToDictionary(id => id, _ => new long[UnitSet.Size]);
        private readonly Dictionary<string, MoveIndexes> _indexes = Ids.ToDictionary(id => id, _ => MoveIndexes.None);
        private readonly long[] _written = new long[UnitSet.Size];
        private readonly IEnumerator<bool>?[] _movers = new IEnumerator<bool>?[3];
        private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

        internal Model(Random random)
        {
            _random = random;
            _history = Ids.ToDictionary(id => id, id => new List<MemberView>
            {
                new(id, DatabaseLayout.Founding(id == "a" ? SlotRange.All : SlotRange.None, [.. Ids]), "", DatabaseEpoch.First, _now),
            });
        }

        internal StoreView Fresh => new([.. Ids.Select(id => View(id, age: 0))]);

        internal void Run(PlanRequest request, bool cancels)
        {
            var parts = Planner.Plan([.. Fresh.Members.Select(member => (member.Id, member.Layout.Held))], request);
            SetPlan(new Plan(Fresh.Roster.Version + 1, request, parts, _now));
            var cancelAt = cancels ? _random.Next(100) : -1;
            for (var turn = 0; Fresh.Roster.Plan is not null || !Fresh.IsAtRest; turn++)
            {
                Assert.True(turn < 50_000, "The plan does not end.");
                if (turn == cancelAt && Fresh.Roster.Plan is { } plan) SetPlan(plan with { IsCancelled = true });

                // The last mover is nearly always frozen.
                var mover = _random.Next(50) == 0 ? 2 : _random.Next(2);
                if (_movers[mover]?.MoveNext() is not true) _movers[mover] = Step().GetEnumerator();
                if (_random.Next(200) == 0) _now += MoveMachine.StuckRetry;
                WriteAndCheck();
            }
        }

        private void SetPlan(Plan plan)
        {
            var roster = Fresh.Roster with { Version = Fresh.Roster.Version + 1, Plan = plan };
            Assert.True(Apply(LayoutChanges.SetRoster(Fresh.Home, roster)));
        }

        private MemberView View(string id, int age)
            => _history[id][Math.Max(0, _history[id].Count - 1 - age)] with { Now = _now, Indexes = _indexes[id] };

        private bool IsPinned(MemberView view) => _history[view.Id][^1].Layout.Version == view.Layout.Version;

        private bool Apply(Change change)
        {
            if (!IsPinned(change.Member)) return false;
            _history[change.Member.Id].Add(change.Member with { Layout = change.Next with { Version = change.Member.Layout.Version + 1 } });
            return true;
        }

        private IEnumerable<bool> Step()
        {
            var view = new StoreView([.. Ids.Select(id => View(id, _random.Next(8) == 0 ? _random.Next(12) : 0))]);
            var step = _random.Next(5) == 0 ? MoveMachine.Rescue(view) : MoveMachine.Next(view);
            yield return true;

            var (source, target, units) = step switch
            {
                Copy copy => (copy.Source, copy.Then.Member, copy.Source.Layout.Move!.Units),
                Complete complete => (complete.Then.Member, complete.Target, complete.Then.Member.Layout.Move!.Units),
                Repair repair => (repair.Source, repair.Then.Member, repair.Units),
                Delete delete => (null, delete.Then.Member, delete.Units),
                _ => (null, null, UnitSet.Empty),
            };
            if (target is not null)
            {
                if (source is not null && !IsPinned(source)) yield break;
                var read = units.Select(unit => (Unit: unit, Value: source is null ? 0 : _rows[source.Id][unit])).ToList();
                yield return true;

                if (!IsPinned(target)) yield break;
                foreach (var (unit, value) in read) _rows[target.Id][unit] = value;
                yield return true;
            }

            End(step);
        }

        private void End(MoveStep? step)
        {
            if (step is AddIndexes add) _indexes[add.Member.Id] = MoveIndexes.All;
            if (step is DropIndexes drop) _indexes[drop.Member.Id] = MoveIndexes.None;
            var change = step switch
            {
                Change only => only,
                Begin begin => LayoutChanges.BeginMove(begin, begin.Units),
                CopyOldReceipts copy => copy.Then,
                Copy copy => copy.Then,
                Complete complete => complete.Then,
                Repair repair => repair.Then,
                Delete delete => delete.Then,
                _ => null,
            };
            if (change is not null) Apply(change);
        }

        private void WriteAndCheck()
        {
            var layouts = Ids.Select(id => (Id: id, _history[id][^1].Layout)).ToList();
            var owned = UnitSet.Empty;
            foreach (var (id, layout) in layouts)
            {
                Assert.False(owned.Overlaps(layout.Held));
                owned = owned.Union(layout.Held);
                var (rows, paused) = (_rows[id], layout.Paused);

                // One unit of each move is enough, because they move together.
                for (var unit = 0; unit < UnitSet.Size; unit += 8)
                {
                    if (!layout.Held.Contains(unit)) continue;
                    if (rows[unit] != _written[unit]) Assert.Fail($"The unit {unit} has lost a write in {id}.");
                    if (!paused.Contains(unit)) rows[unit] = ++_written[unit];
                }
            }
        }
    }
}
