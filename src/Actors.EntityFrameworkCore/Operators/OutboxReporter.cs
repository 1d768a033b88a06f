using System.Threading.Channels;
using Actors.Calls;
using Actors.Outboxes;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the cluster that this process can answer for failed messages, so that operators find them. An outbox without any sends one
/// report at its start. The rules are in Actors.Runtime/Outboxes/README.md.
/// </summary>
internal sealed partial class OutboxReporter(
    string name, IOutboxProcess process, Func<OutboxCensus?> census, GrainCalls calls, ILogger logger)
    : IHostedLifecycleService, IDisposable
{
    /// <summary>By then a census has counted the failure, also one that had begun before it.</summary>
    private static readonly TimeSpan FailureMemory = TimeSpan.FromSeconds(25);

    private static readonly Backoff Retries = new(OutboxRules.ReportPeriod, TimeSpan.FromMinutes(1));

    /// <summary>The silo counts in real time, also while a test moves the application's clock.</summary>
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly CancellationTokenSource _stopping = new();
    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);
    private Task _running = Task.CompletedTask;
    private IOutboxProcess? _reference;
    private long? _counted;
    private long _failedAt;

    /// <summary>Returns how many of the tenants' databases cannot be read. They can have failed messages that nobody has counted.</summary>
    internal Func<int> CountUnreadable { get; init; } = static () => 0;

    private bool HasRecentFailure
    {
        get
        {
            var failedAt = Volatile.Read(ref _failedAt);
            return failedAt != 0 && Time.GetElapsedTime(failedAt) < FailureMemory;
        }
    }

    internal static OutboxReporter Create<TContext>(IServiceProvider provider, DbContextOutbox outbox)
        where TContext : DbContext
    {
        var census = () => outbox.Shards.Status.Census;
        var logger = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Actors.EntityFrameworkCore.Outbox");
        var name = OutboxRules.NameOf(provider.GetService<IHostEnvironment>()?.ApplicationName, typeof(TContext).Name);
        var process = new OutboxProcess<TContext>(outbox.CreateOutbox<TContext>(), outbox.Shards, logger);
        var reporter = new OutboxReporter(name, process, census, provider.GetRequiredService<GrainCalls>(), logger)
        {
            CountUnreadable = () => outbox.Shards.Unreadable.Count,
        };
        outbox.FailureStored += reporter.NoteFailure;
        return reporter;
    }

    /// <summary>Shows a failure to operators now, instead of after the next census.</summary>
    internal void NoteFailure()
    {
        var isNews = !HasRecentFailure;
        Volatile.Write(ref _failedAt, Time.GetTimestamp());
        if (isNews) _wakeUps.Writer.TryWrite(true);
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>By now the silo or the client has started.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        using var unshared = ExecutionContext.SuppressFlow();
        _running = Task.Run(() => RunAsync(_stopping.Token), CancellationToken.None);
        return Task.CompletedTask;
    }

    /// <summary>The last report stays, because the failed messages do.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A host can be disposed without a stop. The source has no timer, so it needs no disposal.</summary>
    public void Dispose() => _stopping.Cancel();

    private async Task RunAsync(CancellationToken stopping)
    {
        OutboxReport? reported = null;
        var failedReports = 0;
        while (true)
        {
            await PauseAsync(Retries.After(failedReports + 1), stopping).ConfigureAwait(false);
            if (CreateReport() is not { } report) continue;
            if (!report.NeedsAttention && report == reported) continue;

            try
            {
                await ReportAsync(report, stopping).ConfigureAwait(false);
                reported = report;
                failedReports = 0;
            }
            catch (Exception exception) when (!stopping.IsCancellationRequested)
            {
                // The report may have arrived, so the next one must be sent whatever it says.
                reported = null;
                failedReports++;
                LogUnreported(logger, report.NeedsAttention ? LogLevel.Warning : LogLevel.Debug, exception, name);
            }
        }
    }

    /// <summary>Returns null while nothing is known.</summary>
    private OutboxReport? CreateReport()
    {
        var (failed, unreadable) = (CountFailed(), CountUnreadable());
        return failed is null && unreadable == 0 ? null : new OutboxReport(name, failed ?? 0, unreadable);
    }

    /// <summary>Returns null until the table has been read. While it cannot be read, the last count stands.</summary>
    private long? CountFailed()
    {
        _counted = census()?.Failed ?? _counted;
        return HasRecentFailure ? Math.Max(_counted ?? 0, 1) : _counted;
    }

    /// <summary>Makes one attempt. Silos without the grain log each.</summary>
    private Task ReportAsync(OutboxReport report, CancellationToken stopping)
    {
        _reference ??= calls.Grains().CreateObjectReference<IOutboxProcess>(process);
        return calls.Grain<IOutboxGrain>(OutboxRules.GrainType, OutboxRules.GrainKey)
            .ReportAsync(report, _reference, stopping)
            .WaitAsync(OutboxRules.AnswerTimeout, stopping);
    }

    private async Task PauseAsync(TimeSpan pause, CancellationToken stopping)
    {
        await using var timer = Time.CreateTimer(_ => _wakeUps.Writer.TryWrite(true), state: null, pause, Timeout.InfiniteTimeSpan);
        await _wakeUps.Reader.ReadAsync(stopping).ConfigureAwait(false);
    }

    [LoggerMessage(
        Message = "The outbox {Outbox} cannot report to the cluster, so the console and 'actors doctor' may miss its failed messages. "
            + "Check that the silos can be reached, and that their version of Actors is not older than this application's.")]
    private static partial void LogUnreported(ILogger logger, LogLevel level, Exception exception, string outbox);
}
