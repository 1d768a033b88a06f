using static Actors.Storage.LayoutChanges;
using static Actors.Storage.MoveStep;

namespace Actors.Storage;

/// <summary>
/// Chooses a mover's next step. A pure function of the layouts, which may be outdated: each step is pinned to the views that it names.
/// </summary>
internal static class MoveMachine
{
    internal static readonly TimeSpan StuckRetry = TimeSpan.FromMinutes(10);

    // The mover opens the target at once, unless it has died.
    private static readonly TimeSpan OpeningDelayMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Returns null if there is nothing to do now. The view must have all members.</summary>
    internal static MoveStep? Next(StoreView view) => MoveInvariants.Assert(view, Choose(view));

    /// <summary>Returns the change that lets writes continue which the mover has left waiting. The view may lack members.</summary>
    internal static Change? Rescue(StoreView view) => view.Members
        .Where(member => member.Layout.Move is { Stage: MoveStage.Paused } || member.Now - member.Layout.Move?.Since > OpeningDelayMax)
        .Select(member => MoveInvariants.Assert(view, Decided(view, member)))
        .OfType<Change>()
        .FirstOrDefault();

    /// <summary>Returns the next change until no member of the view can give units to another. The plan must be cancelled.</summary>
    internal static Change? StopMoves(StoreView view)
        => (Change?)(FirstOf(view, member => Align(view, member)) ?? FirstOf(view, member => DropAbandoned(view, member)));

    private static MoveStep? Choose(StoreView view)
        => FirstOf(view, member => Decided(view, member))
            ?? FirstOf(view, member => Reopen(view, member))
            ?? FirstOf(view, member => Align(view, member))
            ?? FirstOf(view, member => DropAbandoned(view, member))
            ?? LossMachine.Next(view)
            ?? FirstOf(view, member => Index(view, member))
            ?? FirstOf(view, member => Continue(view, member))
            ?? FirstOf(view, member => Clean(view, member))
            ?? BeginNext(view)
            ?? Finish(view);

    private static MoveStep? FirstOf(StoreView view, Func<MemberView, MoveStep?> step)
        => view.Members.Select(step).FirstOrDefault(found => found is not null);

    /// <summary>The steps that end a wait of writers, whatever the plan is.</summary>
    private static MoveStep? Decided(StoreView view, MemberView source)
    {
        if (source.Layout.Move is not { IsIncoming: false, Stage: not MoveStage.Copying } move) return null;
        var target = PeerOf(view, source, move);
        var isTaken = target?.Layout.HasTaken(source.Id, move.Attempt) is true;
        if (move.Stage == MoveStage.Given) return isTaken ? Release(source) with { Awaits = target } : OpenGiven(view, source, target);

        // The source has failed over to a standby that lacks its last change. It has written nothing since.
        if (isTaken) return Give(source, target!);
        var pauseMax = source.Layout.Roster.Plan?.Request.PauseMax ?? TimeSpan.Zero;
        return source.Now - move.Since >= pauseMax ? SetBack(source) : null;
    }

    /// <summary>A silo that has not heard of a giving up can still reach the database. No member that has heard deals with it.</summary>
    private static MemberView? PeerOf(StoreView view, MemberView source, Move move)
    {
        if (view.Find(move.Peer) is not { } target || source.Layout.Roster.Lost.Contains(target.Id)) return null;
        return target.Layout.Roster.Lost.Contains(source.Id) ? null : target;
    }

    private static MoveStep? OpenGiven(StoreView view, MemberView source, MemberView? target)
    {
        // In an earlier epoch, the target could repeat numbers that the source has lost.
        if (target is null || target.Epoch.Number < source.Epoch.Number) return null;
        var move = source.Layout.Move!;
        var incoming = IncomingOf(source, target);
        if (incoming is not { Stage: MoveStage.Paused }) return Accept(source, target, MoveStage.Paused, epoch: null);

        // The source has deleted its locks. The recovery has ended their leases.
        var isIntact = incoming.Epoch == target.Epoch.Number && move.Epoch == target.Epoch.Number;
        var open = Open(view, source, move, target);
        return isIntact ? open : new Repair(source, move.Units.WithoutLocks, open);
    }

    /// <summary>Opens a target again that has failed over to a standby with the whole copy, but without the opening.</summary>
    private static Change? Reopen(StoreView view, MemberView target)
    {
        if (target.Layout.Move is not { IsIncoming: true, Stage: MoveStage.Paused } move || view.Owned.Overlaps(move.Units)) return null;
        if (view.Find(move.Peer) is not { Layout.LastGiven: { } given } source || given.Attempt != move.Attempt) return null;
        var wasRecovered = target.Epoch.Number > move.Epoch && target.Epoch.Number >= source.Epoch.Number;
        return wasRecovered ? Open(view, source, given, target) : null;
    }

    private static Change? Align(StoreView view, MemberView member)
        => member.Layout.Roster.Version < view.Roster.Version ? SetRoster(member, view.Roster) : null;

    private static Change? DropAbandoned(StoreView view, MemberView member)
    {
        if (member.Layout.Move is not { } move) return null;
        if (!move.IsIncoming)
        {
            var isWanted = view.Roster.Plan is { IsCancelled: false } plan && plan.Id == move.Plan;
            return isWanted || move.Stage == MoveStage.Given ? null : Abandon(member);
        }

        var source = view.Find(move.Peer)?.Layout;
        if (source?.Move?.Attempt == move.Attempt || !view.Owned.Covers(move.Units)) return null;

        // A view from before the attempt says nothing about it, but a source that has failed over can have lost its beginning.
        var isOver = source is null || source.Version >= move.Attempt || move.Epoch < member.Epoch.Number;
        return isOver ? DropCopy(member) : null;
    }

    private static AddIndexes? Index(StoreView view, MemberView member)
    {
        var isNeeded = !member.Layout.Remains.IsEmpty || Pending(view).Any(part => part.From == member.Id || part.To == member.Id);
        return isNeeded && member.Indexes != MoveIndexes.All ? new AddIndexes(member) : null;
    }

    private static MoveStep? Continue(StoreView view, MemberView source)
    {
        if (source.Layout.Move is not { IsIncoming: false, Stage: not MoveStage.Given } move) return null;
        var (target, pauseMax) = (view[move.Peer], view.Roster.Plan!.Request.PauseMax);
        if (IncomingOf(source, target) is not { } incoming)
        {
            var isFree = target.Layout.Move is null && !target.Layout.HasTaken(source.Id, move.Attempt);
            if (!isFree || target.Layout.Held.Overlaps(move.Units)) return null;
            return Accept(source, target, MoveStage.Copying, target.Epoch.Number);
        }

        if (incoming.Stage == MoveStage.Copying)
        {
            return new Copy(source, pauseMax, Accept(source, target, MoveStage.Paused, target.Epoch.Number));
        }

        if (move.Stage == MoveStage.Paused) return new Complete(target, pauseMax, Give(source, target));
        return target.Epoch.Number == source.Epoch.Number ? Pause(source) : null;
    }

    // The copy of an attempt that was set back stays, because the next attempt has less to copy with it.
    private static Delete? Clean(StoreView view, MemberView member)
    {
        var layout = member.Layout;
        var expected = Pending(view).Where(part => part.To == member.Id).Aggregate(UnitSet.Empty, (all, part) => all.Union(part.Units));

        // After a failover, units can lack an owner. These rows may be all that is left of them.
        var unwanted = layout.Remains.Except(expected).Intersect(view.Owned);
        if (unwanted.IsEmpty) return null;
        return new Delete(unwanted.Except(layout.Held), new Change(member, layout with { Remains = layout.Remains.Except(unwanted) }));
    }

    private static MoveStep? BeginNext(StoreView view)
    {
        if (!view.IsWhole || view.Members.Any(member => member.Layout.Move is not null)) return null;
        foreach (var part in Pending(view))
        {
            var (plan, source, target) = (view.Roster.Plan!, view[part.From], view[part.To]);
            if (target.Layout.ReceiptsOf.GetValueOrDefault(source.Id) != plan.Id)
            {
                var copied = target.Layout with { ReceiptsOf = target.Layout.ReceiptsOf.SetItem(source.Id, plan.Id) };
                return new CopyOldReceipts(source, plan, new Change(target, copied));
            }

            var setbacks = SetbacksOf(source, plan.Id);
            var units = part.Units.Except(setbacks.Stuck);
            if (units.IsEmpty) continue;
            var (first, last) = units.Runs().First();
            return new Begin(source, target.Id, plan, UnitSet.Between(first, Math.Min(last, first + setbacks.UnitsMax - 1)));
        }

        return Pending(view).Select(part => RetryStuck(view[part.From])).FirstOrDefault(retry => retry is not null);
    }

    private static Change? RetryStuck(MemberView source)
        => source.Now - source.Layout.Setbacks?.StuckAt >= StuckRetry ? new Change(source, source.Layout with { Setbacks = null }) : null;

    private static MoveStep? Finish(StoreView view)
    {
        var isBusy = view.Members.Any(member => member.Layout is not { Move: null, Remains.IsEmpty: true });
        if (isBusy || !view.IsWhole || view.Roster.Loss is not null || Pending(view).Any()) return null;
        if (view.Members.FirstOrDefault(member => member.HasLeftovers) is { } indexed) return new DropIndexes(indexed);
        if (view.Roster is not { Plan: not null } roster) return null;
        var untried = roster.Untried.RemoveAll(id => !view[id].Layout.Held.IsEmpty);
        return SetRoster(view.Home, roster with { Version = roster.Version + 1, Plan = null, Untried = untried });
    }

    /// <summary>Returns the parts of the plan, with the units that their sources still hold.</summary>
    private static IEnumerable<PlanPart> Pending(StoreView view)
    {
        if (view.Roster.Plan is not { IsCancelled: false } plan) return [];
        return plan.Parts
            .Select(part => part with { Units = part.Units.Intersect(view[part.From].Layout.Held) })
            .Where(part => !part.Units.IsEmpty);
    }

    private static Move? IncomingOf(MemberView source, MemberView target)
        => target.Layout.Move is { IsIncoming: true } move && move.Peer == source.Id && move.Attempt == source.Layout.Move!.Attempt
            ? move
            : null;
}
