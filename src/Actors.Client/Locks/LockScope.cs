using System.Collections.Concurrent;

namespace Actors.Locks;

/// <summary>
/// An owner scope: a task and everything that it calls. Deadlocks are detected between scopes. Inside a scope, an exclusive lock is
/// reentrant for the method that has acquired it, and for what that calls: the handles share one lease and one fencing token, and the last
/// handle releases it. Other tasks of the scope do not get it. Without a scope, locks are not reentrant.
/// </summary>
public sealed class LockScope : IDisposable
{
    private static readonly AsyncLocal<LockScope?> Ambient = new();

    private readonly ConcurrentDictionary<(LockClient Locks, string Name), HeldLock> _held = [];
    private readonly LockScope? _outer;
    private bool _disposed;

    private LockScope(LockScope? outer) => _outer = outer;

    /// <summary>The id of the scope.</summary>
    public string Id { get; } = Guid.NewGuid().ToString("N");

    /// <summary>The present scope; null for none.</summary>
    public static LockScope? Current
    {
        get
        {
            var scope = Ambient.Value;
            while (scope is { _disposed: true }) scope = scope._outer;
            return scope;
        }
    }

    /// <summary>Begins a scope for the caller and everything that it calls. Dispose of it in the same method, after its locks.</summary>
    public static LockScope Begin()
    {
        var scope = new LockScope(Current);
        Ambient.Value = scope;
        return scope;
    }

    /// <summary>Ends the scope. Its locks stay held.</summary>
    public void Dispose()
    {
        _disposed = true;
        if (Ambient.Value == this) Ambient.Value = _outer;
    }

    internal HeldLock? Share(LockClient locks, string name, ScopedCall call)
    {
        if (FindExclusive(locks, name) is not { } held) return null;
        return held.TryShare(call) ? held : null;
    }

    /// <summary>Refuses a wait that <see cref="Share"/> has not ended, if it would last until the waiter's own caller goes on.</summary>
    internal void RefuseWaitForCaller(LockClient locks, string name)
    {
        if (FindExclusive(locks, name)?.IsHeldByCaller() is not true) return;
        throw new ActorsException(new Refusal(
            ActorsErrorCode.Deadlock,
            $"The caller of this task holds the lock '{name}', and a parallel task has entered it again. Run the tasks in turn."));
    }

    internal void Keep(LockClient locks, HeldLock held, ScopedCall call)
    {
        held.BeginSharing(call);
        _held[(locks, held.Name)] = held;
    }

    private HeldLock? FindExclusive(LockClient locks, string name)
        => _held.GetValueOrDefault((locks, name)) is { Mode: LockMode.Exclusive } held ? held : null;
}
