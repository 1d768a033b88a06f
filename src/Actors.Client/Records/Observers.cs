using System.Diagnostics.CodeAnalysis;

namespace Actors.Records;

/// <summary>
/// The observers of one client. Those of a record share one loop of calls, if they have the same tenant. See README.md in this folder
/// for why none misses a change.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class Observers<T>(TimeProvider time)
    where T : class
{
    internal const int RecoveriesMax = 32;

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _recoveries = new(RecoveriesMax);
    private readonly Dictionary<AudienceKey, Audience> _records = [];

    /// <summary>The number of records that are observed.</summary>
    internal int Count
    {
        get
        {
            lock (_gate) return _records.Count;
        }
    }

    /// <summary>Adds an observer. Its first state comes from a read that begins after this call. Dispose it to leave.</summary>
    /// <param name="record">The record.</param>
    /// <param name="seenVersion">The version that the observer has from an earlier stream; null for none.</param>
    internal Observer<T> Join(IObservedRecord<T> record, long? seenVersion)
    {
        var key = new AudienceKey(record.GetType(), record.Name, Tenants.Current);
        lock (_gate)
        {
            var isFirst = !_records.TryGetValue(key, out var found);
            var audience = _records[key] = found ?? new Audience(key);
            var observer = new Observer<T>(record, seenVersion, leaving => Leave(audience, leaving));
            audience.Joining.Add(observer);
            audience.Interrupt();
            if (isFirst) Start(record, audience);
            return observer;
        }
    }

    private void Leave(Audience audience, Observer<T> observer)
    {
        lock (_gate)
        {
            audience.Joining.Remove(observer);
            audience.Following.Remove(observer);
            if (audience.IsEmpty) audience.Interrupt();
        }
    }

    // The loop outlives its first observer, so it must not keep that request's trace, caller or scheduler.
    private void Start(IObservedRecord<T> record, Audience audience)
    {
        using var unshared = ExecutionContext.SuppressFlow();
        _ = Task.Run(() => RunAsync(record, audience));
    }

    private async Task RunAsync(IObservedRecord<T> record, Audience audience)
    {
        ActorsContext.OfCaller(audience.Key.Tenant).Enter();
        var poller = new RecordPoller<T>(record, _recoveries, time);
        try
        {
            while (Begin(audience) is { } round)
            {
                var observation = await poller.NextAsync(round.Reads, round.Interrupted).ConfigureAwait(false);
                if (observation is not null) Publish(audience, observation);
            }
        }
        catch (Exception failure)
        {
            lock (_gate)
            {
                foreach (var observer in audience.Following) observer.Fail(failure);
                audience.Following.Clear();
                if (audience.Joining.Count > 0) Start(record, audience);
                else _records.Remove(audience.Key);
            }
        }
    }

    /// <summary>Begins a call, or removes a record without observers and returns null.</summary>
    private Round? Begin(Audience audience)
    {
        lock (_gate)
        {
            if (audience.IsEmpty)
            {
                _records.Remove(audience.Key);
                return null;
            }

            if (audience.Joining.Count == 0) return new Round(Reads: false, audience.BeginWait());

            audience.Following.UnionWith(audience.Joining);
            audience.Joining.Clear();
            return new Round(Reads: true, CancellationToken.None);
        }
    }

    private void Publish(Audience audience, Observation<T> observation)
    {
        lock (_gate)
        {
            foreach (var observer in audience.Following) observer.Offer(observation);
            if (observation.IsLast) audience.Following.Clear();
        }
    }

    private readonly record struct Round(bool Reads, CancellationToken Interrupted);

    private readonly record struct AudienceKey(Type Calls, string Name, string? Tenant);

    /// <summary>The observers of one record. Use it with the lock.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "The source has no timer and no wait handle.")]
    private sealed class Audience(AudienceKey key)
    {
        private CancellationTokenSource? _wait;

        internal AudienceKey Key => key;

        /// <summary>Those that came after the call in progress began. Its reply can be older than what they have written.</summary>
        internal HashSet<Observer<T>> Joining { get; } = [];

        internal HashSet<Observer<T>> Following { get; } = [];

        internal bool IsEmpty => Joining.Count == 0 && Following.Count == 0;

        internal CancellationToken BeginWait()
        {
            _wait = new CancellationTokenSource();
            return _wait.Token;
        }

        /// <summary>Ends the wait for a change. The callbacks run on another thread, outside of the lock.</summary>
        internal void Interrupt()
        {
            _ = _wait?.CancelAsync();
            _wait = null;
        }
    }
}
