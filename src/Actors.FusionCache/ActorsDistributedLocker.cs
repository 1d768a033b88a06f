using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Actors.Locks;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;
using ZiggyCreatures.Caching.Fusion.Locking.Distributed;

namespace Actors.Caching;

/// <summary>
/// The locks of one cache. FusionCache counts on locks that expire: it does not release one if it fails to write the value to the
/// distributed cache, skips that, or is cancelled meanwhile. Ours live as long as their process, so each of these ends the hold here.
/// </summary>
internal sealed partial class ActorsDistributedLocker(
    IFusionCache cache, LockClient locks, TimeSpan maxHold, TimeProvider time, ILogger<ActorsDistributedLocker> log)
    : IFusionCacheDistributedLocker
{
    // The value may still be on its way to the distributed cache, if FusionCache writes it in the background.
    private static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(1);

    // What a call may take beyond the wait. Without this limit, a cluster that is away would add the client's whole CallTimeout.
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CacheLock> _held = new(StringComparer.Ordinal);
    private int _hasWarned;

    public async ValueTask<object?> AcquireLockAsync(
        string cacheName, string cacheInstanceId, string operationId, string key, string lockName, TimeSpan timeout, ILogger? logger,
        CancellationToken token)
    {
        // Not at the setup, because a distributed cache can be added later.
        if (!cache.HasDistributedCache && Interlocked.Exchange(ref _hasWarned, 1) == 0) LogNoDistributedCache(cacheName);

        var wait = timeout.TotalMilliseconds > int.MaxValue ? Timeout.InfiniteTimeSpan : timeout;
        var handle = await TryAcquireAsync(NameOf(cacheName, lockName), wait, token).ConfigureAwait(false);
        if (handle is null) return null;

        var held = new CacheLock();
        _held[key] = held;
        _ = HoldAsync(key, held, handle, token);
        return held;
    }

    public ValueTask ReleaseLockAsync(
        string cacheName, string cacheInstanceId, string operationId, string key, string lockName, object? lockObj, ILogger? logger,
        CancellationToken token)
    {
        ReleaseLock(cacheName, cacheInstanceId, operationId, key, lockName, lockObj, logger, token);
        return ValueTask.CompletedTask;
    }

    // Blocking cannot deadlock, because the client never resumes on its caller's context.
    public object? AcquireLock(
        string cacheName, string cacheInstanceId, string operationId, string key, string lockName, TimeSpan timeout, ILogger? logger,
        CancellationToken token)
        => AcquireLockAsync(cacheName, cacheInstanceId, operationId, key, lockName, timeout, logger, token)
            .AsTask().GetAwaiter().GetResult();

    // The release runs in the background: the caller has its value, and must not wait for a cluster that is away.
    public void ReleaseLock(
        string cacheName, string cacheInstanceId, string operationId, string key, string lockName, object? lockObj, ILogger? logger,
        CancellationToken token)
        => (lockObj as CacheLock)?.Done.TrySetResult();

    /// <summary>The key has a value now. If FusionCache still has its lock, it may never release it.</summary>
    internal void ReleaseSoon(string key)
    {
        if (_held.TryGetValue(key, out var held)) _ = FinishAsync(held);

        async Task FinishAsync(CacheLock forgotten)
        {
            await Task.Delay(WriteTime, time).ConfigureAwait(false);
            forgotten.Done.TrySetResult();
        }
    }

    // A key is any text, often with users' data in it. A lock's name has rules, and is shown to operators.
    private static string NameOf(string cacheName, string lockName)
    {
        var text = $"{cacheName.Length}:{cacheName}{lockName}";
        return $"fusion-cache:{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(text.AsSpan())))}";
    }

    private static async Task AbandonAsync(Task<LockHandle?> acquiring)
    {
        await ((Task)acquiring).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!acquiring.IsCompletedSuccessfully) return;
        if (await acquiring.ConfigureAwait(false) is { } late) await late.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<LockHandle?> TryAcquireAsync(string name, TimeSpan wait, CancellationToken caller)
    {
        var acquiring = locks.TryAcquireAsync(name, wait: wait, cancellationToken: caller);
        var limit = wait == Timeout.InfiniteTimeSpan ? wait : wait + AnswerTime;
        try
        {
            return await acquiring.WaitAsync(limit, time, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _ = AbandonAsync(acquiring);
            return null;
        }
    }

    private async Task HoldAsync(string key, CacheLock held, LockHandle handle, CancellationToken caller)
    {
        var holding = held.Done.Task.WaitAsync(maxHold, time, caller);
        await holding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (holding.IsFaulted) LogHeldTooLong(cache.CacheName, maxHold);
        _held.TryRemove(KeyValuePair.Create(key, held));
        await handle.DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A lock of the cache '{Cache}' was released after {MaxHold}, so another process may compute too. Raise maxHold.")]
    private partial void LogHeldTooLong(string cache, TimeSpan maxHold);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cache '{Cache}' has no distributed cache, so its processes take turns and each computes. Add one.")]
    private partial void LogNoDistributedCache(string cache);

    private sealed class CacheLock
    {
        internal TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
