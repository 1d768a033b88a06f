namespace Actors.Cli.Store;

/// <summary>The progress of a plan on standard error. A terminal redraws it in place; a log gets a line every few seconds.</summary>
internal sealed class PlanBar(Action<string> write, TimeProvider time) : IDisposable
{
    private const string ClearLine = "\r\u001b[K";
    private const int Width = 30;

    private static readonly TimeSpan LogPeriod = TimeSpan.FromSeconds(5);

    private string? _note;
    private int? _loggedCount;
    private long _loggedAt;
    private bool _isDrawn;

    internal bool InPlace { get; init; } = !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");

    internal void Show(int moved, int total, string? stage)
    {
        var filled = total > 0 ? Math.Clamp(moved * Width / total, 0, Width) : 0;
        var line = $"[{new string('#', filled).PadRight(Width, '.')}] {moved} of {total} slots";
        if (InPlace)
        {
            Console.Error.Write($"{ClearLine}{line}{(stage is null ? "" : $", {stage}")}");
            _isDrawn = true;
        }
        else if (_loggedCount is null || (moved != _loggedCount && time.GetElapsedTime(_loggedAt) >= LogPeriod))
        {
            (_loggedCount, _loggedAt) = (moved, time.GetTimestamp());
            write(line);
        }
    }

    /// <summary>Writes a line above the bar, unless it is the same as the last. Null means that the last one no longer applies.</summary>
    internal void Note(string? note)
    {
        if (note == _note) return;
        _note = note;
        if (note is null) return;
        Clear();
        write(note);
    }

    public void Dispose() => Clear();

    private void Clear()
    {
        if (_isDrawn) Console.Error.Write(ClearLine);
        _isDrawn = false;
    }
}
