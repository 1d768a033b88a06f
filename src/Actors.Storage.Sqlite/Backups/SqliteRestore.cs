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
        try
        {
            _owner = OwnerLock.Take(path);
        }
        catch (ActorsSetupException fault)
        {
            throw new StoreTaskException(StoreTaskFault.Conflict, $"A node or another restore is using '{path}'. Stop it first.", fault);
        }

        RemoveDraft();
    }

    /// <summary>Where the store is until <see cref="Complete"/>.</summary>
    internal string Draft => $"{_path}.restoring";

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
        RemoveDraft();
        _owner.Dispose();
    }

    // SQLite would apply the log of a deleted store to the restored one.
    private void RequireEmpty()
    {
        if (Suffixes.Select(suffix => _path + suffix).FirstOrDefault(Path.Exists) is not { } found) return;
        throw new StoreTaskException(
            StoreTaskFault.Conflict,
            $"The target is not empty: '{found}' exists. Nothing was changed. Move the old store's files away, or use another folder.");
    }

    private void RemoveDraft()
    {
        foreach (var suffix in Suffixes.Append(".lock")) File.Delete(Draft + suffix);
    }
}
