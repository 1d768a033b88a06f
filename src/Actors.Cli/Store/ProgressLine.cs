using Actors.Cli.Output;
using Actors.Storage.Backups;

namespace Actors.Cli.Store;

/// <summary>Shows progress on standard error: a line for each step, and its amount. A terminal updates the amount in place.</summary>
internal sealed class ProgressLine : IProgress<StoreProgress>, IDisposable
{
    private const string ClearLine = "\r\u001b[K";

    // The commands have no time limits, because a step takes as long as the store is large.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly Action<string> _write;
    private readonly TimeProvider _time;
    private readonly ITimer _stall;
    private readonly Lock _gate = new();
    private readonly bool _inPlace = !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "dumb");
    private StoreProgress? _last;
    private long _changedAt;
    private long _shownAt;
    private bool _hasAmount;

    internal ProgressLine(Action<string> write, TimeProvider time)
    {
        (_write, _time) = (write, time);
        _stall = time.CreateTimer(_ => ReportStall(), null, Patience, Patience);
    }

    private TimeSpan Interval => TimeSpan.FromSeconds(_inPlace ? 0.2 : 5);

    public void Report(StoreProgress value)
    {
        lock (_gate)
        {
            var isNew = value.Step != _last?.Step;
            if (value != _last)
            {
                (_last, _changedAt) = (value, _time.GetTimestamp());
                _stall.Change(Patience, Patience);
            }

            if (!isNew && (value.Amount.Length == 0 || _time.GetElapsedTime(_shownAt) < Interval)) return;

            _shownAt = _time.GetTimestamp();
            ClearAmount();
            if (isNew) _write($"{value.Step}.");
            else if (_inPlace) ShowAmount(value.Amount);
            else _write($"{value.Step}: {value.Amount}");
        }
    }

    public void Dispose()
    {
        _stall.Dispose();
        lock (_gate) ClearAmount();
    }

    private void ReportStall()
    {
        lock (_gate)
        {
            var waited = _time.GetElapsedTime(_changedAt);
            if (_last is null) return;
            ClearAmount();
            _write(
                $"{_last.Step}: waiting for the database or the disk for {waited.TotalSeconds:0} s. "
                + "If the store is small, check that they answer. It is safe to stop and repeat the command.");
        }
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
