using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Remembers the leases that are longer than the usual hold, so that a hold outlasts them. See "The hold" in README.md.</summary>
internal sealed partial class LongLeases(RecordStoreOptions options, TimeProvider time, ILogger logger)
{
    // It covers a job that runs once a month.
    private static readonly TimeSpan KeptFor = TimeSpan.FromDays(35);
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<(IStoreMember Member, long Epoch, int Minutes), long> _noted = new();
    private readonly ConcurrentDictionary<IStoreMember, int> _longestMinutes = new();
    private int _reportedMinutes;

    /// <summary>The length of a hold that an operator has not chosen, by the reports so far.</summary>
    internal TimeSpan Hold
    {
        get
        {
            var longest = TimeSpan.FromMinutes(_longestMinutes.Values.DefaultIfEmpty().Max());
            return options.IsRestoreHoldSet || longest < options.RestoreHold ? options.RestoreHold : longest;
        }
    }

    internal bool IsLong(TimeSpan lease) => lease > options.RestoreHold;

    internal void Learn(IStoreMember member, DatabaseReport report)
        => _longestMinutes[member] = EntriesOf(report).Select(entry => MinutesOf(entry.Key)).DefaultIfEmpty().Max();

    /// <summary>Call this before a long lease is written, so that a database that has the lease also has its length.</summary>
    internal async Task NoteAsync(IStoreMember member, TimeSpan lease)
    {
        var minutes = (int)Math.Ceiling(lease.TotalMinutes);
        Report(lease, minutes);
        if (!options.IsRestoreHoldSet) await RecordAsync(member, minutes).ConfigureAwait(false);
    }

    /// <summary>Records again what this silo has noted in earlier epochs, in any database: it can be lost, or the whole database.</summary>
    internal async Task RepeatAsync(IStoreMember member)
    {
        var earlier = _noted.Where(note => note.Key.Epoch < member.Epoch?.Number).ToList();
        var live = earlier.Where(note => time.GetElapsedTime(note.Value) < RepeatAfter + TimeSpan.FromMinutes(note.Key.Minutes));
        var minutes = live.Select(note => note.Key.Minutes).DefaultIfEmpty().Max();
        if (minutes > 0) await RecordAsync(member, minutes).ConfigureAwait(false);
        _longestMinutes.AddOrUpdate(member, minutes, (_, known) => Math.Max(known, minutes));
        foreach (var note in earlier) _noted.TryRemove(note);
    }

    private async Task RecordAsync(IStoreMember member, int minutes)
    {
        var epoch = member.Epoch?.Number ?? 0;
        if (member.Meta is not { } meta || IsNoted(member, epoch, minutes)) return;
        var key = string.Create(CultureInfo.InvariantCulture, $"{MetaKeys.LeaseMinutes}{minutes}");
        var usedAt = time.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);
        await meta.SetAsync(key, usedAt, CancellationToken.None).ConfigureAwait(false);
        _noted[(member, epoch, minutes)] = time.GetTimestamp();
    }

    /// <summary>Forgets the lengths that are no longer used. Not during a hold: the backup can be older than they are kept.</summary>
    internal async Task PurgeAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        if (member.Meta is not { } meta) return;
        var report = await member.RefreshAsync(cancellationToken).ConfigureAwait(false);
        if (report.Epoch.IsHeld) return;
        foreach (var (key, usedAt) in EntriesOf(report))
        {
            // By both clocks, because one can jump.
            var keptUntil = DatabaseReport.ParseTime(usedAt) + KeptFor;
            var isOld = report.Now > keptUntil && time.GetUtcNow() > keptUntil;
            if (isOld) await meta.RemoveAsync(key, usedAt, cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> EntriesOf(DatabaseReport report)
        => report.Meta.Where(entry => entry.Key.StartsWith(MetaKeys.LeaseMinutes, StringComparison.Ordinal));

    private static int MinutesOf(string key) => int.Parse(key.AsSpan(MetaKeys.LeaseMinutes.Length), CultureInfo.InvariantCulture);

    private bool IsNoted(IStoreMember member, long epoch, int minutes) => _noted
        .Where(note => note.Key.Member == member && note.Key.Epoch == epoch)
        .Any(note => note.Key.Minutes >= minutes && time.GetElapsedTime(note.Value) < RepeatAfter);

    private void Report(TimeSpan lease, int minutes)
    {
        if (minutes <= _reportedMinutes) return;
        _reportedMinutes = minutes;
        if (options.IsRestoreHoldSet) LogExceeds(Math.Ceiling(lease.TotalSeconds), options.RestoreHold.TotalSeconds);
        else LogExtends(minutes);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A lease lasts {Seconds} s, but Actors:Storage:RestoreHold is {HoldSeconds} s. After a restore or a failover, two "
            + "callers can hold it at once. Raise or remove the setting, or use a shorter TTL.")]
    private partial void LogExceeds(double seconds, double holdSeconds);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A lease lasts up to {Minutes} min. So after a restore or a failover, no lock or role is granted for that long. Backups "
            + "from before its first use do not know it: restore those with --hold. Or use a shorter TTL and renew it, or choose the time "
            + "with Actors:Storage:RestoreHold.")]
    private partial void LogExtends(int minutes);
}
