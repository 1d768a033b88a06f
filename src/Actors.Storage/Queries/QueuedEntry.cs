using System.Globalization;

namespace Actors.Storage.Queries;

/// <summary>
/// The entry of a record that waits in a queue: <c>queue/{name}/{time}</c>, and any further text. It is the row's last tag. Such a record
/// is due at that time, although no sweeper finds it then.
/// </summary>
internal static class QueuedEntry
{
    /// <summary>The length of the time, which is in microseconds since 1970.</summary>
    internal const int TimeLength = 16;

    internal const string Index = "queue/";

    /// <summary>The beginning of the entries of one queue. Its name has no '/'.</summary>
    internal static string Of(string name) => EntryTags.Of($"{Index}{name}/");

    internal static string WriteTime(DateTimeOffset time)
        => ((time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond).ToString("D16", CultureInfo.InvariantCulture);

    internal static DateTimeOffset ReadTime(ReadOnlySpan<char> text)
        => DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(long.Parse(text[..TimeLength], CultureInfo.InvariantCulture));
}
