using System.Text;

namespace Actors.Storage.Sqlite;

/// <summary>Keeps the high-water marks in the lock file, which a copy of the database file leaves as it is. A line has one.</summary>
internal sealed class LockFileWitness(FileStream file) : IStoreWitness
{
    private const int BytesMax = 64 * 1024;

    private readonly Lock _gate = new();

    public Task<IReadOnlyDictionary<string, string>> ReadAsync(CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult<IReadOnlyDictionary<string, string>>(Read());
    }

    // It is not flushed to the disk, because an older mark only notices less.
    public Task WriteAsync(string database, string mark, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var marks = Read();
            marks[database] = mark;
            var text = Encoding.ASCII.GetBytes(string.Concat(marks.Select(one => $"{one.Key} {one.Value}\n")));
            RandomAccess.Write(file.SafeFileHandle, text, fileOffset: 0);
            RandomAccess.SetLength(file.SafeFileHandle, text.Length);
        }

        return Task.CompletedTask;
    }

    private Dictionary<string, string> Read()
    {
        var bytes = new byte[Math.Min(RandomAccess.GetLength(file.SafeFileHandle), BytesMax)];
        var length = RandomAccess.Read(file.SafeFileHandle, bytes, fileOffset: 0);
        Dictionary<string, string> marks = [];
        foreach (var line in Encoding.ASCII.GetString(bytes, 0, length).Split('\n'))
        {
            if (line.Split(' ') is [var database, var mark]) marks.TryAdd(database, mark);
        }

        return marks;
    }
}
