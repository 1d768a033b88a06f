using System.Globalization;
using System.IO.Hashing;
using System.Text;
using Actors.Storage.Queries;

namespace Actors.Jobs;

/// <summary>
/// Writes and reads the index entries that are the queue. They are tags of the job's own row, so they change in one commit with it.
/// </summary>
internal static class QueueEntries
{
    // The length of a time or a lane, in hexadecimal digits.
    private const int Digits = 16;

    /// <summary>Returns the entries of a job: one in the order of its class, and one in its lane if it has one.</summary>
    internal static string[] Of(string name, QueuePlace? place)
    {
        if (place is null) return [];
        var position = $"{place.At.UtcTicks:x16}{place.Lock}";
        if (!place.IsInLane) return [ClassOf(name) + position];

        var lane = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(place.Lock ?? ""));
        return [ClassOf(name) + position, $"{LanesOf(name)}{lane:x16}{position}"];
    }

    /// <summary>Selects the oldest jobs of a class, or those from a time on.</summary>
    internal static EntryScan Oldest(string name, DateTimeOffset? from, int limit)
        => new($"{ClassOf(name)}{from?.UtcTicks:x16}", ClassOf(name) + EntryTags.Top, limit);

    /// <summary>Selects the oldest jobs of each lane, or of the lanes after one that <see cref="LaneOf"/> has returned.</summary>
    internal static GroupScan Heads(string name, string? after, int jobsMax, int lanesMax)
    {
        var from = after is null ? LanesOf(name) : after + EntryTags.Top;
        return new GroupScan(new EntryScan(from, LanesOf(name) + EntryTags.Top, jobsMax), LanesOf(name).Length + Digits, lanesMax);
    }

    internal static string LaneOf(string name, ScannedEntry head) => head.Entry[..(LanesOf(name).Length + Digits)];

    internal static QueuedJob ReadOldest(string name, ScannedEntry found) => Read(found, ClassOf(name).Length);

    internal static QueuedJob ReadHead(string name, ScannedEntry found) => Read(found, LanesOf(name).Length + Digits);

    private static string ClassOf(string name) => EntryTags.Of($"queue/{name}/");

    private static string LanesOf(string name) => EntryTags.Of($"lane/{name}/");

    private static QueuedJob Read(ScannedEntry found, int start)
    {
        var ticks = long.Parse(found.Entry.AsSpan(start, Digits), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        var at = new DateTimeOffset(ticks, TimeSpan.Zero);
        var name = found.Entry[(start + Digits)..];
        return new QueuedJob(found.Key, at, name.Length == 0 ? null : name, IsDue: at <= found.Now);
    }
}

/// <summary>A job in the queue.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="At">From when it may run.</param>
/// <param name="Lock">The lock that must have room for it, or null.</param>
/// <param name="IsDue">Whether its time has come, by the clock of its database.</param>
internal sealed record QueuedJob(string Id, DateTimeOffset At, string? Lock, bool IsDue);
