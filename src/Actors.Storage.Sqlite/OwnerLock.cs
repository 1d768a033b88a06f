using Actors.Hosting;

namespace Actors.Storage.Sqlite;

/// <summary>
/// Prevents a second node from using the same file. With SQLite's own locks, two writers would be safe, but slow and hard to diagnose.
/// The operating system releases the lock when the process ends, so the lock file is never removed.
/// </summary>
internal static class OwnerLock
{
    internal static FileStream Take(string databasePath)
    {
        var path = databasePath + ".lock";
        try
        {
            return PrivateFiles.Open(path);
        }
        catch (IOException exception) when (PrivateFiles.IsTaken(exception))
        {
            throw new ActorsSetupException(
                $"The database file '{databasePath}' is in use by another node, which holds the lock file '{path}'. Only one node can use a file. "
                + "Stop the other node, or configure another file. To run several nodes, use PostgreSQL.",
                exception)
            { IsTransient = true };
        }
    }
}
