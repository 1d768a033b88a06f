using Actors.Hosting;
using Actors.Storage.Backups;

namespace Actors.Storage.Sqlite.Backups;

/// <summary>Restores a SQLite store under another name, so that a node finds either nothing or all of it, recovered.</summary>
internal sealed class SqliteRestore : IDisposable
{
    private static readonly string[] Suffixes = ["", "-wal", "-shm", "-journal"];

    private readonly string _path;
    private readonly FileStream _owner;

    /// <summary>Reserves the place of a store.</summary>
    internal SqliteRestore(string path)
    {
        _path = path;
        RequireEmpty();
        PrivateFiles.CreateFolder(Path.GetDirectoryName(path)!);
        _owner = CommandLock.Take(path);
    }

    /// <summary>Where the store is until <see cref="Complete"/>. Even when it is empty, this file is the mark that nodes refuse.</summary>
    internal string Draft => DraftOf(_path);

    /// <exception cref="ActorsSetupException">A restore to this place is not finished.</exception>
    internal static void RefuseMarked(string path)
    {
        if (!File.Exists(DraftOf(path))) return;
        throw new ActorsSetupException(Unfinished.Restore.Explain($"The file '{path}'", $"delete '{DraftOf(path)}'"))
        { IsTransient = true };
    }

    /// <summary>Creates the draft, or empties that of an earlier run.</summary>
    internal void Mark()
    {
        using var draft = PrivateFiles.Open(Draft);
        draft.SetLength(0);
        draft.Flush(flushToDisk: true);
        RemoveSideFiles();
    }

    internal void Unmark() => File.Delete(Draft);

    internal void Load(string backup)
    {
        using var source = File.OpenRead(backup);
        using var draft = PrivateFiles.Open(Draft);
        source.CopyTo(draft);
        draft.Flush(flushToDisk: true);
    }

    /// <summary>Puts the recovered and closed store in its place.</summary>
    internal void Complete()
    {
        // SQLite keeps its log if the last checkpoint fails. The recovery would be in it.
        if (File.Exists($"{Draft}-wal"))
        {
            throw new StoreTaskException(
                StoreTaskFault.Failed, $"'{Draft}' cannot be written completely. Check that the disk is not full.");
        }

        RequireEmpty();
        File.Move(Draft, _path, overwrite: false);
    }

    public void Dispose()
    {
        // The mark stays after a failure, but not the data, which may have filled the disk.
        if (File.Exists(Draft)) Mark();
        else RemoveSideFiles();
        _owner.Dispose();
    }

    // SQLite would apply the log of a deleted store to the restored one.
    private void RequireEmpty()
    {
        if (Suffixes.Select(suffix => _path + suffix).FirstOrDefault(Paths.Exists) is not { } found) return;
        throw new StoreTaskException(
            StoreTaskFault.Conflict,
            $"The target is not empty: '{found}' exists. Nothing was changed. Move the old store's files away, or use another folder.");
    }

    private static string DraftOf(string path) => $"{path}.restoring";

    private void RemoveSideFiles()
    {
        foreach (var suffix in Suffixes.Skip(1).Append(".lock")) File.Delete(Draft + suffix);
    }
}
