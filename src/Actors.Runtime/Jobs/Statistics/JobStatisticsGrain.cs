using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Orleans.Concurrency;

namespace Actors.Jobs;

/// <summary>Shares its readings among all callers, and reads nothing without one. A second activation would only read twice.</summary>
[Reentrant, GrainType(JobStatistics.GrainType)]
internal sealed class JobStatisticsGrain(JobCounter counter, JobRates ownRates, StoreListings store, TimeProvider time)
    : Grain, IJobStatisticsGrain
{
    // The counts take longer the more jobs wait. So they take about a twentieth of the time.
    private const int Pause = 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly ClusterRates _rates = new();
    private readonly BacklogCounts _backlogs = new(store, time);
    private readonly SharedReading<ImmutableDictionary<string, TimeSpan>> _ages = new(counter.ReadAgesAsync, _ => PauseMax, time);
    private readonly SharedReading<List<JobStatistics>> _counts = new(
        counter.CountAsync, took => TimeSpan.FromTicks(Math.Clamp(took.Ticks * Pause, PauseMin.Ticks, PauseMax.Ticks)), time);

    public async Task<ImmutableArray<JobStatistics>> ListAsync(CancellationToken cancellationToken)
    {
        var classes = await _counts.GetAsync(cancellationToken);
        var minute = JobRates.MinuteOf(time);
        _rates.Replace(ownRates.Report(), minute);
        return _rates.AddTo(classes, minute);
    }

    public Task<ImmutableDictionary<string, TimeSpan>> ReadAgesAsync(CancellationToken cancellationToken)
        => _ages.GetAsync(cancellationToken);

    public async Task<ImmutableArray<StrandedSagas>> FindStrandedAsync(CancellationToken cancellationToken)
        => [.. await counter.FindStrandedAsync(_backlogs).WaitAsync(cancellationToken)];

    public Task ReportAsync(JobRateReport report, CancellationToken cancellationToken)
    {
        _rates.Replace(report, JobRates.MinuteOf(time));
        return Task.CompletedTask;
    }
}
