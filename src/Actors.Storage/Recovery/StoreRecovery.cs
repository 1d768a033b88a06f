using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Brings all databases to the same epoch, and holds grants until lost leases have ended. See README.md in this folder.</summary>
internal sealed partial class StoreRecovery(
    IReadOnlyList<IStoreMember> configured, SlotRouter router, LongLeases leases, TimeProvider time, ILogger logger)
{
    // A holder's clock may run 5 % slower than this one.
    private const double ClockRateBound = 1.05;

    internal static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>The hold of a paused store.</summary>
    internal static readonly TimeSpan Endless = TimeSpan.MaxValue;

    private volatile Countdown? _countdown;
    private bool _wasPaused;

    // Spares have epochs of their own, until they are added.
    private List<IStoreMember> Members => [.. router.Map.Members.Select(database => configured[database])];

    /// <summary>
    /// Returns zero if a grain that was loaded in this epoch may grant, and otherwise an estimate above zero. While any database is paused,
    /// that is <see cref="Endless"/> for every epoch.
    /// </summary>
    internal TimeSpan HoldLeft(long epoch)
    {
        if (IsPaused()) return Endless;
        if (epoch == 0) return TimeSpan.Zero;
        foreach (var database in router.Map.Members)
        {
            if (configured[database].Epoch is { IsHeld: false } ended && ended.Number == epoch) return TimeSpan.Zero;
        }

        if (_countdown is { } countdown && countdown.Epoch == epoch)
        {
            var left = countdown.Length - time.GetElapsedTime(countdown.Since);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }

        return HoldLength() + Period;
    }

    /// <summary>Returns the hold to report to callers. The end of a pause is unknown, so they retry soon.</summary>
    internal static TimeSpan Estimate(TimeSpan holdLeft) => holdLeft == Endless ? TimeSpan.FromSeconds(5) : holdLeft;

    /// <summary>Starts a new epoch in all databases, and returns it.</summary>
    internal async Task<long> RecoverAsync(TimeSpan? hold, long? above, CancellationToken cancellationToken)
    {
        // A member without slots may be lost, and only running silos can give it up. If it returns, it gets the epoch.
        if (!Lineup.HaveAllSlots(router.Map.Layouts.Values)) SlotRouter.RequireMembers(router.Map);
        var members = Members;
        var reports = await Task.WhenAll(members.Select(member => member.RefreshAsync(cancellationToken))).ConfigureAwait(false);
        var epoch = above is { } given
            ? await EpochAboveAsync(given, reports, cancellationToken).ConfigureAwait(false)
            : EpochByClock(members.Zip(reports));
        foreach (var (member, report) in members.Zip(reports)) leases.Learn(member, report);
        foreach (var member in members) await member.RecoverAsync(epoch, hold, pauses: false, cancellationToken).ConfigureAwait(false);
        StartCountdown();
        return epoch;
    }

    /// <summary>Does the next step of a recovery, if one is in progress. Otherwise it asks no database.</summary>
    internal async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        if (IsSettled()) return;
        var answers = await Task.WhenAll(Members.Select(member => TryRefreshAsync(member, cancellationToken))).ConfigureAwait(false);
        List<(IStoreMember, DatabaseReport)> reports = [.. answers.OfType<(IStoreMember, DatabaseReport)>()];
        foreach (var (member, report) in reports) leases.Learn(member, report);
        await AlignAsync(reports, cancellationToken).ConfigureAwait(false);
        foreach (var (member, _) in reports) await leases.RepeatAsync(member).ConfigureAwait(false);
        StartCountdown();
        ReportPause();
        if (_countdown is not { } countdown || HoldLeft(countdown.Epoch) > TimeSpan.Zero) return;

        var holding = Members.Where(member => member.Epoch is { IsHeld: true } held && held.Number == countdown.Epoch).ToList();
        foreach (var member in holding) await member.EndHoldAsync(countdown.Epoch, cancellationToken).ConfigureAwait(false);
        if (holding.Count > 0) LogEnded();
    }

    private bool IsPaused()
    {
        foreach (var database in router.Map.Members)
        {
            if (configured[database].Epoch is { IsPaused: true }) return true;
        }

        return false;
    }

    private void ReportPause()
    {
        var isPaused = IsPaused();
        if (isPaused && !_wasPaused) LogPaused();
        if (_wasPaused && !isPaused) LogResumed();
        _wasPaused = isPaused;
    }

    private bool IsSettled()
    {
        DatabaseEpoch? first = null;
        foreach (var database in router.Map.Members)
        {
            if (configured[database].Epoch is not { } epoch) continue;
            first ??= epoch;
            if (epoch.IsHeld || epoch.Number != first.Number) return false;
        }

        return true;
    }

    private static async Task<(IStoreMember, DatabaseReport)?> TryRefreshAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        try
        {
            return member.Epoch is null ? null : (member, await member.RefreshAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception exception) when (member.Server?.IsOutage(exception) is true)
        {
            // The others are recovered without it. The countdown waits until it has their epoch.
            return null;
        }
    }

    private static async Task AlignAsync(List<(IStoreMember Member, DatabaseReport Report)> answers, CancellationToken cancellationToken)
    {
        if (answers.DistinctBy(answer => answer.Report.Epoch.Number).Count() <= 1) return;
        var newest = answers.Select(answer => answer.Report.Epoch).MaxBy(epoch => epoch.Number)!;

        // A hold ends only after all had its epoch. So a database that is behind after that was restored, and has lost numbers above it.
        var epoch = newest.IsHeld ? newest.Number : EpochByClock(answers);
        foreach (var (member, _) in answers)
        {
            await member.RecoverAsync(epoch, newest.Hold, pauses: false, cancellationToken).ConfigureAwait(false);
        }
    }

    private static long EpochByClock(IEnumerable<(IStoreMember Member, DatabaseReport Report)> answers)
    {
        long epoch = 0;
        foreach (var (member, report) in answers)
        {
            var fault = Epochs.ExplainClock(member.Place, report.Now, report.Epoch.Number, report.LastEventAt);
            if (fault is not null) throw member.Refuse(fault, isTransient: true);
            epoch = Math.Max(epoch, Epochs.At(report.Now));
        }

        return epoch;
    }

    private async Task<long> EpochAboveAsync(long above, DatabaseReport[] reports, CancellationToken cancellationToken)
    {
        var versions = await Task.WhenAll(Members.Select(member => member.HighestVersionAsync(cancellationToken))).ConfigureAwait(false);
        var used = Math.Max(versions.Max(), reports.Max(report => report.Epoch.Number));
        var clock = reports.Max(report => Epochs.At(report.Now));
        var epoch = clock <= Epochs.Max ? Math.Max(above, clock) : above;
        if (epoch > used && epoch <= Epochs.Max) return epoch;
        throw configured[0].Refuse($"The number {above} cannot be used. No token was raised. Use one from {used + 1} to {Epochs.Max}.");
    }

    // Only when no database can still renew a lease from before the recovery.
    private void StartCountdown()
    {
        if (!router.Map.Missing.IsEmpty) return;
        var members = Members;
        if (members[0].Epoch is not { } first || members.Any(member => member.Epoch?.Number != first.Number)) return;
        if (members.All(member => member.Epoch is { IsHeld: false })) return;

        // A silo that has run through the restore can still add a longer lease.
        var length = HoldLength();
        var running = _countdown?.Epoch == first.Number ? _countdown : null;
        if (running?.Length >= length) return;

        // Once it has run out, grants have begun, and a longer lease is one of them.
        if (running is not null && time.GetElapsedTime(running.Since) >= running.Length) return;
        _countdown = new Countdown(first.Number, running?.Since ?? time.GetTimestamp(), length);
        LogHolding(Math.Ceiling(length.TotalSeconds), first.Number);
    }

    private TimeSpan HoldLength() => (Members.Max(member => member.Epoch?.Hold) ?? leases.Hold) * ClockRateBound;

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The store is recovering from a restore. No lock, role or partition is granted for {Seconds} s, so that earlier leases "
            + "end first. If their holders have stopped, 'actors store restored --hold' sets another time. New tokens, terms and versions "
            + "are above {Epoch}.")]
    private partial void LogHolding(double seconds, long epoch);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The store is paused, because it was restored or copied. Jobs, timers, schedules, sagas, deliveries and leases wait for "
            + "'actors store resume'. Its option --dry-run lists what is due. Without an API, add --database or --data.")]
    private partial void LogPaused();

    [LoggerMessage(Level = LogLevel.Information, Message = "The store was resumed.")]
    private partial void LogResumed();

    [LoggerMessage(Level = LogLevel.Information, Message = "The store has recovered. Locks, roles and partitions are granted again.")]
    private partial void LogEnded();

    [LoggerMessage(Level = LogLevel.Warning, Message = "The recovery of the store cannot continue yet. {Fault}")]
    internal partial void LogFailed(string fault);

    private sealed record Countdown(long Epoch, long Since, TimeSpan Length);
}
