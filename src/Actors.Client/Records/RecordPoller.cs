using Orleans.Serialization;

namespace Actors.Records;

/// <summary>Asks the grain of one record for its changes, one call after the other. It hides failovers and silos of 0.4.0.</summary>
internal sealed class RecordPoller<T>(IObservedRecord<T> record, TimeProvider time)
    where T : class
{
    // Each call has used up its own retries. One failure is also what a jump of the clock looks like.
    private const int FailuresMax = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // An earlier silo logs each call that it does not know.
    private static readonly TimeSpan EarlierSiloMemory = TimeSpan.FromMinutes(1);

    private long? _seen;
    private long? _metEarlierSilo;
    private int _failures;

    private bool IsOnEarlierSilo => _metEarlierSilo is { } met && time.GetElapsedTime(met) < EarlierSiloMemory;

    /// <summary>Returns the record, or null if there is nothing to tell yet.</summary>
    /// <param name="reads">Whether the record is needed now, even if it has not changed.</param>
    /// <param name="interrupted">Ends the wait for a change.</param>
    /// <exception cref="ActorsException">The request was refused, the first read has failed, or the service stays unavailable.</exception>
    internal async Task<Observation<T>?> NextAsync(bool reads, CancellationToken interrupted)
    {
        try
        {
            var observation = await CallAsync(reads || _failures > 0, interrupted).ConfigureAwait(false);
            _failures = 0;
            _seen = observation?.Version ?? _seen;
            return observation;
        }
        catch (OperationCanceledException) when (interrupted.IsCancellationRequested)
        {
            return null;
        }
        catch (ActorsException exception) when (exception.IsTransient && _seen is not null && _failures + 1 < FailuresMax)
        {
            _failures++;
            return null;
        }
    }

    private async Task<Observation<T>?> CallAsync(bool reads, CancellationToken interrupted)
    {
        if (!IsOnEarlierSilo)
        {
            try
            {
                return await record.ObserveAsync(new ObserveRecord(reads ? null : _seen), interrupted).ConfigureAwait(false);
            }
            catch (ActorsException exception) when (exception.InnerException is TypeLoadException or SerializerException)
            {
                _metEarlierSilo = time.GetTimestamp();
            }
        }

        if (!reads) await Task.Delay(Pause, time, interrupted).ConfigureAwait(false);
        return await record.ReadAsync(interrupted).ConfigureAwait(false);
    }
}
