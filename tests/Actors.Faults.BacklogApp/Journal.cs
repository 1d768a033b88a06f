using System.Diagnostics;
using System.Text;

namespace Actors.Faults.BacklogApp;

/// <summary>Records the attempts of this process with the machine's monotonic clock. It has no buffer, so it outlives a kill.</summary>
internal sealed class Journal(BacklogOptions options) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly FileStream _file = new(
        Path.Combine(options.Folder, $"{Environment.ProcessId}-{typeof(ActorsClient).Assembly.GetName().Version}.journal"),
        FileMode.CreateNew,
        FileAccess.Write,
        FileShare.Read,
        bufferSize: 0);

    private long _attempts;

    /// <summary>Returns the number of the attempt.</summary>
    internal long Begin(string name, string id, string tenant)
    {
        var attempt = Interlocked.Increment(ref _attempts);
        Write($"begin {attempt} {Stopwatch.GetTimestamp()} {name} {id} {tenant}");
        return attempt;
    }

    internal void End(long attempt) => Write($"end {attempt} {Stopwatch.GetTimestamp()}");

    internal void NoteHeap(long bytes) => Write($"heap {bytes}");

    public void Dispose() => _file.Dispose();

    private void Write(string line)
    {
        lock (_lock) _file.Write(Encoding.UTF8.GetBytes($"{line}\n"));
    }
}
