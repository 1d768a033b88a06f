using Microsoft.Extensions.Logging;

namespace Actors.Outboxes;

/// <summary>
/// The processes that have reported failed messages. README.md in this folder has the rules. Use it only on the grain's scheduler.
/// </summary>
internal sealed partial class OutboxDirectory(TimeProvider time, ILogger logger)
{
    /// <summary>How long an outbox is shown after its last process has ended.</summary>
    internal static readonly TimeSpan Memory = TimeSpan.FromHours(24);

    /// <summary>A process that has not reported for this long is not asked, so that no list waits for it.</summary>
    internal static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    private readonly Dictionary<IOutboxProcess, Entry> _entries = [];

    internal void Note(OutboxReport report, IOutboxProcess process)
    {
        _entries.Remove(process);
        foreach (var other in EntriesOf(report.Outbox)) other.IsReplaced = true;
        if (report.NeedsAttention) _entries[process] = new Entry(report, process, time.GetUtcNow(), time.GetTimestamp());
        Forget();
    }

    internal async Task<OutboxDescription[]> ListAsync(CancellationToken cancellationToken)
    {
        Forget();
        var names = _entries.Values.Select(entry => entry.Report.Outbox).Distinct().Order(StringComparer.Ordinal).ToList();
        var outboxes = await Task.WhenAll(names.Select(name => DescribeAsync(name, cancellationToken)));
        return [.. outboxes.OfType<OutboxDescription>()];
    }

    /// <summary>Asks one process after the other, so that a single one acts. Each may have a database of its own.</summary>
    internal async Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken)
    {
        Forget();
        var entries = EntriesOf(action.Outbox);
        var running = entries.Where(IsRunning).ToList();
        if (entries.Count > 0 && running.Count == 0) return OutboxOutcome.NoProcess;

        var isInDoubt = false;
        foreach (var entry in running)
        {
            var outcome = await AskAsync(entry, (process, deadline) => process.ActAsync(action, deadline), cancellationToken);
            if (outcome == OutboxOutcome.Done) return outcome;
            isInDoubt |= outcome != OutboxOutcome.NotFound;
        }

        return isInDoubt ? OutboxOutcome.Unknown : OutboxOutcome.NotFound;
    }

    /// <summary>Instances that share a database return the same messages.</summary>
    private static OutboxFailures Merge(List<OutboxFailures> answers)
    {
        var messages = answers.SelectMany(answer => answer.Oldest).DistinctBy(message => message.Id).ToList();
        var count = Math.Max(messages.Count, answers.Max(answer => answer.Count));
        return new OutboxFailures(count, [.. messages.Take(OutboxFailures.ListedMax)])
        {
            Unreadable = [.. answers.SelectMany(answer => answer.Unreadable).Distinct().Order(StringComparer.Ordinal)],
        };
    }

    /// <summary>Returns null if the outbox needs no attention.</summary>
    private async Task<OutboxDescription?> DescribeAsync(string name, CancellationToken cancellationToken)
    {
        var entries = EntriesOf(name);
        var replies = await Task.WhenAll(entries.Where(IsRunning).Select(
            entry => AskAsync(entry, (process, deadline) => process.ListAsync(deadline), cancellationToken)));
        var answers = replies.OfType<OutboxFailures>().ToList();

        // Only now, because the processes have gone on reporting meanwhile.
        var latest = EntriesOf(name).FirstOrDefault() ?? entries[0];
        if (answers.Count > 0)
        {
            var failures = Merge(answers);
            return failures.NeedsAttention ? new OutboxDescription(name, IsAnswering: true, latest.ReportedAt, failures) : null;
        }

        // The latest report can only have been replaced by one that found no failed message.
        if (latest.IsReplaced) return null;
        return new OutboxDescription(name, IsAnswering: false, latest.ReportedAt, new OutboxFailures(latest.Report.Failed, []));
    }

    /// <summary>Returns the default if the process does not answer in time.</summary>
    private async Task<T?> AskAsync<T>(
        Entry entry, Func<IOutboxProcess, CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        try
        {
            return await ask(entry.Process, cancellationToken).WaitAsync(OutboxRules.AnswerTimeout, time, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            LogSilence(logger, exception, entry.Report.Outbox);
            return default;
        }
    }

    /// <summary>The latest report comes first, because its process is the most likely to answer.</summary>
    private List<Entry> EntriesOf(string outbox)
        => [.. _entries.Values.Where(entry => entry.Report.Outbox == outbox).OrderByDescending(entry => entry.Timestamp)];

    private bool IsRunning(Entry entry) => time.GetElapsedTime(entry.Timestamp) < SilenceMax;

    private void Forget()
    {
        foreach (var (process, entry) in _entries)
        {
            var keptFor = entry.IsReplaced ? SilenceMax : Memory;
            if (time.GetElapsedTime(entry.Timestamp) >= keptFor) _entries.Remove(process);
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "A process of the outbox {Outbox} has not answered.")]
    private static partial void LogSilence(ILogger logger, Exception exception, string outbox);

    private sealed record Entry(OutboxReport Report, IOutboxProcess Process, DateTimeOffset ReportedAt, long Timestamp)
    {
        /// <summary>Whether another process of the outbox has reported since.</summary>
        internal bool IsReplaced { get; set; }
    }
}
