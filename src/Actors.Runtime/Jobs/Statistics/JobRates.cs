namespace Actors.Jobs;

/// <summary>Counts the jobs that succeed or fail on this silo, for each minute of the last hour.</summary>
internal sealed class JobRates(TimeProvider time)
{
    internal const int MinutesKept = 60;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Name, long Minute), (long Succeeded, long Failed)> _counts = [];
    private readonly Guid _silo = Guid.NewGuid();
    private readonly long _firstMinute = MinuteOf(time);

    internal static long MinuteOf(TimeProvider clock) => clock.GetUtcNow().ToUnixTimeSeconds() / 60;

    /// <summary>Counts a job if a write that is durable has made it succeed or fail.</summary>
    internal void Note(string name, JobStatus outcome)
    {
        if (outcome is not (JobStatus.Succeeded or JobStatus.Failed)) return;

        var key = (name, MinuteOf(time));
        lock (_lock)
        {
            var (succeeded, failed) = _counts.GetValueOrDefault(key);
            _counts[key] = outcome == JobStatus.Succeeded ? (succeeded + 1, failed) : (succeeded, failed + 1);
        }
    }

    /// <summary>Returns the last hour, and forgets what is older.</summary>
    internal JobRateReport Report()
    {
        var expired = MinuteOf(time) - MinutesKept;
        lock (_lock)
        {
            foreach (var key in _counts.Keys)
            {
                if (key.Minute <= expired) _counts.Remove(key);
            }

            var minutes = _counts.Select(one => new JobMinute(one.Key.Name, one.Key.Minute, one.Value.Succeeded, one.Value.Failed));
            return new JobRateReport(_silo, _firstMinute, [.. minutes]);
        }
    }
}
