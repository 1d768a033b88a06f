namespace Actors.Jobs;

/// <summary>
/// Counts the jobs of one class that use each lock: those that silos have taken, and those that were left with the lock or in its line. A
/// lane has room while they are fewer than its permits. The lock itself still decides who runs.
/// </summary>
internal sealed class Lanes
{
    private readonly HashSet<string> _taken = [];
    private readonly Dictionary<string, int> _used = [];
    private readonly Dictionary<string, string> _atLocks = [];
    private readonly Dictionary<string, int> _sizes = [];

    internal int TakenCount => _taken.Count;

    /// <summary>The locks that this knows more about than the reports of the silos tell.</summary>
    internal IEnumerable<string> Remembered => _atLocks.Values.Concat(_sizes.Keys);

    internal bool IsTaken(string id) => _taken.Contains(id);

    /// <summary>Returns how many jobs of a lane run at once. An operator can have given its semaphore another size.</summary>
    internal int SizeOf(string lane, int permits) => _sizes.GetValueOrDefault(lane, permits);

    internal int RoomOf(string lane, int permits) => SizeOf(lane, permits) - _used.GetValueOrDefault(lane);

    /// <summary>Counts again.</summary>
    /// <param name="taken">The jobs that all silos have taken.</param>
    /// <param name="atLocks">Jobs that a silo has just left with their locks, or in the lines of those.</param>
    internal void Count(IEnumerable<TakenJob> taken, IEnumerable<TakenJob> atLocks)
    {
        foreach (var job in atLocks) _atLocks[job.Id] = job.Lock!;

        _taken.Clear();
        _used.Clear();
        foreach (var job in taken)
        {
            _atLocks.Remove(job.Id);
            if (_taken.Add(job.Id) && job.Lock is { } lane) Use(lane);
        }

        foreach (var lane in _atLocks.Values) Use(lane);
    }

    /// <summary>Counts a job that is dealt.</summary>
    /// <param name="id">The job's id.</param>
    /// <param name="lane">The lane whose room it takes; null if it needs none, or has claimed its lock.</param>
    internal TakenJob Take(string id, string? lane)
    {
        _taken.Add(id);
        _atLocks.Remove(id, out var claimed);
        if (lane is not null) Use(lane);
        return new TakenJob(id, lane ?? claimed);
    }

    /// <summary>Returns the jobs that were left with a lock, or in its line.</summary>
    internal List<string> ListAt(string lane) => [.. _atLocks.Where(job => job.Value == lane).Select(job => job.Key)];

    /// <summary>Takes what a lock has said about itself.</summary>
    /// <param name="lane">The lock.</param>
    /// <param name="size">Its size, if that differs from the declared one; otherwise null.</param>
    /// <param name="gone">Jobs that it no longer knows, such as those that were cancelled.</param>
    internal void Learn(string lane, int? size, IEnumerable<string> gone)
    {
        foreach (var id in gone) _atLocks.Remove(id);
        if (size is { } permits) _sizes[lane] = permits;
        else _sizes.Remove(lane);
    }

    private void Use(string lane) => _used[lane] = _used.GetValueOrDefault(lane) + 1;
}
