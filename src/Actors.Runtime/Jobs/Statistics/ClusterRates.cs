using System.Collections.Immutable;

namespace Actors.Jobs;

/// <summary>
/// Adds up the reports of all silos. Each report replaces its silo's last one, so a repeat counts nothing twice, and a new activation soon
/// has the whole hour of each living silo. The last report of a silo that has stopped stays until it is an hour old.
/// </summary>
internal sealed class ClusterRates
{
    private readonly Dictionary<Guid, JobRateReport> _reports = [];
    private long _firstMinute = long.MaxValue;

    internal void Replace(JobRateReport report, long currentMinute)
    {
        _reports[report.Silo] = report;
        _firstMinute = Math.Min(_firstMinute, report.FirstMinute);
        foreach (var (silo, old) in _reports)
        {
            if (old.Minutes.All(ended => ended.Minute <= currentMinute - JobRates.MinutesKept)) _reports.Remove(silo);
        }
    }

    /// <summary>Gives each class its rates. They leave out the minutes before any silo has counted, which would look idle.</summary>
    internal ImmutableArray<JobStatistics> AddTo(IEnumerable<JobStatistics> classes, long currentMinute)
    {
        var first = Math.Clamp(_firstMinute, currentMinute - JobRates.MinutesKept + 1, currentMinute);
        var byName = _reports.Values.SelectMany(report => report.Minutes).ToLookup(ended => ended.Name);
        return [.. classes.Select(WithRates)];

        JobStatistics WithRates(JobStatistics jobs)
        {
            var succeeded = new long[currentMinute - first + 1];
            var failed = new long[succeeded.Length];
            foreach (var ended in byName[jobs.Name].Where(ended => ended.Minute >= first))
            {
                // The clock of another silo can be ahead.
                var index = Math.Min(ended.Minute, currentMinute) - first;
                succeeded[index] += ended.Succeeded;
                failed[index] += ended.Failed;
            }

            return jobs with { SucceededPerMinute = [.. succeeded], FailedPerMinute = [.. failed] };
        }
    }
}
