using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>
/// Keeps a process from running out of memory: frees memory when the heap passes a limit, and holds back new work while it is full.
/// Memory fills in real time, so this does not use the host's clock. <c>Actors.Runtime/Memory/README.md</c> has the argument.
/// </summary>
internal sealed partial class MemoryGuard : IDisposable
{
    internal const string NoRoom = "The server is short of memory. Nothing was done. Try again later.";

    /// <summary>A step that leaves less than this share of the heap below its mark has not helped.</summary>
    private const double Headroom = 0.04;

    private const int ShedRoundsMax = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ExhaustedPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RestMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromMinutes(1);
    private static readonly Meter Meter = new("Actors.Memory");

    private static readonly Counter<long> Refusals = Meter.CreateCounter<long>(
        "actors.memory.refused", "{request}", "Requests refused because the process was short of memory.");

    private readonly IHeap _heap;
    private readonly ILogger _logger;
    private readonly IActivationCache? _activations;
    private readonly MemoryLimits _limits;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _disposed = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private Task _relief = Task.CompletedTask;
    private double _reliefAbove;
    private TimeSpan _restsUntil;
    private TimeSpan _warnsFrom;
    private volatile bool _isExhausted;

    public MemoryGuard(IHeap heap, ILogger<MemoryGuard> logger, IActivationCache? activations = null)
    {
        _heap = heap;
        _logger = logger;
        _activations = activations;
        _limits = activations?.Limits ?? MemoryLimits.Default;
        _reliefAbove = _limits.Limit;
    }

    /// <summary>Whether the heap was still full after the last attempt to free memory.</summary>
    internal bool IsExhausted => _isExhausted;

    /// <summary>Whether there is no room even for work that has begun.</summary>
    internal bool IsCritical => !CheckRoom() && Usage >= _limits.Critical;

    private double Usage => (double)_heap.Used / _heap.Limit;

    internal static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton<IHeap, ManagedHeap>();
        services.TryAddSingleton<MemoryGuard>();
    }

    /// <summary>Counts a request that is refused for lack of memory.</summary>
    internal static void CountRefusal() => Refusals.Add(1);

    /// <summary>Returns whether new work fits now. Starts to free memory if the heap is above its limit.</summary>
    internal bool CheckRoom()
    {
        var usage = Usage;
        if (usage > Volatile.Read(ref _reliefAbove)) _ = StartRelief();
        return usage < _limits.Full && !_isExhausted;
    }

    /// <summary>Waits briefly while memory is being freed, so that callers do not notice a peak. Returns whether new work fits.</summary>
    /// <param name="waited">How long the work has waited already.</param>
    internal ValueTask<bool> WaitForRoomAsync(TimeSpan waited = default) => CheckRoom() ? new(true) : new(WaitForReliefAsync(waited));

    public void Dispose() => _disposed.Cancel();

    private async Task<bool> WaitForReliefAsync(TimeSpan waited)
    {
        var deadline = _clock.Elapsed + Patience - waited;
        while (!CheckRoom())
        {
            var remaining = deadline - _clock.Elapsed;
            if (_isExhausted || remaining <= TimeSpan.Zero) return false;
            await StartRelief().WaitAsync(remaining).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return true;
    }

    private Task StartRelief()
    {
        lock (_gate)
        {
            if (!_relief.IsCompleted || _isExhausted) return _relief;

            // Not on the scheduler of a grain, and not as a part of a caller's trace.
            using var flow = ExecutionContext.SuppressFlow();
            return _relief = Task.Run(RelieveAsync);
        }
    }

    private async Task RelieveAsync()
    {
        await FreeAsync().ConfigureAwait(false);
        if (IsStillFull()) _ = RecoverAsync();
    }

    /// <summary>Refused work allocates nothing, so nothing else would make the collector notice that memory has become free.</summary>
    private async Task RecoverAsync()
    {
        do
        {
            await Task.Delay(ExhaustedPause, _disposed.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_disposed.IsCancellationRequested) return;
            await FreeAsync().ConfigureAwait(false);
        }
        while (IsStillFull());
    }

    private async Task FreeAsync()
    {
        _heap.CollectYoung();
        if (IsRelieved() || _clock.Elapsed < _restsUntil) return;

        var started = _clock.Elapsed;
        await _heap.CollectAllAsync().ConfigureAwait(false);

        // Activations are shed by number, and their sizes differ. So one round may not free enough.
        for (var round = 0; round < ShedRoundsMax && NeedsShedding() && _activations is { } activations; round++)
        {
            if (!await TryShedAsync(activations).ConfigureAwait(false)) break;
            await _heap.CollectAllAsync().ConfigureAwait(false);
        }

        // What is left cannot be freed now. Trying again at once would only take the processors.
        if (!IsRelieved()) _restsUntil = _clock.Elapsed + RestMin + (_clock.Elapsed - started);
    }

    private bool IsRelieved() => Usage < _limits.Limit - Headroom;

    private bool NeedsShedding() => Usage > (_limits.Target + _limits.Limit) / 2;

    private async Task<bool> TryShedAsync(IActivationCache activations)
    {
        try
        {
            return await activations.ShedAsync(_limits.Target / Usage, _disposed.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            if (!_disposed.IsCancellationRequested) LogNotShed(exception);
            return false;
        }
    }

    private bool IsStillFull()
    {
        var usage = Usage;
        var isFull = usage >= _limits.Full - Headroom;
        Volatile.Write(ref _reliefAbove, Math.Clamp((usage + _limits.Full) / 2, _limits.Limit, _limits.Full));
        if (isFull && _clock.Elapsed >= _warnsFrom)
        {
            _warnsFrom = _clock.Elapsed + WarningPeriod;
            LogExhausted(_heap.Used >> 20, _heap.Limit >> 20);
        }

        _isExhausted = isFull;
        return isFull;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{UsedMegabytes} of {LimitMegabytes} MB of the heap are in use and cannot be freed. New work is refused as 'overloaded'. "
            + "Leases are still renewed. If this lasts, give the process more memory, or add silos.")]
    private partial void LogExhausted(long usedMegabytes, long limitMegabytes);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not deactivate idle grains to free memory. Retrying.")]
    private partial void LogNotShed(Exception exception);
}
