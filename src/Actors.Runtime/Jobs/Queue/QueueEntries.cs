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

        var lane = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(place.Lock ?? ""));
        return [$"{LanesOf(name)}{lane:x16}{position}", QueuedEntry.Of(name) + position];
    }

    /// <summary>Selects the oldest jobs of a class, or those from a time on.</summary>
    internal static EntryScan Oldest(string name, DateTimeOffset? from, int limit)
    {
        var queue = QueuedEntry.Of(name);
        return new EntryScan(from is { } time ? queue + QueuedEntry.WriteTime(time) : queue, queue + EntryTags.Top, limit);
    }

    /// <summary>Selects the oldest jobs of each lane, or of the lanes after one that <see cref="LaneOf"/> has returned.</summary>
    internal static GroupScan Heads(string name, string? after, int jobsMax, int lanesMax)
    {
        var from = after is null ? LanesOf(name) : after + EntryTags.Top;
        return new GroupScan(new EntryScan(from, LanesOf(name) + EntryTags.Top, jobsMax), LanesOf(name).Length + LaneLength, lanesMax);
    }

    internal static string LaneOf(string name, ScannedEntry head) => head.Entry[..(LanesOf(name).Length + LaneLength)];

    internal static QueuedJob ReadOldest(string name, ScannedEntry found) => Read(found, QueuedEntry.Of(name).Length);

    internal static QueuedJob ReadHead(string name, ScannedEntry found) => Read(found, LanesOf(name).Length + LaneLength);

    private static string LanesOf(string name) => EntryTags.Of($"lane/{name}/");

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
