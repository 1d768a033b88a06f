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
        // A read-only connection would leave the files of the log behind.
        var address = new SqliteConnectionStringBuilder
        {
            DataSource = path,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = 5,
        };
        using var connection = new SqliteConnection(address.ToString());
        try
        {
            connection.Open();
            const string tables = "select count(*) from sqlite_schema where name in ('meta', 'record', 'slot_floor', 'receipt', 'event')";
            if (Scalar(connection, tables) is not 5L) return null;
            var retired = Scalar(connection, $"select value from meta where key = '{Retirement.Key}'") as string;
            return new StoreFile(Scalar(connection, "select 1 from record limit 1") is not null, Retirement.Parse(retired, path));
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode == SQLitePCL.raw.SQLITE_NOTADB)
        {
            return null;
        }
    }

    private static object? Scalar(SqliteConnection connection, string sql)
    {
        using var command = new SqliteCommand(sql, connection);
        return command.ExecuteScalar();
    }
}
