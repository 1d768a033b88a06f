using System.Diagnostics;

namespace Actors.Faults.Jobs;

/// <summary>Judges a drained backlog by the application's books and journals, and prints its figures.</summary>
internal static class BacklogJudge
{
    internal static async Task JudgeAsync(BacklogCluster cluster, Backlog backlog)
    {
        var journals = cluster.ReadJournals();
        var output = TestContext.Current.TestOutputHelper!;
        output.WriteLine($"Up to {backlog.Deepest} of {backlog.Acknowledged.Count} jobs waited. {backlog.Cancelled.Count} were cancelled.");
        output.WriteLine($"The largest heap after a collection had {journals.PeakHeap >> 20} MB.");
        var ofProcesses = journals.Attempts.CountBy(attempt => attempt.Process).Select(process => process.Value);
        output.WriteLine($"Attempts of each process: {string.Join(", ", ofProcesses)}. Kills cut off {journals.CutOff}.");

        var violations = CheckBooks(backlog, (await cluster.ReadBooksAsync()).FindAll(row => row.Name != PhasedJobs.Name));
        foreach (var name in backlog.Classes)
        {
            var attempts = journals.Attempts.FindAll(attempt => attempt.Job.Name == name);
            var (peak, limit) = Measure(name, [.. UntilFreezes(attempts, cluster.Freezes)], cluster.Limits);
            var seconds = Stopwatch.GetElapsedTime(attempts.Min(one => one.Begin), attempts.Max(one => one.Begin)).TotalSeconds;
            var rate = $"{attempts.Count} attempts in {seconds:F0} s, {attempts.Count / seconds:F0} a second";
            output.WriteLine($"{name}: {rate}. They used up to {peak.Length} of the limit of {limit}.");
            if (peak.Length > limit) violations.Insert(0, $"'{name}' has used {peak.Length} of its limit of {limit}:{Describe(peak)}");
        }

        var ranAnyway = journals.Attempts.Where(attempt => attempt.Begin > backlog.Cancelled.GetValueOrDefault(attempt.Job, long.MaxValue));
        violations.AddRange(ranAnyway.Select(attempt => $"{attempt.Job} has begun after it was cancelled."));
        Assert.True(violations.Count == 0, $"{violations.Count} violations:\n{string.Join('\n', violations.Take(20))}");
    }

    /// <summary>No limit holds for a silo that was declared dead. It runs its attempts on when it wakes.</summary>
    private static IEnumerable<Attempt> UntilFreezes(List<Attempt> attempts, Dictionary<long, long> freezes)
    {
        foreach (var attempt in attempts)
        {
            var frozenAt = freezes.GetValueOrDefault(attempt.Process.Id, long.MaxValue);
            if (attempt.Begin < frozenAt) yield return attempt with { End = Math.Min(attempt.End, frozenAt) };
        }
    }

    private static List<string> CheckBooks(Backlog backlog, List<BacklogJob> books)
    {
        var rows = books.CountBy(job => job).ToDictionary();
        List<string> violations = [];
        foreach (var job in backlog.Acknowledged)
        {
            rows.Remove(job, out var count);

            // A job that was cancelled while it ran may have written.
            var least = backlog.Cancelled.ContainsKey(job) ? 0 : 1;
            if (count < least || count > 1) violations.Add($"{job} has {count} rows.");
        }

        violations.AddRange(rows.Keys.Select(job => $"{job} has a row, but was not enqueued."));
        return violations;
    }

    private static (Attempt[] Peak, int Limit) Measure(string name, List<Attempt> attempts, BacklogLimits limits) => name switch
    {
        "slots" => (MostAtOnce(attempts.Where(KeepsSlotsAtStop).GroupBy(attempt => attempt.Process)), limits.Slots),
        "hold" => (MostAtOnce(attempts.GroupBy(attempt => attempt.Job.Tenant)), limits.Hold),
        "rate" => (MostAtOnce(attempts.Select(attempt => attempt with { End = attempt.Begin + Stopwatch.Frequency })), limits.Rate),
        _ => throw new ArgumentOutOfRangeException(nameof(name), name, "Unknown class."),
    };

    /// <summary>A silo of 0.6.0 that stops frees the slot of a job before its method has ended.</summary>
    private static bool KeepsSlotsAtStop(Attempt attempt) => !attempt.Process.Release.StartsWith("0.6.", StringComparison.Ordinal);

    private static Attempt[] MostAtOnce(IEnumerable<IEnumerable<Attempt>> groups) => groups.Select(MostAtOnce).MaxBy(peak => peak.Length)!;

    private static Attempt[] MostAtOnce(IEnumerable<Attempt> attempts)
    {
        var running = new PriorityQueue<Attempt, long>();
        Attempt[] most = [];
        foreach (var attempt in attempts.OrderBy(one => one.Begin))
        {
            while (running.TryPeek(out _, out var end) && end <= attempt.Begin) running.Dequeue();
            running.Enqueue(attempt, attempt.End);
            if (running.Count > most.Length) most = [.. running.UnorderedItems.Select(item => item.Element)];
        }

        return most;
    }

    /// <summary>Lists the attempts that began last, with times from the last beginning.</summary>
    private static string Describe(Attempt[] peak)
    {
        var last = peak.Max(attempt => attempt.Begin);
        return string.Concat(peak.OrderBy(attempt => attempt.Begin).TakeLast(25).Select(LineOf));

        string LineOf(Attempt attempt)
            => $"\n  {attempt.Job.Id} on {attempt.Process}, from {Offset(attempt.Begin):F1} to {Offset(attempt.End):F1} ms";

        double Offset(long timestamp) => Stopwatch.GetElapsedTime(last, timestamp).TotalMilliseconds;
    }
}
