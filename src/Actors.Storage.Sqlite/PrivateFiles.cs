namespace Actors.Storage.Sqlite;

/// <summary>
/// Creates files and folders that only the node's own user can read. Existing ones keep their mode, which may have been set on purpose.
/// On Windows they inherit the access list of their folder, as the manual says.
/// </summary>
internal static class PrivateFiles
{
    private const UnixFileMode OwnersFile = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    internal static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, OwnersFile | UnixFileMode.UserExecute);
    }

    /// <summary>Creates an empty database file if there is none. SQLite gives the files beside it the same mode.</summary>
    internal static void CreateDatabase(string path)
    {
        // An existing file is not opened: closing it would drop all locks that this process, and so SQLite, has on it.
        if (!File.Exists(path)) Open(path).Dispose();
    }

    /// <summary>Whether an open failed because another process has the file: EWOULDBLOCK of Linux or macOS, or Windows' error.</summary>
    internal static bool IsTaken(IOException exception) => exception.HResult is 11 or 35 or unchecked((int)0x80070020);

    /// <summary>Opens a file exclusively.</summary>
    internal static FileStream Open(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = OwnersFile;
        return new FileStream(path, options);
    }
}
