using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>The databases as one store: opens them, and watches over them until the store closes.</summary>
internal sealed partial class StoreMembers : IAsyncDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan OpenPause = TimeSpan.FromSeconds(1);

    private readonly IReadOnlyList<IStoreDriver> _databases;
    private readonly IStoreMember[] _members;
    private readonly SlotRouter _router;
    private readonly StoreOpening _opening;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _closing = new();
    private Task? _watching;
    private string? _loggedUnmeasured;

    internal StoreMembers(
        IReadOnlyList<IStoreDriver> databases,
        SlotRouter router,
        ClearTextGuard secrets,
        RecordStoreOptions options,
        TimeProvider time,
        ILogger logger)
    {
        Secrets = secrets;
        _router = router;
        _logger = logger;
        _databases = databases;
        _members = [.. databases.Select(database => database.Member)];
        _opening = new StoreOpening(databases, _members, router, logger)
        {
            BeforeCreate = options.BeforeCreate,
            ExpectedId = options.ExpectedId,
        };
        Leases = new LongLeases(options, time, logger);
        Marks = new HighWaterMarks(databases, router, logger)
        {
            RefusesOtherStore = options.IsProduction && string.IsNullOrWhiteSpace(options.ExpectedId),
        };
        Recovery = new StoreRecovery(_members, router, Leases, time, logger);
    }

    internal LongLeases Leases { get; }

    internal ClearTextGuard Secrets { get; }

    internal HighWaterMarks Marks { get; }

    internal StoreRecovery Recovery { get; }

    internal long EpochOf(RecordKey key)
    {
        var map = _router.Map;
        var database = map.ReaderOf(key);

        // Between two owners. The epochs only differ during a recovery, and a write in the earlier one conflicts.
        return database == SlotMap.None ? map.Members.Select(EpochOf).DefaultIfEmpty().Min() : EpochOf(database);
    }

    internal async Task OpenAsync(CancellationToken cancellationToken)
    {
        var down = await _opening.OpenAsync(cancellationToken).ConfigureAwait(false);
        if (_members[0].Witness is { } witness) await Marks.StartAsync(witness, cancellationToken).ConfigureAwait(false);
        await Recovery.AdvanceAsync(cancellationToken).ConfigureAwait(false);

        // A database that accepts no writes must not stop the start. The loop below repeats this, and logs a failure.
        await Secrets.MarkAllAsync(_members, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var closing = _closing.Token;
        using var flow = ExecutionContext.SuppressFlow();
        _watching ??= Task.Run(
            () => Task.WhenAll([WatchAsync(), MarkAsync(), KeepEncryptedAsync(), .. down.Select(OpenLaterAsync)]), CancellationToken.None);

        Task KeepEncryptedAsync() => Secrets.Encrypts
            ? RepeatAsync(() => Secrets.MarkAllAsync(_members, closing), OpenPause, Secrets.LogUnmarked, untilDone: false)
            : Task.CompletedTask;

        Task WatchAsync() => RepeatAsync(() => Recovery.AdvanceAsync(closing), StoreRecovery.Period, Recovery.LogFailed, untilDone: false);

        Task MarkAsync() => RepeatAsync(() => Marks.AdvanceAsync(closing), StoreRecovery.Period, Marks.LogFailed, untilDone: false);

        Task OpenLaterAsync(int i) => RepeatAsync(() => _opening.OpenLaterAsync(i, closing), OpenPause, _opening.LogDown, untilDone: true);
    }

    /// <summary>Starts a new epoch in all databases, and opens them first if they are not open.</summary>
    internal async Task<long> RecoverAsync(TimeSpan? hold, long? above, CancellationToken cancellationToken)
    {
        if (_watching is null)
        {
            foreach (var member in _members) member.DeferRecovery();
            await _opening.OpenAsync(cancellationToken).ConfigureAwait(false);
        }

        return await Recovery.RecoverAsync(hold, above, cancellationToken).ConfigureAwait(false);
    }

    internal async Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken)
    {
        var measuring = Task.WhenAll(_members.Select(member => MeasureAsync(member, cancellationToken)));
        var answers = await Task.WhenAll(_members.Select(member => AskAsync(member, cancellationToken))).ConfigureAwait(false);
        var usages = await measuring.ConfigureAwait(false);
        var map = _router.Map;
        var fault = await ExplainOwnersAsync(map, map.Members.Select(i => answers[i].Fault), cancellationToken).ConfigureAwait(false);
        DatabaseStatus[] databases =
        [
            .. answers.Select((answer, i) => GrowthStatus.Of(map, i, _databases[i].Id, answer.Fault) with { Usage = usages[i] }),
            .. map.Missing.Select(GrowthStatus.OfMissing),
        ];
        answers = [.. map.Members.Select(i => answers[i])];
        var epoch = map.Members.Select(EpochOf).DefaultIfEmpty().Max();

        // The oldest, in case a backup ended before it had told all databases.
        var backup = answers.Select(answer => answer.Report).MinBy(report => report?.BackupAt);
        var age = backup?.Now - backup?.BackupAt;
        var hold = Recovery.HoldLeft(epoch);
        return new StoreStatus(databases, epoch, StoreRecovery.Estimate(hold), backup?.BackupAt, age < TimeSpan.Zero ? TimeSpan.Zero : age)
        {
            Kind = _members[0].Kind,
            IsPaused = hold == StoreRecovery.Endless,
            Now = answers.Max(answer => answer.Report?.Now),
            Plan = GrowthStatus.PlanOf(map, answers.FirstOrDefault().Report?.Obstacle),
            Fault = fault,
        };
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested) return;
        await _closing.CancelAsync().ConfigureAwait(false);
        if (_watching is not null) await _watching.ConfigureAwait(false);
        _closing.Dispose();
    }

    // A store also runs without a host, so this is no hosted service.
    private async Task RepeatAsync(Func<Task> work, TimeSpan pause, Action<string> log, bool untilDone)
    {
        string? logged = null;
        while (!_closing.IsCancellationRequested)
        {
            await Task.Delay(pause, TimerGrid.Instance, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                await work().ConfigureAwait(false);
                if (untilDone) return;
            }
            catch (Exception exception)
            {
                if (exception.Message != logged && !_closing.IsCancellationRequested) log(exception.Message);
                logged = exception.Message;
            }
        }
    }

    private long EpochOf(int database) => _members[database].Epoch?.Number ?? 0;

    // Layouts that were read before and after a move look the same as a fault, but do not stay so.
    private async Task<string?> ExplainOwnersAsync(SlotMap map, IEnumerable<string?> faults, CancellationToken cancellationToken)
    {
        if (!map.Missing.IsEmpty || faults.Any(fault => fault is not null) || GrowthStatus.ExplainOwners(map) is not { } fault) return null;
        var again = await _router.RefreshAsync(cancellationToken).ConfigureAwait(false);
        return again.Layouts.All(layout => map.Layouts.GetValueOrDefault(layout.Key)?.Version == layout.Value.Version) ? fault : null;
    }

    private static async Task<(DatabaseReport? Report, string? Fault)> AskAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        try
        {
            var refresh = member.RefreshAsync(cancellationToken);
            return (await refresh.WaitAsync(AnswerTimeout, TimeProvider.System, cancellationToken).ConfigureAwait(false), null);
        }
        catch (TimeoutException)
        {
            return (null, $"It did not answer within {AnswerTimeout.TotalSeconds} s.");
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, exception.Message);
        }
    }

    // A database that cannot be measured may still work, so it is not reported as down for that.
    private async Task<DatabaseUsage?> MeasureAsync(IStoreMember member, CancellationToken cancellationToken)
    {
        if (member.Epoch is null) return null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            return await member.MeasureAsync(limit.Token).WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var isNew = Interlocked.Exchange(ref _loggedUnmeasured, exception.Message) != exception.Message;
            if (isNew) LogUnmeasured(_logger, member.Place, exception.Message);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Place} could not be measured, so its sizes are not shown. {Fault}")]
    private static partial void LogUnmeasured(ILogger logger, string place, string fault);
}
