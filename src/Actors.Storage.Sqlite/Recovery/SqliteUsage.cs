using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Actors.Storage.Sqlite;

/// <summary>Estimates the sizes of the tables from samples: SQLite knows neither their rows nor their pages without reading them.</summary>
internal static class SqliteUsage
{
    // Row ids have gaps where rows were deleted, mostly among the old ones. So each part of their range has its own sample.
    private const int Parts = 32;
    private const int SampleRows = 32;

    // Less than one commit needs for its pages in the log.
    private const long FreeBytesMin = 64 * 1024;

    private const string DiskFull = "Its disk is full. Free some space.";

    // The numbers stand for the columns of fixed size, and for the entries in the indexes. These repeat the key of a record.
    private const string RecordBytes = "octet_length(state) + 2 * octet_length(tags) + 3 * (octet_length(kind) + octet_length(key)) + 60";
    private const string ReceiptBytes = "octet_length(reply) + 95";
    private const string EventBytes =
        "octet_length(data) + coalesce(octet_length(metadata), 0) + octet_length(kind) + octet_length(key) + octet_length(type) + 45";

    internal static DatabaseUsage Measure(SqliteSession session, string path, string? lastWriteFault)
    {
        var free = FreeBytesOf(path);
        return session.Snapshot(() => new DatabaseUsage(
            Estimate(session, "record", RecordBytes), Estimate(session, "receipt", ReceiptBytes), Estimate(session, "event", EventBytes))
        {
            FreeBytes = free,
            WriteFault = free < FreeBytesMin ? DiskFull : lastWriteFault,
        });
    }

    /// <summary>Returns null unless the error concerns all writes.</summary>
    internal static string? ExplainWriteFault(SqliteException exception) => exception.SqliteErrorCode switch
    {
        raw.SQLITE_FULL => DiskFull,
        raw.SQLITE_READONLY => "Its file is read-only. Check its permissions, and how its disk is mounted.",
        raw.SQLITE_IOERR => "Its disk reports errors. Check the disk, and that no quota is reached.",
        _ => null,
    };

    private static long? FreeBytesOf(string path)
    {
        // On Windows, DriveInfo throws for a network path.
        if (path.StartsWith(@"\\", StringComparison.Ordinal)) return null;
        return new DriveInfo(path).AvailableFreeSpace;
    }

    private static TableSize Estimate(SqliteSession session, string table, string rowBytes)
    {
        if (session.Scalar($"select min(rowid) from {table}") is not long first) return default;
        var last = (long)session.Scalar($"select max(rowid) from {table}")!;
        var width = ((last - first) / Parts) + 1;
        var query =
            $"""
            select count(*), max(id), total(bytes)
            from (select rowid as id, {rowBytes} as bytes from {table} where rowid between $1 and $2 order by rowid limit {SampleRows})
            """;
        double rows = 0, bytes = 0;
        for (var from = first; from <= last; from += width)
        {
            var to = Math.Min(from + width - 1, last);
            using var sample = session.Query(query, from, to);
            sample.Read();
            var count = sample.GetInt64(0);
            var scale = count < SampleRows ? 1 : (double)(to - from + 1) / (sample.GetInt64(1) - from + 1);
            rows += count * scale;
            bytes += sample.GetDouble(2) * scale;
        }

        return new TableSize((long)Math.Round(rows), (long)bytes);
    }
}
