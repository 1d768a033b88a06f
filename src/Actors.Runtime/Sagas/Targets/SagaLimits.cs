using System.Collections.Concurrent;
using Actors.Attempts;
using Actors.Hosting;
using Actors.Outbound;
using Actors.RateLimits;
using Microsoft.Extensions.Options;

namespace Actors.Sagas.Targets;

/// <summary>What the sagas of a silo share: the budget of background work, and for each destination its slots and its breaker.</summary>
internal class SagaLimits(BackgroundBudget budget, IOptions<SagaOptions> options, TimeProvider time, PermitQueues? permits = null)
{
    /// <summary>
    /// How long a request waits for a slot. After that, its saga stores a delay, which needs no activation and shows why it waits.
    /// </summary>
    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromMinutes(1);

    // How many large responses of one destination are read at once. Each takes about 10 MiB while it is parsed, so together they get a
    // sixth of the heap.
    private static readonly int LargeBodiesMax = (int)Math.Clamp(ManagedHeap.LimitOfProcess / (64 * 1024 * 1024), 2, int.MaxValue);

    private readonly ConcurrentDictionary<string, CircuitBreaker> _breakers = [];
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _largeBodies = [];
    private readonly ConcurrentDictionary<CallLimit, SemaphoreSlim> _slots = [];

    /// <summary>The limit of an HTTP step that sets none.</summary>
    internal int RequestsMax => options.Value.ConcurrencyMax;

    internal AbandonedAttempts Abandoned { get; } = new(time);

    internal SuspectSeat Suspects { get; } = new(time);

    internal CircuitBreaker BreakerOf(string destination) => _breakers.GetOrAdd(destination, _ => new CircuitBreaker(time));

    internal PermitQueue? QueueOf(StepRateLimit? limit) => limit is null ? null : permits?.Of(limit);

    internal LargeBodySlot LargeBodySlotOf(string destination)
        => new(_largeBodies.GetOrAdd(destination, _ => new SemaphoreSlim(LargeBodiesMax)));

    /// <summary>Waits until the silo has room for the round of a saga that a sweeper has woken.</summary>
    internal virtual Task<IDisposable> EnterBackgroundAsync(CancellationToken stopping) => budget.EnterAsync(stopping);

    /// <summary>Waits until the destination has room for a call. Returns null if that takes too long, or is interrupted.</summary>
    internal virtual async Task<IDisposable?> TakeSlotAsync(CallLimit limit, CancellationToken interrupted)
    {
        var slots = _slots.GetOrAdd(limit, key => new SemaphoreSlim(key.Calls));
        try
        {
            return await slots.WaitAsync(QueueTimeMax, interrupted).ConfigureAwait(false) ? new Slot(slots) : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private sealed class Slot(SemaphoreSlim slots) : IDisposable
    {
        public void Dispose() => slots.Release();
    }
}

/// <summary>How many calls a silo makes to a destination at once.</summary>
internal readonly record struct CallLimit(string Destination, int Calls);
