using System.Diagnostics;
using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>The background work of one silo: it works off the plan, or only ends the pauses that another silo has left.</summary>
internal sealed partial class MoveWorker(SlotRouter router, StoreViews views, SlotMover mover, ILogger logger)
{
    private static readonly TimeSpan IdlePause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RescuePeriod = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TidyPeriod = TimeSpan.FromSeconds(30);

    private string? _obstacle;

    // The version of the roster for which no database had leftovers.
    private long _tidied;
    private long? _triedAt;

    internal Task RunAsync(Func<bool> isMover, CancellationToken stopping)
        => Task.WhenAll(MoveAsync(isMover, stopping), RescueAsync(stopping));

    /// <summary>Does one step. Returns whether the next one can follow at once.</summary>
    internal async Task<bool> StepAsync(CancellationToken cancellationToken)
    {
        var view = await views.ReadAsync(cancellationToken).ConfigureAwait(false);
        var step = MoveMachine.Next(view);
        try
        {
            if (step is not null) await mover.RunAsync(view, step, cancellationToken).ConfigureAwait(false);
        }
        catch (LayoutChangedException)
        {
            // Another silo, or a request, was first.
            return true;
        }

        _obstacle = null;
        var home = views.HostOf(view.Home.Id);
        if (view.Home.Obstacle is not null) await home.SetObstacleAsync(null, cancellationToken).ConfigureAwait(false);
        if (step is MoveStep.Change { Next.Roster.Plan: null } && view.Roster.Plan is { } plan) LogEnded(plan.Request.Database);
        return step is not null;
    }

    private async Task MoveAsync(Func<bool> isMover, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            var changed = router.Changed;
            try
            {
                if (isMover() && HasWork() && await StepAsync(stopping).ConfigureAwait(false)) continue;
            }
            catch (Exception exception)
            {
                if (!stopping.IsCancellationRequested) await ReportAsync(exception, stopping).ConfigureAwait(false);

                // The failed step may have changed a layout, which must not shorten the pause.
                changed = router.Changed;
            }

            await TidyAsync(stopping).ConfigureAwait(false);
            await changed.WaitAsync(IdlePause, TimerGrid.Instance, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A mover of 0.3.0 ends a plan without dropping its log, which has keys. Others can leave an empty one.</summary>
    private async Task TidyAsync(CancellationToken stopping)
    {
        if (router.Map is not { IsBusy: false, Roster.Version: var version } || version == _tidied) return;
        if (_triedAt is { } tried && Stopwatch.GetElapsedTime(tried) < TidyPeriod) return;
        try
        {
            var view = await views.ReadAsync(stopping).ConfigureAwait(false);
            if (!view.IsAtRest) return;
            var untidy = view.Members.Where(member => member.Indexes != MoveIndexes.None).ToList();
            foreach (var member in untidy) await views.HostOf(member.Id).DropIndexesAsync(stopping).ConfigureAwait(false);
            if (untidy.Count == 0) _tidied = version;
            else _triedAt = Stopwatch.GetTimestamp();
        }
        catch (Exception exception)
        {
            // The status shows a database that is down.
            LogNotTidied(exception.Message);
        }
    }

    // The request can have reached another silo.
    private bool HasWork()
    {
        if (!router.Map.IsBusy) router.RefreshSoon();
        return router.Map.IsBusy;
    }

    private async Task ReportAsync(Exception failure, CancellationToken stopping)
    {
        var obstacle = failure.Message;
        if (obstacle == _obstacle) return;
        _obstacle = obstacle;
        LogObstacle(failure as UnreachableException, obstacle);
        try
        {
            if (router.Map.Roster is not { } roster) return;
            await views.HostOf(roster.Home).SetObstacleAsync(obstacle, stopping).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // The status shows that this database is down.
            LogNotRecorded(exception.Message);
        }
    }

    private async Task RescueAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            // Before the map is read, so that no change is missed.
            var changed = router.Changed;
            var hasMove = router.Map.Layouts.Values.Any(layout => layout.Move is not null);
            if (!hasMove) await changed.WaitAsync(stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            await Task.Delay(RescuePeriod, TimeProvider.System, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (source, layout) in router.Map.Layouts)
            {
                if (layout.Move is not { IsIncoming: false, Stage: not MoveStage.Copying } move) continue;
                await RescueAsync(source, move.Peer, stopping).ConfigureAwait(false);
            }
        }
    }

    private async Task RescueAsync(string source, string target, CancellationToken stopping)
    {
        try
        {
            var view = await views.ReadPairAsync(source, target, stopping).ConfigureAwait(false);

            // No writer waits for a release.
            if (MoveMachine.Rescue(view) is { Awaits: null } change) await mover.ChangeAsync(view, change).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // The mover reports what lasts.
            LogNotRescued(exception.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The plan for the database {Database} has ended.")]
    private partial void LogEnded(string database);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Slots cannot be moved now. This is tried again. {Obstacle}")]
    private partial void LogObstacle(Exception? breach, string obstacle);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not record the obstacle of the plan. {Fault}")]
    private partial void LogNotRecorded(string fault);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not remove what a plan has left. This is tried again. {Fault}")]
    private partial void LogNotTidied(string fault);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not end the pause of a move. {Fault}")]
    private partial void LogNotRescued(string fault);
}
