namespace Actors.Records;

/// <summary>Asks the grain of one record for its changes, one call after the other. It hides failovers.</summary>
/// <param name="record">The record.</param>
/// <param name="places">Limits the reads that no caller waits for. A lost silo interrupts the waits of all its records at once.</param>
/// <param name="time">The clock of pauses.</param>
internal sealed class RecordPoller<T>(IObservedRecord<T> record, SemaphoreSlim places, TimeProvider time)
    where T : class
{
    // Each read has used up its own retries. One failure is also what a jump of the clock looks like.
    private const int FailedReadsMax = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    // Orleans times out a call earlier, unless its own host has ended.
    private static readonly TimeSpan WaitLimit = TimeSpan.FromSeconds(15);

    private long? _seen;
    private int _failedReads;
    private bool _hasWaitFailed;

    /// <summary>Returns the record, or null if there is nothing to tell yet.</summary>
    /// <param name="reads">Whether the record is needed now, even if it has not changed.</param>
    /// <param name="interrupted">Ends the wait for a change.</param>
    /// <exception cref="ActorsException">The request was refused, the first read has failed, or the service stays unavailable.</exception>
    internal async Task<Observation<T>?> NextAsync(bool reads, CancellationToken interrupted)
    {
        try
        {
            var observation = reads
                ? await record.ReadAsync(interrupted).ConfigureAwait(false)
                : await FollowAsync(interrupted).ConfigureAwait(false);
            _failedReads = 0;
            _seen = observation?.Version ?? _seen;
            return observation;
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return null;
        }
        catch (ActorsException exception) when (exception.IsTransient && _seen is not null && _failedReads + 1 < FailedReadsMax)
        {
            _failedReads++;
            return null;
        }
    }

    private async Task<Observation<T>?> FollowAsync(CancellationToken interrupted)
    {
        var pauses = false;
        if (_failedReads == 0)
        {
            try
            {
                var change = await record.WaitAsync(_seen!.Value, interrupted).WaitAsync(WaitLimit, interrupted).ConfigureAwait(false);
                _hasWaitFailed = false;
                return change;
            }
            catch (Exception exception) when (exception is not ActorsException && !interrupted.IsCancellationRequested)
            {
                // The read below meets a lasting cause again, and reports it. A silo that is short of memory refuses every wait.
                pauses = _hasWaitFailed;
                _hasWaitFailed = true;
            }
        }

        if (pauses) await Task.Delay(Pause, time, interrupted).ConfigureAwait(false);
        await places.WaitAsync(interrupted).ConfigureAwait(false);
        try
        {
            return await record.ReadAsync(interrupted).ConfigureAwait(false);
        }
        finally
        {
            places.Release();
        }
    }
}
