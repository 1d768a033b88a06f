using Actors.Hosting;
using Actors.Storage.Backups;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Backups;

/// <summary>Keeps a command that changes a store apart from its node.</summary>
internal static class CommandLock
{
    /// <summary>Takes the owner lock beside this name of the file.</summary>
    internal static FileStream Take(string path)
    {
        try
        {
            return OwnerLock.Take(path);
        }
        catch (ActorsSetupException fault)
        {
            throw InUse(path, fault);
        }
        catch (UnauthorizedAccessException fault)
        {
            throw Paths.Denied(path, fault);
        }
        catch (IOException fault)
        {
            throw new StoreTaskException(
                StoreTaskFault.Failed, $"The folder of '{path}' cannot be written: {fault.Message}. Use a writable disk.", fault);
        }
    }

    /// <summary>A node that knows the file by another name has another lock file. SQLite notices every open connection.</summary>
    internal static void Exclude(SqliteSession session, string path)
    {
        try
        {
            session.Once("pragma locking_mode = exclusive");
            session.Transaction(static () => true);
        }
        catch (SqliteException fault) when (fault.SqliteErrorCode == SQLitePCL.raw.SQLITE_BUSY)
        {
            throw InUse(path, fault);
        }
    }

    /// <summary>Throws if a node has the file, under any name.</summary>
    internal static void RequireUnused(string path)
    {
        using var owner = Take(path);
        using var session = new SqliteSession(path);
        Exclude(session, path);
    }

    internal static StoreTaskException InUse(string path, Exception cause) => new(
        StoreTaskFault.Conflict, $"The file '{path}' is in use by a node or another program. Stop it, then repeat the command.", cause);
}
