namespace Actors.Storage.Sqlite;

/// <summary>Options of the SQLite database.</summary>
internal sealed class SqliteStorageOptions
{
    /// <summary>
    /// The path of the database file. Its folder is created if it is missing. SQLite keeps files with the suffixes "-wal" and "-shm"
    /// beside it, and the node one with ".lock". Must be on a local disk, not on a network share. Default: "data/actors.db".
    /// </summary>
    public string Path { get; set; } = "data/actors.db";
}
