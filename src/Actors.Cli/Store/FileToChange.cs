using System.Runtime.InteropServices;
using System.Text;
using Actors.Storage.Backups;
using Actors.Storage.Sqlite.Backups;

namespace Actors.Cli.Store;

/// <summary>
/// A SQLite file that a command will change. If it is named by a link, this holds the owner lock beside the link, where a node with that
/// name takes it. The command takes the lock beside <see cref="RealPath"/>.
/// </summary>
internal sealed partial class FileToChange : IDisposable
{
    private const int PathMax = 4096;

    private readonly FileStream? _linkLock;

    internal FileToChange(string path)
    {
        var isLink = Paths.Exists(path) && new FileInfo(path).LinkTarget is not null;
        RealPath = isLink ? Follow(path) : path;
        var isNamedAsPart = Path.GetFileName(RealPath) == BackupManifest.FileOf(BackupManifest.Sqlite, 0);
        if (isNamedAsPart && File.Exists(Path.Combine(Path.GetDirectoryName(RealPath)!, BackupManifest.FileName)))
        {
            throw new UsageException(
                $"The file '{RealPath}' is in a backup, which this command would change. Run 'actors store restore', and use its result.");
        }

        if (RealPath != path) _linkLock = CommandLock.Take(path);
    }

    internal string RealPath { get; }

    public void Dispose() => _linkLock?.Dispose();

    // .NET removes ".." from a target by its text, which is wrong below a linked folder.
    private static string Follow(string link)
    {
        var real = new byte[PathMax];
        if (!OperatingSystem.IsWindows() && realpath(link, real) != 0) return Encoding.UTF8.GetString(real).Split('\0')[0];
        return File.ResolveLinkTarget(link, returnFinalTarget: true)!.FullName;
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint realpath(string path, [Out] byte[] real);
}
