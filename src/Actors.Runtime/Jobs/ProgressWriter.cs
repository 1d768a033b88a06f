using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Stores the newest progress of one attempt of a job. Create it on the scheduler of the saga's grain.</summary>
internal sealed class ProgressWriter(SagaCommitter committer, SagaLog log, CancellationToken stopping)
{
    /// <summary>It spares the store, and so passes also while a test holds the silo's clock.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private readonly TaskScheduler _grain = TaskScheduler.Current;
    private readonly Lock _gate = new();
    private JobProgress? _unwritten;
    private bool _isWriting;
    private bool _isClosed;

    /// <summary>Can be called from any thread, and does not wait.</summary>
    internal void Report(JobProgress progress)
    {
        lock (_gate)
        {
            if (_isClosed) return;
            _unwritten = progress;
            if (_isWriting) return;
            _isWriting = true;
        }

        _ = Task.Factory.StartNew(WriteAllAsync, stopping, TaskCreationOptions.DenyChildAttach, _grain).Unwrap();
    }

    /// <summary>Stores the last report. Later ones come from a method that has outlived its attempt, and are ignored.</summary>
    internal Task CloseAsync()
    {
        lock (_gate) _isClosed = true;
        return Take() is { } last ? WriteAsync(last) : Task.CompletedTask;
    }

    private JobProgress? Take()
    {
        lock (_gate)
        {
            var progress = _unwritten;
            _unwritten = null;
            _isWriting = progress is not null;
            return progress;
        }
    }

    private async Task WriteAllAsync()
    {
        while (!stopping.IsCancellationRequested && Take() is { } progress)
        {
            await WriteAsync(progress);
            await Task.Delay(Pause, TimeProvider.System, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task WriteAsync(JobProgress progress)
    {
        try
        {
            await committer.CommitAsync(context => JobMachine.Report(context, progress));
        }
        catch (RecordFaultException exception)
        {
            log.ProgressLost(exception);
        }
    }
}
