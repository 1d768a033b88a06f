using static Actors.Storage.MoveStep;

namespace Actors.Storage;

/// <summary>Carries out the steps of <see cref="MoveMachine"/>.</summary>
internal sealed class SlotMover(Func<string, ISlotHost> hostOf, Func<string, IStoreMember> memberOf)
{
    private const int PassesMax = 3;

    // A pass that takes this part of the longest pause leaves enough room for a slower one.
    private const double QuickPass = 0.25;

    private static readonly TimeSpan IndexPatience = TimeSpan.FromSeconds(10);

    /// <exception cref="LayoutChangedException">The view is outdated.</exception>
    internal Task RunAsync(StoreView view, MoveStep step, CancellationToken cancellationToken) => step switch
    {
        Change { Awaits: { } target } change => ReleaseAsync(view, change, target, cancellationToken),
        Change change => ChangeAsync(view, change),
        AddIndexes { Member.Id: var id } => IndexAsync(view, id, hostOf(id).AddIndexesAsync(cancellationToken), cancellationToken),
        DropIndexes { Member.Id: var id } => IndexAsync(view, id, hostOf(id).DropIndexesAsync(cancellationToken), cancellationToken),
        CopyOldReceipts copy => CopyOldReceiptsAsync(view, copy, cancellationToken),
        Begin begin => BeginAsync(view, begin, cancellationToken),
        Copy copy => CopyAsync(view, copy, cancellationToken),
        Complete complete => CompleteAsync(view, complete, cancellationToken),
        Repair repair => RepairAsync(view, repair, cancellationToken),
        Delete delete => DeleteAsync(view, delete, cancellationToken),
        Recover recover => memberOf(recover.Member.Id).RecoverAsync(recover.Epoch, hold: null, pauses: false, cancellationToken),
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    internal Task ChangeAsync(StoreView view, Change change)
        => hostOf(change.Member.Id).ChangeAsync(change.Member, change.Next, view.LockOwnersBeside(change.Member.Id));

    private async Task ReleaseAsync(StoreView view, Change release, MemberView target, CancellationToken cancellationToken)
    {
        await hostOf(target.Id).WaitForStandbysAsync(target, view.Roster.Plan, cancellationToken).ConfigureAwait(false);
        await ChangeAsync(view, release).ConfigureAwait(false);
    }

    private async Task IndexAsync(StoreView view, string id, Task building, CancellationToken cancellationToken)
    {
        var patience = Task.Delay(IndexPatience, TimeProvider.System, cancellationToken);
        if (await Task.WhenAny(building, patience).ConfigureAwait(false) != building)
        {
            var obstacle = $"The database {id} is building or dropping the indexes for moves. This waits for its open transactions "
                + "(pg_stat_activity), and can take minutes in a large store.";
            await hostOf(view.Home.Id).SetObstacleAsync(obstacle, cancellationToken).ConfigureAwait(false);
        }

        await building.ConfigureAwait(false);
    }

    private async Task CopyOldReceiptsAsync(StoreView view, CopyOldReceipts step, CancellationToken cancellationToken)
    {
        var job = JobOf(step.Source, step.Then.Member, yields: true);
        await hostOf(job.Target.Id).CopyOldReceiptsAsync(job, step.Plan.Id, cancellationToken).ConfigureAwait(false);
        await ChangeAsync(view, step.Then).ConfigureAwait(false);
    }

    private async Task BeginAsync(StoreView view, Begin step, CancellationToken cancellationToken)
    {
        var units = await hostOf(step.Source.Id).FitAsync(step.Source, step.Units, cancellationToken).ConfigureAwait(false);
        await ChangeAsync(view, LayoutChanges.BeginMove(step, units)).ConfigureAwait(false);
    }

    /// <summary>Each pass has less to copy, and the last one shows how long the pause will be.</summary>
    private async Task CopyAsync(StoreView view, Copy step, CancellationToken cancellationToken)
    {
        var took = TimeSpan.MaxValue;
        for (var pass = 0; pass < PassesMax && took > step.PauseMax * QuickPass; pass++)
        {
            var job = JobOf(step.Source, step.Then.Member, yields: true);
            await hostOf(job.Target.Id).CopyAsync(job, step.Source.Layout.Move!.Units, cancellationToken).ConfigureAwait(false);
            took = job.Pace.Worked;
        }

        await ChangeAsync(view, took > step.PauseMax ? LayoutChanges.SetBack(step.Source) : step.Then).ConfigureAwait(false);
    }

    private async Task CompleteAsync(StoreView view, Complete step, CancellationToken cancellationToken)
    {
        var source = step.Then.Member;
        using var overdue = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        overdue.CancelAfter(step.PauseMax);
        try
        {
            var job = JobOf(source, step.Target, yields: false);
            await hostOf(step.Target.Id).CopyAsync(job, source.Layout.Move!.Units, overdue.Token).ConfigureAwait(false);
            await ChangeAsync(view, step.Then).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not LayoutChangedException)
        {
            // Writers need not wait until the pause is overdue. If the units were given after all, this change fails.
            await ChangeAsync(view, LayoutChanges.SetBack(source)).ConfigureAwait(false);
            if (!overdue.IsCancellationRequested) throw;
        }
    }

    private async Task RepairAsync(StoreView view, Repair step, CancellationToken cancellationToken)
    {
        var job = JobOf(step.Source, step.Then.Member, yields: false);
        await hostOf(job.Target.Id).CopyAsync(job, step.Units, cancellationToken).ConfigureAwait(false);
        await ChangeAsync(view, step.Then).ConfigureAwait(false);
    }

    private async Task DeleteAsync(StoreView view, Delete step, CancellationToken cancellationToken)
    {
        var member = step.Then.Member;
        await hostOf(member.Id).DeleteAsync(member, step.Units, new Pace(yields: true), cancellationToken).ConfigureAwait(false);
        await ChangeAsync(view, step.Then).ConfigureAwait(false);
    }

    private CopyJob JobOf(MemberView source, MemberView target, bool yields) => new(hostOf(source.Id), source, target, new Pace(yields));
}
