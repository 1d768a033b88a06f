using Actors.Storage.Backups;

namespace Actors.Cli.Store;

/// <summary>Reports the size of a file while a call that has no progress of its own writes it.</summary>
internal sealed class FileProgress : IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly Timer _timer;

    internal FileProgress(IProgress<StoreProgress> progress, string step, string path)
    {
        progress.Report(new StoreProgress(step));
        _timer = new Timer(Report, null, Period, Period);

        void Report(object? state)
        {
            if (new FileInfo(path) is { Exists: true } file) progress.Report(new StoreProgress(step, $"{file.Length / 1e6:N1} MB"));
        }
    }

    /// <summary>Waits for a report in progress, which would otherwise follow that of the next step.</summary>
    public void Dispose() => _timer.DisposeAsync().AsTask().Wait();
}
