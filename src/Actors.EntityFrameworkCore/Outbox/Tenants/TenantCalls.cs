using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>Makes each call to the application's <see cref="IOutboxTenants"/>, and abandons it after its deadline.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle.")]
internal sealed class TenantCalls(DbContextSource source, TimeProvider clock)
{
    /// <summary>Entering a tenant can query the application's catalog, so only a few do that at once.</summary>
    private const int EnteringMax = 16;

    private const int AbandonedMax = 16;

    /// <summary>A call that is slower gives up its turn, so that tenants that hang hold up no others.</summary>
    private static readonly TimeSpan TurnTime = TimeSpan.FromSeconds(1);

    private static readonly Backoff Probes = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10));

    private readonly Lock _gate = new();
    private readonly Dictionary<Callee, Hang> _hangs = [];
    private readonly SemaphoreSlim _turns = new(EnteringMax);

    internal DbContextSource Source => source;

    /// <exception cref="TimeoutException">This call hangs, or an earlier one does.</exception>
    internal async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        var list = new Callee(Tenant: null);
        var probed = Admit(list);
        return await WatchAsync(list, probed, deadline => source.ListTenantsAsync(deadline.Token), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Enters a tenant, and uses its context.</summary>
    /// <exception cref="TimeoutException">This call hangs, or an earlier one for the tenant does.</exception>
    internal async Task<T> UseAsync<T>(string tenant, Func<DbContext, CallDeadline, Task<T>> use, CancellationToken cancellationToken)
    {
        var callee = new Callee(tenant);
        var entered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Admit(callee) is { } probed) return await WatchAsync(callee, probed, EnterAsync, cancellationToken).ConfigureAwait(false);

        await _turns.WaitAsync(cancellationToken).ConfigureAwait(false);
        var watching = WatchAsync(callee, probed: null, EnterAsync, cancellationToken);
        Task turn = Task.WhenAny(entered.Task, watching).WaitAsync(TurnTime, TimeProvider.System, cancellationToken);
        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _turns.Release();
        return await watching.ConfigureAwait(false);

        Task<T> EnterAsync(CallDeadline deadline) => source.UseAsync(tenant, context => UseInTimeAsync(context, deadline), deadline.Token);

        Task<T> UseInTimeAsync(DbContext context, CallDeadline deadline)
        {
            // An abandoned call that wakes up must not touch the database.
            deadline.Token.ThrowIfCancellationRequested();
            entered.TrySetResult();
            return use(context, deadline);
        }
    }

    /// <summary>Returns null for a callee that answers. One that hangs gets a single call at a time, which probes it.</summary>
    private Hang? Admit(Callee callee)
    {
        lock (_gate)
        {
            if (!_hangs.TryGetValue(callee, out var hang)) return null;
            if (hang.Abandoned >= AbandonedMax)
            {
                throw new TimeoutException(
                    $"{AbandonedMax} calls have outlasted their deadline, so no more are made until one ends or the process restarts.");
            }

            if (hang.Explanation is null) return null;

            var isTooEarly = hang.Abandoned > 0 && clock.GetElapsedTime(hang.TimedOutAt) < Probes.After(hang.Abandoned);
            if (hang.IsProbed || isTooEarly) throw new TimeoutException(hang.Explanation);

            hang.IsProbed = true;
            return hang;
        }
    }

    private async Task<T> WatchAsync<T>(Callee callee, Hang? probed, Func<CallDeadline, Task<T>> call, CancellationToken cancellationToken)
    {
        var deadline = new CallDeadline(clock, cancellationToken);

        // On another thread, because the application's code can block.
        var running = Task.Run(() => call(deadline), CancellationToken.None);
        await Task.WhenAny(running, deadline.Passed).ConfigureAwait(false);
        if (running.IsCompleted)
        {
            deadline.Dispose();
            NoteAnswer(callee, probed);
            return await running.ConfigureAwait(false);
        }

        var timeout = new TimeoutException(deadline.Explanation);
        NoteTimeout(callee, probed, timeout.Message);
        _ = AbandonAsync(callee, running, deadline);
        throw timeout;
    }

    /// <summary>The caller has reported the timeout, so what the call returns or throws later is ignored.</summary>
    private async Task AbandonAsync(Callee callee, Task running, CallDeadline deadline)
    {
        await Task.WhenAll(deadline.CancelAsync(), running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        deadline.Dispose();
        lock (_gate)
        {
            var hang = _hangs[callee];
            hang.Abandoned--;
            if (hang.IsOver) _hangs.Remove(callee);
        }
    }

    private void NoteAnswer(Callee callee, Hang? probed)
    {
        lock (_gate)
        {
            probed?.IsProbed = false;
            if (!_hangs.TryGetValue(callee, out var hang)) return;

            hang.Explanation = null;
            if (hang.IsOver) _hangs.Remove(callee);
        }
    }

    private void NoteTimeout(Callee callee, Hang? probed, string explanation)
    {
        lock (_gate)
        {
            probed?.IsProbed = false;
            if (!_hangs.TryGetValue(callee, out var hang)) _hangs[callee] = hang = new Hang();
            hang.Abandoned++;
            hang.Explanation = explanation;
            hang.TimedOutAt = clock.GetTimestamp();
        }
    }

    /// <summary>A tenant, or without one, the list of tenants.</summary>
    private sealed record Callee(string? Tenant);

    /// <summary>What is known about a callee that has missed a deadline.</summary>
    private sealed class Hang
    {
        /// <summary>The calls that have missed their deadline, and are still running.</summary>
        internal int Abandoned { get; set; }

        /// <summary>Why the latest call was abandoned; null if it has answered.</summary>
        internal string? Explanation { get; set; }

        internal long TimedOutAt { get; set; }

        internal bool IsProbed { get; set; }

        internal bool IsOver => Abandoned == 0 && Explanation is null;
    }
}
