using System.Collections.Concurrent;
using System.Diagnostics;

namespace Actors.Tests.Support.Histories;

/// <summary>
/// The changes and reads of one entity. One writer makes the changes one after another, and repeats each until it is acknowledged. So the
/// states have a known order, and each has an interval in which it may have been current. State 0 is the absence before the first change.
/// </summary>
public sealed class ReadHistory
{
    private readonly List<Change> _changes = [new(long.MinValue, long.MinValue, Exists: false)];
    private readonly ConcurrentQueue<Read> _reads = new();

    public IReadOnlyCollection<Read> Reads => _reads;

    /// <summary>The number of the state that the next change makes. A state that exists contains its number.</summary>
    public int NextState => _changes.Count;

    public static long Now => Stopwatch.GetTimestamp();

    public void Add(Change change) => _changes.Add(change);

    public void Add(Read read) => _reads.Enqueue(read);

    /// <summary>Returns the reads that have broken their promise. Call it when the writer and the readers have ended.</summary>
    public List<string> Check()
    {
        var faults = new List<string>();
        var seenBy = new Dictionary<string, int>();
        var found = _reads.Where(read => read.State is not null).OrderBy(read => read.Ended).ToList();
        foreach (var read in _reads.OrderBy(read => read.Began))
        {
            // Whatever was acknowledged, or returned to any reader, before the oldest allowed moment was already current then.
            var oldest = read.Began - (long)(read.MaxAge.TotalSeconds * Stopwatch.Frequency);
            var acknowledged = _changes.FindLastIndex(change => change.Ended < oldest);
            var returned = found.TakeWhile(other => other.Ended < oldest).Max(other => other.State) ?? 0;
            var seen = read.Session is null ? 0 : Math.Max(seenBy.GetValueOrDefault(read.Session), read.OwnChange);
            var lowest = Math.Max(Math.Max(acknowledged, returned), seen);
            var highest = _changes.FindLastIndex(change => change.Began < read.Ended);

            // Absence has no number. The earliest one that fits restricts later reads least.
            var state = read.State ?? _changes.FindIndex(lowest, change => !change.Exists);
            if (state < lowest || state > highest) faults.Add($"{read} is not among the states {lowest} to {highest}.");
            else if (read.Session is not null) seenBy[read.Session] = state;
        }

        return faults;
    }

    /// <summary>Whether a later state was acknowledged before the read began, which shows that it came from a cache.</summary>
    public bool IsStale(Read read) => read.State is { } state && state + 1 < _changes.Count && _changes[state + 1].Ended < read.Began;

    public sealed record Change(long Began, long Ended, bool Exists);

    /// <param name="Level">The kind of reader, for reports.</param>
    /// <param name="Began">When it was sent.</param>
    /// <param name="Ended">When it was answered.</param>
    /// <param name="MaxAge">The age that it has accepted.</param>
    /// <param name="State">The number in the state; null if the entity did not exist.</param>
    /// <param name="Session">Names a reader that passes on the version that it has seen.</param>
    /// <param name="OwnChange">The state that this reader has made last.</param>
    public sealed record Read(string Level, long Began, long Ended, TimeSpan MaxAge, int? State, string? Session = null, int OwnChange = 0);
}
