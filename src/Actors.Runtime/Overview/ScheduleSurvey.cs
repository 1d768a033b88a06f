using System.Collections.Immutable;
using Actors.Records;
using Actors.Schedules;
using Actors.Storage;

namespace Actors.Overview;

/// <summary>
/// Judges all schedules. No index has their warnings or the outcomes of their runs, so it reads each, and the more there are, the less
/// often. Use it only on a grain's scheduler.
/// </summary>
internal sealed class ScheduleSurvey(StoreListings store, RunOutcomes outcomes, TimeProvider time)
{
    private const int NamedMax = 100;
    private const int PageSize = 100;

    private static readonly TimeSpan PausePerSchedule = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    private Survey? _last;
    private Task<Survey>? _reading;

    internal async Task<ImmutableArray<Finding>> FindAsync()
    {
        if (_reading is null && _last is { } fresh && IsFresh(fresh)) return fresh.Findings;

        // With many schedules, a reading takes longer than a caller waits. So the last one serves for another pause.
        var reading = _reading ??= ReadAsync();
        if (!reading.IsCompleted && _last is { } recent && IsFresh(recent, pauses: 2)) return recent.Findings;

        // After a failure, no earlier survey may pass for the current one.
        _last = null;
        try
        {
            _last = await reading;
        }
        finally
        {
            if (_reading == reading) _reading = null;
        }

        // A survey that ended long before this call, because nobody has asked since, is repeated.
        return IsFresh(_last) ? _last.Findings : await FindAsync();
    }

    private bool IsFresh(Survey survey, int pauses = 1)
    {
        var pause = Math.Clamp(PausePerSchedule.Ticks * survey.Schedules, PauseMin.Ticks, PauseMax.Ticks);
        return time.GetElapsedTime(survey.At).Ticks < pause * pauses;
    }

    private async Task<Survey> ReadAsync()
    {
        var schedules = 0;
        List<Finding> findings = [];
        Dictionary<FindingCode, long> counts = [];
        var rows = RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.Schedule }, CancellationToken.None);
        await foreach (var page in rows.Chunk(PageSize))
        {
            schedules += page.Length;
            var described = await outcomes.DescribeAsync(page, CancellationToken.None);
            foreach (var finding in described.SelectMany(ScheduleFindings.Of))
            {
                counts[finding.Code] = counts.GetValueOrDefault(finding.Code) + 1;
                if (counts[finding.Code] <= NamedMax) findings.Add(finding);
            }
        }

        var large = counts.Where(count => count.Value > NamedMax);
        var more = large.Select(count => ScheduleFindings.OfMore(count.Key, count.Value - NamedMax));
        return new Survey([.. findings, .. more], schedules, time.GetTimestamp());
    }

    private sealed record Survey(ImmutableArray<Finding> Findings, int Schedules, long At);
}
