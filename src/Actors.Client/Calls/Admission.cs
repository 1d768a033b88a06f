using System.Diagnostics.Metrics;
using Actors.Security;

namespace Actors.Calls;

/// <summary>The entity or saga that a call is for.</summary>
internal readonly record struct CallTarget(string Type, string Id);

/// <summary>
/// Lets a process send new work only as fast as earlier work is answered. The excess waits, or is refused before it is sent. README.md in
/// this folder has the argument.
/// </summary>
/// <param name="options">The client's timeouts.</param>
/// <param name="time">Real time: queues also fill while a test holds the host's clock.</param>
internal sealed class Admission(ActorsClientOptions options, TimeProvider time)
{
    private const int WaitingAlwaysMax = 256;
    private const int SecondsOfWorkMax = 2;

    /// <summary>The calls that arrive within this time of the first that has to wait are a burst.</summary>
    private static readonly TimeSpan BurstOnset = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(100);
    private static readonly AsyncLocal<Place?> Current = new();
    private static readonly Place NoPlace = new(TimeSpan.Zero, TimeSpan.Zero);
    private static readonly Meter Meter = new("Actors.Calls");

    private static readonly Counter<long> Refusals = Meter.CreateCounter<long>(
        "actors.calls.refused", "{call}", "Calls and batches that were not sent, because the silos were finishing too little.");

    private readonly Lock _lock = new();
    private readonly ConcurrencyLimit _limit = new(options.AttemptTimeout);
    private readonly LinkedList<Place> _inProgress = [];
    private readonly FairQueue<CallTarget, Waiter> _waiting = new();
    private readonly TimeSpan _waitMax = options.CallTimeout / 2;
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _waitingSince;
    private TimeSpan? _lastAnswer;
    private TimeSpan _failover;
    private int _burstSize;
    private bool _isWatching;

    /// <summary>How long the current call has waited for its place. That counts towards its timeout.</summary>
    internal static TimeSpan Waited => Current.Value?.Waited ?? TimeSpan.Zero;

    /// <summary>Whether the current call has a place, and the silos are behind. Its answer is then more likely slow than lost.</summary>
    internal bool ExpectsLateAnswer
    {
        get
        {
            if (Current.Value is not { } place || place == NoPlace) return false;
            lock (_lock)
            {
                Advance();
                return _limit.HasLateAnswers || _waiting.Count > 0;
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_began);

    /// <summary>The rest of the calling async method continues work that was accepted before, so its calls need no place.</summary>
    internal static void Exempt() => Current.Value = NoPlace;

    /// <summary>Returns the refusal of new work that would wait too long, or null.</summary>
    /// <param name="targets">What it calls at first. None if that is not known yet: it is then taken for a record without a queue.</param>
    internal Refusal? Check(params ReadOnlySpan<CallTarget> targets)
    {
        // Nearly always, and without the lock. A stale count only lets one more call wait.
        if (_waiting.Count <= WaitingAlwaysMax || Current.Value is not null) return null;
        lock (_lock)
        {
            if (CountAhead(targets) <= CountAllowed(queueAge: Advance() - _waitingSince)) return null;
        }

        return Refuse("More requests arrive than the service finishes.");
    }

    /// <summary>
    /// Notes that an attempt has ended with the loss of a silo. The time until now says nothing about the speed of the other silos, and the
    /// calls that have gathered meanwhile are a burst.
    /// </summary>
    internal void NoteFailover()
    {
        lock (_lock)
        {
            _failover = _waitingSince = Advance();
            _burstSize = Math.Max(_burstSize, _waiting.Count + _inProgress.Count);
        }
    }

    /// <summary>Runs new work when it has a place.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.Overloaded"/>: it was not run.</exception>
    internal Task<T> RunAsync<T>(CallTarget target, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        if (!NeedsPlace(target)) return work();
        if (Check(target) is { } refusal) return Task.FromException<T>(new ActorsException(refusal));
        return RunCheckedAsync(target, work, cancellationToken);
    }

    /// <summary>Runs a part of work that has passed <see cref="Check"/>, when it has a place.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.Overloaded"/>: it has waited too long, and was not run.</exception>
    internal async Task<T> RunCheckedAsync<T>(CallTarget target, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        if (!NeedsPlace(target)) return await work().ConfigureAwait(false);

        var place = await EnterAsync(target, cancellationToken).ConfigureAwait(false);
        Current.Value = place.Value;
        var isAnswered = false;
        try
        {
            var result = await work().ConfigureAwait(false);
            isAnswered = true;
            return result;
        }
        catch (ActorsException refusal) when (!refusal.IsTransient)
        {
            isAnswered = true;
            throw;
        }
        finally
        {
            Leave(place, isAnswered);
        }
    }

    // A caller's token is read before it may renew a lease.
    private static bool NeedsPlace(CallTarget target) => Current.Value is null && !SecurityEntities.Contains(target.Type);

    private static Refusal Refuse(string reason)
    {
        Refusals.Add(1);
        return new Refusal(ActorsErrorCode.Overloaded, $"{reason} Nothing was sent. Try again later.").With("retryAfterSeconds", "1");
    }

    /// <summary>The mean, so that one hot record does not get a whole batch refused.</summary>
    private long CountAhead(ReadOnlySpan<CallTarget> targets)
    {
        if (targets.IsEmpty) return _waiting.KeyCount;
        var sum = 0L;
        foreach (var target in targets) sum += _waiting.CountAhead(target);
        return sum / targets.Length;
    }

    /// <summary>Returns how many calls may be ahead of a new one.</summary>
    private int CountAllowed(TimeSpan queueAge)
    {
        if (queueAge <= BurstOnset) return int.MaxValue;

        // That is an outage, and a short one should only delay callers.
        if (!_limit.HasAnswers) return int.MaxValue;

        // The tasks of a burst may each make further calls.
        var burst = queueAge <= _waitMax ? _burstSize : 0;
        return Math.Max(Math.Max(WaitingAlwaysMax, burst), SecondsOfWorkMax * _limit.FreedPerSecond);
    }

    private ValueTask<LinkedListNode<Place>> EnterAsync(CallTarget target, CancellationToken cancellationToken)
    {
        LinkedListNode<Waiter> waiter;
        bool startsWatch;
        lock (_lock)
        {
            var now = Advance();
            if (_waiting.Count == 0 && _inProgress.Count < _limit.Value) return new(_inProgress.AddLast(new Place(now, TimeSpan.Zero)));

            if (_waiting.Count == 0) (_waitingSince, _burstSize) = (now, 0);
            waiter = _waiting.Enqueue(target, new Waiter(now));
            if (now - _waitingSince <= BurstOnset) _burstSize = Math.Max(_burstSize, _waiting.Count + _inProgress.Count);
            startsWatch = !_isWatching;
            _isWatching = true;
        }

        if (startsWatch) _ = WatchAsync();
        return new(WaitAsync(target, waiter, cancellationToken));
    }

    private async Task<LinkedListNode<Place>> WaitAsync(
        CallTarget target, LinkedListNode<Waiter> waiter, CancellationToken cancellationToken)
    {
        Task waiting = waiter.Value.Task.WaitAsync(_waitMax, time, cancellationToken);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A place that was given just as the wait ended is used, or nobody would return it.
        if (waiting.IsCompletedSuccessfully || !TryWithdraw(target, waiter)) return await waiter.Value.Task.ConfigureAwait(false);

        cancellationToken.ThrowIfCancellationRequested();
        throw new ActorsException(Refuse("Earlier requests were not answered in time: the service is overloaded, or does not respond."));
    }

    private bool TryWithdraw(CallTarget target, LinkedListNode<Waiter> waiter)
    {
        lock (_lock) return _waiting.Remove(target, waiter);
    }

    private void Leave(LinkedListNode<Place> place, bool isAnswered)
    {
        lock (_lock)
        {
            var now = Advance();
            if (place.List is not null) Free(place);
            if (isAnswered)
            {
                _lastAnswer = now;
                var since = place.Value.Since > _failover ? place.Value.Since : _failover;
                _limit.OnAnswered(now - since, othersWait: _waiting.Count > 0);
            }

            AdmitWaiters(now);
        }
    }

    /// <summary>Stuck calls give up their places also while no call ends.</summary>
    private async Task WatchAsync()
    {
        while (true)
        {
            await Task.Delay(WatchPeriod, time).ConfigureAwait(false);
            lock (_lock)
            {
                AdmitWaiters(Advance());
                _isWatching = _waiting.Count > 0;
                if (!_isWatching) return;
            }
        }
    }

    /// <summary>Brings the limit and the places up to date, and returns the time.</summary>
    private TimeSpan Advance()
    {
        var now = Now;
        _limit.AdvanceTo(now, _inProgress.Count);
        while (_inProgress.First is { } oldest && now - oldest.Value.Since > _limit.StuckAfter)
        {
            Free(oldest);
            if (_waiting.Count > 0 && _lastAnswer >= oldest.Value.Since) _limit.OnOvertaken();
        }

        return now;
    }

    private void Free(LinkedListNode<Place> place)
    {
        _inProgress.Remove(place);
        _limit.OnFreed();
    }

    private void AdmitWaiters(TimeSpan now)
    {
        while (_waiting.Count > 0 && _inProgress.Count < _limit.Value)
        {
            var waiter = _waiting.Dequeue();
            waiter.SetResult(_inProgress.AddLast(new Place(now, now - waiter.Since)));
        }
    }

    // A class, because places are told apart by identity.
    private sealed class Place(TimeSpan since, TimeSpan waited)
    {
        internal TimeSpan Since => since;

        internal TimeSpan Waited => waited;
    }

    private sealed class Waiter(TimeSpan since)
        : TaskCompletionSource<LinkedListNode<Place>>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal TimeSpan Since => since;
    }
}
