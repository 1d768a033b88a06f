using System.Collections.Immutable;

namespace Actors.Subscriptions;

/// <summary>
/// Writes the reports of a lane, each as the difference between the window and the progress that is stored. So the next report repairs
/// one that was lost.
/// </summary>
internal sealed class LaneReports(int lane, long term, LaneWindow window)
{
    private Dictionary<(string Kind, string Key), FailedEvent> _backlogs = [];
    private TimeSpan _savedAt;
    private bool _wasIdle;

    /// <summary>The progress in the last reply.</summary>
    internal LaneProgress? Stored { get; private set; }

    /// <summary>Whether events were read or delivered since the last save.</summary>
    internal bool HasProgress { get; set; }

    /// <summary>A report that changes nothing.</summary>
    internal SyncLane Query() => new() { Lane = lane, Term = term, Epoch = Stored?.Epoch ?? 0, Reports = Stored?.Reports ?? 0 };

    /// <summary>Returns the report that saves the window, or null if that is not worth a write.</summary>
    internal SyncLane? Save(TimeSpan now, bool isStopping)
    {
        if (Stored is null) return null;

        window.AssertCovered();
        var backlogs = window.HeldKeys.Where(key => key.HasBacklog).Select(key => key.ToBacklog() with { Revision = RevisionOf(key.Name) });
        var changed = backlogs.Where(backlog => backlog != _backlogs.GetValueOrDefault((backlog.Kind, backlog.Key))).ToImmutableArray();
        var resolved = Stored.Failed.RemoveAll(backlog => window.Find(backlog) is { HasBacklog: true });
        var hasMoved = window.Position != Stored.Position;
        var hasNews = !changed.IsEmpty || !resolved.IsEmpty || (hasMoved && HasProgress);

        var isIdle = window.IsCaughtUp && !isStopping;
        var isOutdated = hasMoved && (!isIdle || now - _savedAt >= SubscriptionRules.IdleSavePeriod);
        var informsMonitor = !isStopping && (isOutdated || isIdle != _wasIdle);
        if (!hasNews && !informsMonitor) return null;
        return Query() with { Position = window.Position, Failed = changed, Resolved = resolved, IsIdle = isIdle };
    }

    /// <summary>Whether a reply continues the known progress: there was no seek, no new subscription and no restore of a backup.</summary>
    internal bool Continues(LaneProgress progress) => progress.Epoch == Stored?.Epoch && progress.Reports >= Stored.Reports;

    /// <summary>The failed events about which an operator has decided since the last reply.</summary>
    internal IEnumerable<FailedEvent> Decisions(LaneProgress progress)
        => progress.Failed.Where(backlog => backlog.Revision != RevisionOf((backlog.Kind, backlog.Key)));

    internal void Adopt(SyncLane report, LaneProgress progress, TimeSpan now)
    {
        if (progress.Failed != Stored?.Failed) _backlogs = progress.Failed.ToDictionary(backlog => (backlog.Kind, backlog.Key));
        Stored = progress;
        if (progress.Position == window.Position) HasProgress = false;
        if (report.Position is null) return;

        _savedAt = now;
        _wasIdle = report.IsIdle;
    }

    private int RevisionOf((string Kind, string Key) name) => _backlogs.GetValueOrDefault(name)?.Revision ?? 0;
}
