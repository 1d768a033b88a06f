using Actors.Storage.Sqlite.Backups;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Import;

/// <summary>What a file of any release contains.</summary>
/// <param name="HasRecords">Whether it has a record.</param>
/// <param name="Retirement">Null unless it is retired.</param>
internal sealed record StoreFile(bool HasRecords, Retirement? Retirement)
{
    /// <summary>
    /// Returns null for a file that is no store. It takes no owner lock and changes nothing, whereas a <see cref="SqliteSession"/> would
    /// change the journal of another program's file.
    /// </summary>
    /// <exception cref="SqliteException">The file is damaged, or cannot be read.</exception>
    internal static StoreFile? Inspect(string path)
    {
        try
        {
            // A read-only connection would leave the files of the log behind.
            using var file = new SqliteFile(path, SqliteOpenMode.ReadWrite, waitSeconds: 5);
            const string tables = "select count(*) from sqlite_schema where name in ('meta', 'record', 'slot_floor', 'receipt', 'event')";
            if (file.Run(tables) is not 5L) return null;
            var retired = file.Run($"select value from meta where key = '{Retirement.Key}'") as string;
            return new StoreFile(file.Run("select 1 from record limit 1") is not null, Retirement.Parse(retired, path));
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode == SQLitePCL.raw.SQLITE_NOTADB)
        {
            return null;
        }
    }
}
