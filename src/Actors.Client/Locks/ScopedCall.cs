using System.Collections.Immutable;

namespace Actors.Locks;

/// <summary>
/// One call that acquires locks in a scope. It lasts until it has returned, and its handles are disposed of. The calling method and all
/// that it starts afterwards are <em>inside</em> it. See "Why tasks of one scope exclude each other" in Actors.Runtime/Locks/README.md.
/// </summary>
internal sealed class ScopedCall
{
    private static readonly AsyncLocal<ImmutableList<ScopedCall>?> Entered = new();

    private int _uses = 1;

    private ScopedCall()
    {
    }

    /// <summary>Whether the calling code is inside this call.</summary>
    internal bool SurroundsCaller => Entered.Value?.Contains(this) is true;

    /// <summary>Runs a call, which is null outside of a scope. No async method may lie between this and the user's.</summary>
    internal static Task<T> RunAsync<T>(Func<ScopedCall?, Task<T>> acquire)
    {
        if (LockScope.Current is null) return acquire(null);
        var call = new ScopedCall();

        // An async method would take this change back when it returns.
        Entered.Value = (Entered.Value ?? []).RemoveAll(static earlier => Volatile.Read(ref earlier._uses) == 0).Add(call);
        return EndAfterAsync();

        async Task<T> EndAfterAsync()
        {
            try
            {
                return await acquire(call).ConfigureAwait(false);
            }
            finally
            {
                call.EndUse();
            }
        }
    }

    internal void AddUse() => Interlocked.Increment(ref _uses);

    internal void EndUse() => Interlocked.Decrement(ref _uses);
}
