namespace Actors.Jobs;

/// <summary>
/// Which jobs the silos have taken. Each request replaces its silo's report, so a lost reply or a new activation is corrected by the next.
/// </summary>
/// <param name="period">How often every silo asks.</param>
internal sealed class PullReports(TimeSpan period)
{
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly TimeSpan _silenceMax = (period * 2) + TimeSpan.FromSeconds(1);
    private readonly Dictionary<Guid, Report> _reports = [];

    internal void Replace(PullJobs request)
    {
        // The jobs that a lost silo has not started are still in the queue.
        foreach (var (silo, old) in _reports)
        {
            if (Time.GetElapsedTime(old.At) > _silenceMax) _reports.Remove(silo);
        }

        if (!_reports.TryGetValue(request.Silo, out var report)) _reports[request.Silo] = report = new Report();
        report.At = Time.GetTimestamp();
        report.Taken.Clear();
        Add(request.Silo, request.Taken);
        foreach (var demand in request.Classes) report.HoldPermits[demand.Name] = demand.HoldPermits;
    }

    internal void Add(Guid silo, IEnumerable<TakenJob> jobs)
    {
        foreach (var job in jobs) _reports[silo].Taken[(job.Name, job.Id)] = job;
    }

    internal bool IsTaken(string name, string id) => _reports.Values.Any(report => report.Taken.ContainsKey((name, id)));

    internal int CountOf(string name) => All().Count(job => job.Name == name);

    /// <summary>The jobs that use the room of each lock.</summary>
    internal ILookup<string, TakenJob> ByLock() => All().Where(job => job.Lock is not null).ToLookup(job => job.Lock!);

    /// <summary>Whether all silos that have the class declare these permits. During a deployment they may not.</summary>
    internal bool AreAgreed(JobDemand demand)
        => _reports.Values.All(report => report.HoldPermits.GetValueOrDefault(demand.Name, demand.HoldPermits) == demand.HoldPermits);

    private IEnumerable<TakenJob> All() => _reports.Values.SelectMany(report => report.Taken.Values);

    private sealed class Report
    {
        internal long At { get; set; }

        internal Dictionary<(string Name, string Id), TakenJob> Taken { get; } = [];

        internal Dictionary<string, int?> HoldPermits { get; } = [];
    }
}
