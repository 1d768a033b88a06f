using System.Diagnostics;
using Actors.Cli.Output;
using Actors.Storage.Backups;

namespace Actors.Cli.Store;

/// <summary>Shows progress on standard error: a line for each step, and its amount. A terminal updates the amount in place.</summary>
internal sealed class ProgressLine : IProgress<StoreProgress>, IDisposable
{
    private const string ClearLine = "\r\u001b[K";

    private readonly Lock _gate = new();
    private readonly bool _inPlace = !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");
    private string? _step;
    private long _shownAt;
    private bool _hasAmount;

    private TimeSpan Interval => TimeSpan.FromSeconds(_inPlace ? 0.2 : 5);

    public void Report(StoreProgress value)
    {
        lock (_gate)
        {
            var isNew = value.Step != _step;
            if (!isNew && (value.Amount.Length == 0 || Stopwatch.GetElapsedTime(_shownAt) < Interval)) return;

            (_step, _shownAt) = (value.Step, Stopwatch.GetTimestamp());
            ClearAmount();
            if (isNew) Messages.Write($"{value.Step}.");
            else if (_inPlace) ShowAmount(value.Amount);
            else Messages.Write($"{value.Step}: {value.Amount}");
        }
    }

    public void Dispose()
    {
        lock (_gate) ClearAmount();
    }

    private void ShowAmount(string amount)
    {
        Console.Error.Write($"        {Cell.Clean(amount)}");
        _hasAmount = true;
    }

    private void ClearAmount()
    {
        if (_hasAmount) Console.Error.Write(ClearLine);
        _hasAmount = false;
    }
}
