using System.IO.Hashing;
using System.Text;
using Actors.Storage.Queries;

namespace Actors.Jobs;

/// <summary>
/// Writes and reads the index entries that are the queue. They are tags of the job's own row, so they change in one commit with it.
/// </summary>
internal static class QueueEntries
{
    private const int LaneLength = 16;

    /// <summary>Returns the entries of a job: one in its lane if it has one, and last one in the order of its class.</summary>
    internal static string[] Of(string name, QueuePlace? place)
    {
        if (place is null) return [];
        var position = QueuedEntry.WriteTime(place.At) + place.Lock;
        if (!place.IsInLane) return [QueuedEntry.Of(name) + position];
        return [LaneOf(name, place.Lock) + position, QueuedEntry.Of(name) + position];
    }

    /// <summary>Selects the oldest jobs of a class, or those from a time on.</summary>
    internal static EntryScan Oldest(string name, DateTimeOffset? from, int limit)
    {
        var queue = QueuedEntry.Of(name);
        return new EntryScan(from is { } time ? queue + QueuedEntry.WriteTime(time) : queue, queue + EntryTags.Top, limit);
    }

    /// <summary>Selects all jobs of a class whose time has come, and all others.</summary>
    internal static (EntryScan Due, EntryScan Later) SplitAt(string name, DateTimeOffset now)
    {
        var later = Oldest(name, now + TimeSpan.FromMicroseconds(1), int.MaxValue);
        return (later with { From = QueuedEntry.Of(name), To = later.From }, later);
    }

    /// <summary>Selects the jobs of a class that follow an entry, and have another time or lock.</summary>
    internal static EntryScan After(string name, string entry, int limit)
        => new($"{entry}\u0001", QueuedEntry.Of(name) + EntryTags.Top, limit);

    /// <summary>Selects the oldest jobs of one lane.</summary>
    internal static EntryScan Lane(string name, string? lockName, int limit)
        => new(LaneOf(name, lockName), LaneOf(name, lockName) + EntryTags.Top, limit);

    /// <summary>Selects the first job of each lane, or of the lanes after the one that has an entry.</summary>
    internal static GroupScan Heads(string name, string? after, int lanesMax)
    {
        var length = LanesOf(name).Length + LaneLength;
        var from = after is null ? LanesOf(name) : after[..length] + EntryTags.Top;
        return new GroupScan(new EntryScan(from, LanesOf(name) + EntryTags.Top, Limit: 1), length, lanesMax);
    }

    internal static QueuedJob ReadOldest(string name, ScannedEntry found) => Read(found, QueuedEntry.Of(name).Length);

    internal static QueuedJob ReadHead(string name, ScannedEntry found) => Read(found, LanesOf(name).Length + LaneLength);

    private static string LanesOf(string name) => EntryTags.Of($"lane/{name}/");

    private static string LaneOf(string name, string? lockName)
        => $"{LanesOf(name)}{XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(lockName ?? "")):x16}";

    private static QueuedJob Read(ScannedEntry found, int start)
    {
        var at = QueuedEntry.ReadTime(found.Entry.AsSpan(start));
        var name = found.Entry[(start + QueuedEntry.TimeLength)..];
        return new QueuedJob(found.Key, at, name.Length == 0 ? null : name, IsDue: at <= found.Now);
    }
}

/// <summary>A job in the queue.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="At">From when it may run.</param>
/// <param name="Lock">The lock that must have room for it, or null.</param>
/// <param name="IsDue">Whether its time has come, by the clock of its database.</param>
internal sealed record QueuedJob(string Id, DateTimeOffset At, string? Lock, bool IsDue);
