namespace Actors.Storage;

/// <summary>The place of a record in the queue of its kind.</summary>
/// <param name="ReadyAt">From when scans find the record, by the database's clock. It is stored in whole microseconds.</param>
/// <param name="Lane">The lane, by which scans select or skip the record. "" is a lane too. Null: the record is in none.</param>
internal readonly record struct QueuePlace(DateTimeOffset ReadyAt, string? Lane)
{
    /// <summary>The maximum size of a lane's name, in bytes of UTF-8.</summary>
    internal const int LaneBytesMax = 512;

    /// <summary>Returns a time as every database stores it: in UTC, and in whole microseconds.</summary>
    internal static DateTimeOffset Truncate(DateTimeOffset time)
        => new(time.UtcTicks - (time.UtcTicks % TimeSpan.TicksPerMicrosecond), TimeSpan.Zero);
}
