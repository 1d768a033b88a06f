using System.Collections.Immutable;
using System.Globalization;

namespace Actors.Locks;

/// <summary>
/// Searches once for a cycle of waits through one request, by asking one lock after another who blocks whom. The parts of a cycle are
/// seen at different times, so a second search has to confirm it. See <see cref="LockDeadlocks"/>.
/// </summary>
/// <param name="trace">Returns the holders and waiters of a lock.</param>
/// <param name="waitsOf">Returns the waiting requests of a scope.</param>
internal sealed class LockCycleSearch(Func<string, Task<LockTrace>> trace, Func<string, Task<ImmutableArray<LockWait>>> waitsOf)
{
    /// <summary>The maximum number of locks that one search asks. A search that needs more finds nothing.</summary>
    private const int TracesMax = 256;

    private readonly Dictionary<string, LockTrace> _traces = [];
    private readonly HashSet<string> _seen = [];
    private readonly List<LockCycleStep> _path = [];
    private string _start = "";

    /// <summary>Returns a cycle through this request, or null.</summary>
    internal async Task<LockCycle?> FindAsync(LockWait wait)
    {
        if (await WaiterAsync(wait) is not { Scope: { } scope } || await OnlyWaitAsync(scope) != wait) return null;
        _start = scope;
        return await FollowAsync(wait) ? new LockCycle([.. _path]) : null;
    }

    /// <summary>Whether every step of a cycle still exists.</summary>
    internal async Task<bool> ConfirmAsync(LockCycle cycle)
    {
        foreach (var step in cycle.Steps)
        {
            var wait = new LockWait(step.Lock, step.Waiter.LeaseId);
            if (await OnlyWaitAsync(step.Waiter.Scope!) != wait || await WaiterAsync(wait) is not { } waiter) return false;
            if (!Blockers(await TraceAsync(step.Lock), waiter).Any(blocker => step.IsSame(new LockCycleStep(step.Lock, waiter, blocker)))) return false;
        }

        return true;
    }

    /// <summary>
    /// The holders and earlier waiters whose mode is incompatible with the waiter's. For a semaphore with several permits there are none,
    /// because any released permit will do.
    /// </summary>
    internal static IEnumerable<LockTraceEntry> Blockers(LockTrace trace, LockTraceEntry waiter) => trace.Permits > 1
        ? []
        : trace.Holders.Where(holder => holder.LeaseId != waiter.LeaseId)
            .Concat(trace.Waiters.TakeWhile(other => other.LeaseId != waiter.LeaseId))
            .Where(other => !LockModes.AreCompatible(waiter.Mode, other.Mode));

    private async Task<bool> FollowAsync(LockWait wait)
    {
        if (await WaiterAsync(wait) is not { } waiter) return false;
        foreach (var blocker in Blockers(await TraceAsync(wait.Lock), waiter))
        {
            if (blocker.Scope is not { } scope) continue;
            _path.Add(new LockCycleStep(wait.Lock, waiter, blocker));
            if (scope == _start) return true;
            if (_seen.Add(scope) && await OnlyWaitAsync(scope) is { } next && await FollowAsync(next)) return true;
            _path.RemoveAt(_path.Count - 1);
        }

        return false;
    }

    /// <summary>
    /// The only waiting request of a scope. A scope that waits in several places is not stuck while one of them can go on, so it is not part
    /// of a cycle.
    /// </summary>
    private async Task<LockWait?> OnlyWaitAsync(string scope)
    {
        LockWait? only = null;
        foreach (var wait in await waitsOf(scope))
        {
            if ((await WaiterAsync(wait))?.Scope != scope) continue;
            if (only is not null) return null;
            only = wait;
        }

        return only;
    }

    private async Task<LockTraceEntry?> WaiterAsync(LockWait wait)
        => (await TraceAsync(wait.Lock)).Waiters.FirstOrDefault(waiter => waiter.LeaseId == wait.RequestId);

    private async Task<LockTrace> TraceAsync(string name)
    {
        if (_traces.TryGetValue(name, out var known)) return known;
        var found = _traces.Count < TracesMax ? await trace(name) : new LockTrace { Holders = [], Waiters = [] };
        _traces.Add(name, found);
        return found;
    }
}

/// <summary>A cycle of owner scopes, each of which waits for the next one.</summary>
internal sealed record LockCycle(ImmutableArray<LockCycleStep> Steps)
{
    /// <summary>The request to refuse: the lowest priority, among equals the newest wait. All searches choose the same one.</summary>
    internal LockCycleStep Victim => Steps
        .OrderBy(step => step.Waiter.Priority)
        .ThenByDescending(step => step.Waiter.Since)
        .ThenBy(step => step.Waiter.LeaseId, StringComparer.Ordinal)
        .First();

    /// <summary>The refusal of the victim's request.</summary>
    internal Refusal ToRefusal()
    {
        var cycle = string.Join("; ", Steps.Select(step => string.Create(
            CultureInfo.InvariantCulture,
            $"'{step.Waiter.Scope}' ({step.Waiter.Owner}) waits for lock '{step.Lock}' behind '{step.Blocker.Scope}' ({step.Blocker.Owner})")));
        var advice = Steps.Length == 1
            ? "The scope waits for itself. Give each parallel task a scope of its own. To enter a lock again, acquire it exclusively "
                + "in a method that calls the others, and not in one that returns the handle."
            : "This request was chosen as the victim. Release the locks of its scope and try again. "
                + "Acquire locks in the same order everywhere to avoid deadlocks.";
        return new Refusal(ActorsErrorCode.Deadlock, $"Deadlock: {cycle}. {advice}")
            .With("cycle", cycle)
            .With("victim", Victim.Waiter.Scope!);
    }
}

/// <summary>One wait of a cycle.</summary>
/// <param name="Lock">The lock.</param>
/// <param name="Waiter">The request that waits for it.</param>
/// <param name="Blocker">The holder or earlier waiter that blocks the request.</param>
internal sealed record LockCycleStep(string Lock, LockTraceEntry Waiter, LockTraceEntry Blocker)
{
    /// <summary>Whether both steps are the same request blocked by the same lease or request.</summary>
    internal bool IsSame(LockCycleStep other) => Lock == other.Lock && Waiter.LeaseId == other.Waiter.LeaseId
        && Blocker.LeaseId == other.Blocker.LeaseId && Blocker.FencingToken == other.Blocker.FencingToken;
}
