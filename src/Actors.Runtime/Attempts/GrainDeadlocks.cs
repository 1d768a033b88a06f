using System.Diagnostics;
using Actors.Sagas;
using Orleans.Concurrency;

namespace Actors.Attempts;

/// <summary>
/// Finds a grain of the application that waits for one saga while a method of that saga calls it. Only a timeout counts as proof, because
/// a grain that waits in the background still answers. It is safe for concurrent use.
/// </summary>
internal sealed class GrainDeadlocks
{
    /// <summary>A wait is a series of calls, and a timeout can fall between two of them.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(1);

    private static readonly AsyncLocal<GrainDeadlocks?> OfMethod = new();

    private readonly Lock _gate = new();
    private readonly List<IOutgoingGrainCallContext> _calls = [];
    private readonly List<Wait> _waits = [];

    /// <summary>Watches the calls of grains that the rest of the calling async method makes.</summary>
    internal void WatchCalls() => OfMethod.Value = this;

    /// <summary>Notes that a grain waits, until the result is disposed.</summary>
    internal Wait BeginWait(GrainId grain)
    {
        lock (_gate)
        {
            _waits.RemoveAll(wait => wait.IsOver);
            var wait = new Wait(grain);
            if (_waits.Exists(earlier => earlier.Grain == grain && earlier.HasMissedDeadlock)) wait.Release();
            _waits.RemoveAll(earlier => earlier.Grain == grain && earlier.IsPaused);
            _waits.Add(wait);
            return wait;
        }
    }

    /// <summary>After a timeout, ends the waits of a grain that is being called. Returns the attempt's error, or null.</summary>
    internal StepMethodException? Resolve()
    {
        lock (_gate) return _calls.Select(Resolve).FirstOrDefault(deadlock => deadlock is not null);
    }

    /// <summary>Names only the grain's type, because its key can be a secret.</summary>
    private static string Explain(GrainId grain)
        => $"A grain of the type '{grain.Type}' waits for a saga or job that calls it back. The grain takes no call while it waits, "
            + "so that call has timed out. Wait outside of the grain, or mark the called method [AlwaysInterleave].";

    private StepMethodException? Resolve(IOutgoingGrainCallContext call)
    {
        lock (_gate)
        {
            var blocking = _waits.FindAll(wait => wait.Grain == call.TargetId && !wait.IsOver);
            if (blocking.Count == 0 || call.InterfaceMethod.IsDefined(typeof(AlwaysInterleaveAttribute), inherit: true)) return null;
            foreach (var wait in blocking) wait.Release();
        }

        var detail = Explain(call.TargetId);
        return new StepMethodException(SagaErrorCodes.Timeout, detail, new TimeoutException(detail));
    }

    private async Task WatchAsync(IOutgoingGrainCallContext call)
    {
        lock (_gate) _calls.Add(call);
        try
        {
            await call.Invoke();
        }
        catch (TimeoutException)
        {
            if (Resolve(call) is { } deadlock) throw deadlock;
            throw;
        }
        finally
        {
            lock (_gate) _calls.Remove(call);
        }
    }

    /// <summary>One call by which a grain waits.</summary>
    internal sealed class Wait(GrainId grain) : IDisposable
    {
        private readonly TaskCompletionSource<Refusal> _deadlock = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private long _endedAt;
        private bool _isReported;

        internal GrainId Grain => grain;

        internal Task Released => _deadlock.Task;

        /// <summary>Whether the call has ended. The grain's next one can follow at once.</summary>
        internal bool IsPaused => Volatile.Read(ref _endedAt) != 0;

        internal bool IsOver => IsPaused && Stopwatch.GetElapsedTime(Volatile.Read(ref _endedAt)) > Gap;

        internal bool HasMissedDeadlock => IsPaused && Released.IsCompleted && !_isReported;

        /// <summary>Returns the deadlock for the call's reply, or null.</summary>
        internal Refusal? Report()
        {
            _isReported = Released.IsCompleted;
            return _isReported ? _deadlock.Task.Result : null;
        }

        internal void Release() => _deadlock.TrySetResult(new Refusal(ActorsErrorCode.Deadlock, Explain(grain)));

        public void Dispose() => Volatile.Write(ref _endedAt, Stopwatch.GetTimestamp());
    }

    /// <summary>Sees the calls of grains that the methods of steps and jobs make. It passes all others on.</summary>
    internal sealed class CallFilter : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) => OfMethod.Value?.WatchAsync(context) ?? context.Invoke();
    }
}
