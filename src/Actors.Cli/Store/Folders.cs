using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Actors.Cli.Store;

/// <summary>Folders of backups and stores.</summary>
internal static partial class Folders
{
    /// <summary>Returns the full path of the argument DIR.</summary>
    internal static string Resolve(string? argument) => string.IsNullOrWhiteSpace(argument)
        ? throw new UsageException("DIR is empty. Use the path of a folder.")
        : Path.TrimEndingDirectorySeparator(Path.GetFullPath(argument));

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

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);
}
