namespace Actors.Storage.Backups;

/// <summary>Tells a missing file from a missing right, which <see cref="File.Exists"/> does not.</summary>
internal static class Paths
{
    /// <exception cref="StoreTaskException">This user may not look.</exception>
    internal static bool Exists(string path)
    {
        try
        {
            File.GetAttributes(path);
            return true;
        }
        catch (Exception fault) when (fault is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
        catch (UnauthorizedAccessException fault)
        {
            throw Denied(path, fault);
        }
    }

    /// <summary>Only for a file that SQLite does not have open in this process: closing it would drop SQLite's locks.</summary>
    internal static void RequireReadable(string path)
    {
        try
        {
            File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete).Dispose();
        }
        catch (UnauthorizedAccessException fault) when (!Directory.Exists(path))
        {
            throw Denied(path, fault);
        }
    }

    internal static StoreTaskException Denied(string path, Exception cause) => new(
        StoreTaskFault.NotAllowed,
        $"Permission denied for '{path}'. Run the command as its owner, or give this user the rights to it and its folder.",
        cause);
}
