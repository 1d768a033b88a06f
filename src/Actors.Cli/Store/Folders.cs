using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace Actors.Cli.Store;

/// <summary>Folders of backups and stores.</summary>
internal static partial class Folders
{
    /// <summary>Returns the full path of the argument DIR.</summary>
    internal static string Resolve(string? argument)
    {
        if (string.IsNullOrWhiteSpace(argument)) throw new UsageException("DIR is empty. Use the path of a folder.");
        RefuseAddress("DIR", argument);
        return Path.TrimEndingDirectorySeparator(Path.GetFullPath(argument));
    }

    /// <summary>Messages show paths, so an address must not become one: it may have a password.</summary>
    internal static void RefuseAddress(string name, string path)
    {
        if (!Address().IsMatch(path)) return;
        throw new UsageException($"{name} is the address of a database or server, but must be a path. For PostgreSQL, use --database.");
    }

    /// <summary>Puts the names in a folder on the disk. .NET cannot open a folder, and Windows has no such call.</summary>
    internal static void Flush(string folder)
    {
        const int readOnly = 0;
        if (OperatingSystem.IsWindows()) return;
        var descriptor = open(folder, readOnly);

        // A folder that we may only write to, such as a drop box, is left to the system's next flush.
        if (descriptor < 0) return;
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.FlushToDisk(handle);
    }

    [GeneratedRegex(@"^\s*[a-z][a-z0-9+:]+://|(^|[;\s])(host|server|password|pwd)\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex Address();

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);
}
