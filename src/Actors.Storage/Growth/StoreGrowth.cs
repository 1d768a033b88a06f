using System.Diagnostics;
using Microsoft.Extensions.Logging;
using static Actors.Storage.LayoutChanges;

namespace Actors.Storage;

/// <summary>The operator's changes of a store's databases. Each can be repeated. See README.md in this folder.</summary>
internal sealed partial class StoreGrowth
{
    private const int AttemptsMax = 50;

    private readonly IReadOnlyList<IStoreDriver> _databases;
    private readonly SlotRouter _router;
    private readonly ILogger _logger;

    internal StoreGrowth(IReadOnlyList<IStoreDriver> databases, SlotRouter router, ILogger logger)
    {
        (_databases, _router, _logger) = (databases, router, logger);
        Views = new StoreViews(databases, router);
        Mover = new SlotMover(Views.HostOf, id => Views.Find(id)!.Member);
        Losses = new StoreLosses(Views, Mover, logger);
        Worker = new MoveWorker(router, Views, Mover, logger);
    }

    internal bool CanGrow => _databases.All(database => database.Member.Server is not null);

    /// <summary>The ids of the configured databases that this silo has opened.</summary>
    internal IReadOnlyList<string> OpenIds => [.. _databases.Where(one => one.Member.Epoch is not null).Select(one => one.Id)];

    internal StoreViews Views { get; }

    internal SlotMover Mover { get; }

    internal MoveWorker Worker { get; }

    internal StoreLosses Losses { get; }

    /// <summary>Runs until the silo stops. All silos end overdue pauses, and the mover works off the plan. Two movers are safe.</summary>
    internal async Task RunAsync(Func<bool> isMover, CancellationToken stopping)
    {
        if (!CanGrow) return;

        // A silo with one database has nothing to do until the store has had a plan, which can begin just as the silo joins.
        for (var changed = _router.Changed; _databases.Count == 1 && _router.Map.Roster is null; changed = _router.Changed)
        {
            await changed.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested) return;
        }

        await Worker.RunAsync(isMover, stopping).ConfigureAwait(false);
    }

    /// <summary>Stores a plan, unless it is a dry run or nothing would move.</summary>
    /// <exception cref="GrowthRefusedException">Nothing was changed.</exception>
    internal Task<PlanSummary> PlanAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        GrowthRules.CheckRequest(request);
        return RepeatAsync(() => TryPlanAsync(request, cancellationToken));
    }

    /// <summary>Returns false if there is no plan. Slots that have moved stay where they are.</summary>
    internal async Task<bool> CancelAsync(CancellationToken cancellationToken)
        => CanGrow && await RepeatAsync(() => TryCancelAsync(cancellationToken)).ConfigureAwait(false);

    /// <exception cref="GrowthRefusedException">Nothing was changed.</exception>
    internal Task RemoveAsync(string id, CancellationToken cancellationToken) => RepeatAsync(() => TryRemoveAsync(id, cancellationToken));

    /// <summary>Returns what is lost by going on without the databases, and does that if it is confirmed.</summary>
    /// <exception cref="GrowthRefusedException">Nothing was lost.</exception>
    internal Task<LossSummary> GiveUpAsync(IReadOnlyList<string> ids, bool isConfirmed, CancellationToken cancellationToken)
        => RepeatAsync(() => Losses.TryGiveUpAsync(ids, isConfirmed, cancellationToken));

    internal async Task<RecordLocation> LocateAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var map = await _router.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var moves = map.Layouts.Values.Select(layout => layout.Move).OfType<Move>();
        var move = moves.FirstOrDefault(move => !move.IsIncoming && move.Units.Contains(UnitSet.UnitOf(key)));
        var owner = map.ReaderOf(key) is >= 0 and var index ? _databases[index].Id : null;
        return new RecordLocation(key.Slot, owner, move?.Peer == owner ? null : move?.Peer);
    }

    /// <summary>Returns null unless the store is at rest. Two equal results mean that it was at rest between them.</summary>
    internal async Task<string?> FindRestAsync(CancellationToken cancellationToken)
    {
        if (!CanGrow) return "";
        var view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);

        // The log of a move has keys, and is dropped with the indexes.
        var isAtRest = view.IsAtRest && !view.Members.Any(member => member.HasLeftovers);
        return isAtRest ? string.Join(',', view.Members.Select(member => member.Layout.Version)) : null;
    }

    private async Task<T> RepeatAsync<T>(Func<Task<T>> attempt)
    {
        if (!CanGrow) throw GrowthRules.Conflict("Only a store in PostgreSQL can have other databases. See 'actors store import'.");
        for (var number = 1; ; number++)
        {
            try
            {
                return await attempt().ConfigureAwait(false);
            }
            catch (LayoutChangedException) when (number < AttemptsMax)
            {
                // A mover, or another request, was first.
            }
        }
    }

    private async Task<PlanSummary> TryPlanAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        var view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var subject = view.Find(request.Database) ?? await ReadSpareAsync(view, request, cancellationToken).ConfigureAwait(false);
        List<MemberView> all = [.. view.Members.Union([subject])];
        var readIn = Stopwatch.GetElapsedTime(started);

        if (view.Roster.Plan is { IsCancelled: false } running && running.Request == Asked(request, running.Request.PauseMax))
        {
            // The same plan with another pause also tries the slots again that were too large.
            var repeated = running with { Id = view.Roster.Version + 1, Request = Asked(request, request.PauseMax) };
            var isChange = request is { IsDryRun: false, KeepsPause: false } && repeated.Request != running.Request;
            if (isChange) await ChangeRosterAsync(view, view.Roster with { Plan = repeated }).ConfigureAwait(false);
            return Summarize(all, running, seals: false);
        }

        GrowthRules.CheckNoPlan(view);
        GrowthRules.CheckWhole(view);
        GrowthRules.CheckStore(view, all, readIn);
        if (all.Find(member => Views.Find(member.Id)!.Starts is null) is { } unready)
        {
            throw GrowthRules.Conflict($"The database {unready.Id} is still building its indexes for lists. Repeat the request later.");
        }

        var parts = Planner.Plan([.. all.Select(member => (member.Id, member.Layout.Held))], request);
        var plan = new Plan(view.Roster.Version + 1, Asked(request, request.PauseMax), parts, view.Home.Now);
        if (!request.IsDryRun && !parts.IsEmpty) await StoreAsync(view, subject, plan, cancellationToken).ConfigureAwait(false);
        return Summarize(all, plan, seals: view.Roster.Version == 0 && !parts.IsEmpty);
    }

    private static PlanRequest Asked(PlanRequest request, TimeSpan pauseMax)
        => request with { IsDryRun = false, KeepsPause = false, PauseMax = pauseMax };

    private async Task<MemberView> ReadSpareAsync(StoreView view, PlanRequest request, CancellationToken cancellationToken)
    {
        if (Views.Find(request.Database) is null) throw Unknown(request.Database);
        if (request.Action == PlanAction.Drain)
        {
            throw GrowthRules.Conflict($"The database {request.Database} is no member, so it has no slots. Remove it from the settings.");
        }

        var spare = await Views.ReadAsync(request.Database, cancellationToken).ConfigureAwait(false);
        GrowthRules.CheckSpare(view, spare);
        return spare;
    }

    private async Task StoreAsync(StoreView view, MemberView subject, Plan plan, CancellationToken cancellationToken)
    {
        var roster = view.Roster with { Plan = plan };
        if (view.Find(subject.Id) is null)
        {
            await ClaimAsync(view, subject, cancellationToken).ConfigureAwait(false);
            roster = roster with { Members = roster.Members.Add(subject.Id), Untried = roster.Untried.Add(subject.Id) };
        }

        await ChangeRosterAsync(view, roster).ConfigureAwait(false);
        LogPlanned(plan.Request.Action, subject.Id, plan.Parts.Sum(part => part.Units.Count));
    }

    /// <summary>Gives a spare the store's epoch and roster, so that no other store can add it.</summary>
    private async Task ClaimAsync(StoreView view, MemberView spare, CancellationToken cancellationToken)
    {
        var (member, epoch) = (Views.Find(spare.Id)!.Member, view.Home.Epoch.Number);
        if (spare.Epoch.Number < epoch || spare.Epoch.IsHeld)
        {
            // It has had no leases, so it need not hold any.
            await member.RecoverAsync(epoch, TimeSpan.Zero, pauses: false, cancellationToken).ConfigureAwait(false);
            await member.EndHoldAsync(epoch, cancellationToken).ConfigureAwait(false);
            throw new LayoutChangedException();
        }

        if (spare.Layout.Version == 0) await Mover.ChangeAsync(view, SetRoster(spare, view.Roster)).ConfigureAwait(false);
    }

    // It needs only the first member, because the reason for cancelling can be that another one is down.
    private async Task<bool> TryCancelAsync(CancellationToken cancellationToken)
    {
        var map = await _router.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var home = await Views.ReadAsync(map.MemberIds[0], cancellationToken).ConfigureAwait(false);
        var view = new StoreView([home], _router.Map.Roster);
        if (view.Roster.Home != home.Id) throw new LayoutChangedException();
        if (view.Roster.Plan is not { } plan) return false;
        if (plan.IsCancelled) return true;
        await ChangeRosterAsync(view, view.Roster with { Plan = plan with { IsCancelled = true } }).ConfigureAwait(false);
        return true;
    }

    private async Task<bool> TryRemoveAsync(string id, CancellationToken cancellationToken)
    {
        var view = await Views.ReadOthersAsync([id], cancellationToken).ConfigureAwait(false);
        if (view.Roster.Members.Contains(id))
        {
            (view, var last) = await CheckRemovalAsync(view, id, cancellationToken).ConfigureAwait(false);
            var roster = view.Roster with
            {
                Members = view.Roster.Members.Remove(id),
                Untried = view.Roster.Untried.Remove(id),
                Removed = view.Roster.Removed.Add(id, last),
            };
            await ChangeRosterAsync(view, roster).ConfigureAwait(false);
            LogRemoved(id);
            view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        }

        if (!view.Roster.Removed.ContainsKey(id) && Views.Find(id) is null) throw Unknown(id);

        // The others must know before the operator takes the database away.
        foreach (var member in view.Members.Where(member => member.Layout.Roster.Version < view.Roster.Version))
        {
            await Mover.ChangeAsync(view, SetRoster(member, view.Roster)).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Returns the view that allows a removal, and the position of the database's last event.</summary>
    private async Task<(StoreView View, FeedPosition Last)> CheckRemovalAsync(
        StoreView others, string id, CancellationToken cancellationToken)
    {
        StoreView view;
        try
        {
            view = await Views.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (GrowthRefusedException) when (others.Roster.Untried.Contains(id) && others.IsWhole)
        {
            // It has failed before its first move, and may never return. The mover needs it, so its work is done here.
            if (others.Roster.Plan is { IsCancelled: false }) GrowthRules.CheckNoPlan(others);
            if (MoveMachine.StopMoves(others) is not { } change) return (others, default);
            await Mover.ChangeAsync(others, change).ConfigureAwait(false);
            throw new LayoutChangedException();
        }

        var leaving = view.Find(id) ?? throw new LayoutChangedException();
        GrowthRules.CheckRemoval(view, leaving);
        return (view, leaving.Last);
    }

    private Task ChangeRosterAsync(StoreView view, Roster roster)
        => Mover.ChangeAsync(view, SetRoster(view.Home, roster with { Version = view.Roster.Version + 1 }));

    private static PlanSummary Summarize(List<MemberView> all, Plan plan, bool seals)
    {
        var own = all.Find(member => member.Id == plan.Request.Database)!.Layout.Held;
        var leavesLocks = plan.Request is { Action: PlanAction.Drain, Locks: LockMoves.None };
        return new PlanSummary([.. plan.Parts.Select(Describe)], leavesLocks ? own.Locks.Count : 0, seals);

        PlannedMove Describe(PlanPart part)
        {
            var (source, slots, locks) = (all.Find(member => member.Id == part.From)!, part.Units.WithoutLocks, part.Units.SlotsOfLocks);
            var held = source.Layout.Held.WithoutLocks;
            var records = source.Records * slots.Intersect(held).Count / Math.Max(1, held.Count);
            return new PlannedMove(part.From, part.To, $"{slots}", slots.Count, $"{locks}", locks.Count, records);
        }
    }

    private GrowthRefusedException Unknown(string id) => new(
        GrowthFault.NotFound,
        $"Unknown database '{id}'. Use one of {string.Join(", ", OpenIds)}. A new database must first be in the settings of every silo.");

    [LoggerMessage(Level = LogLevel.Information, Message = "A plan has begun: {Action} {Database}. It moves {Units} slots.")]
    private partial void LogPlanned(PlanAction action, string database, int units);

    [LoggerMessage(Level = LogLevel.Information, Message = "The database {Database} was removed from the store.")]
    private partial void LogRemoved(string database);
}
