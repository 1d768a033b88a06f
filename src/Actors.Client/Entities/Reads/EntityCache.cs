using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Caching.Memory;

namespace Actors.Entities.Reads;

/// <summary>The results of recent linearizable reads. README.md in this folder says why they satisfy their readers.</summary>
/// <param name="read">Reads an entity by its type and id, linearizably and within a time limit.</param>
/// <param name="bytesMax">The memory for copies.</param>
/// <param name="time">The monotonic clock of ages.</param>
[SuppressMessage("Design", "CA1001", Justification = "It holds only memory, and requests still read while the client is disposed.")]
internal sealed class EntityCache(Func<string, string, Task<EntityDescription?>> read, long bytesMax, TimeProvider time)
{
    // The entry, its key and the description, without their texts.
    private const int BytesPerCopy = 512;
    private const int BytesPerPart = 64;

    // A full cache refuses the new copy, and then frees this share. With the default size, the largest state fits afterwards.
    private const double ShareToFree = 0.25;

    private readonly MemoryCache _copies = new(new MemoryCacheOptions { SizeLimit = bytesMax, CompactionPercentage = ShareToFree });
    private readonly ConcurrentDictionary<Key, Task<Copy>> _loads = new();

    internal int Count => _copies.Count;

    /// <summary>Whether a read would be answered without a load at the moment.</summary>
    internal bool Has(string type, string id, ReadRequirement requirement)
    {
        if (requirement.IsLinearizable || !_copies.TryGetValue(new Key(type, id, Tenants.Current), out Copy? copy)) return false;
        return requirement.Accepts(copy!.Entity, time.GetElapsedTime(copy.SentAt));
    }

    /// <summary>Returns a copy that satisfies the requirement, or else the result of a load that was sent after this call began.</summary>
    internal async Task<EntityDescription?> ReadAsync(
        string type, string id, ReadRequirement requirement, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var key = new Key(type, id, Tenants.Current);
        if (_copies.TryGetValue(key, out Copy? cached) && Fits(cached!))
        {
            CacheInstruments.Hit();
            return cached!.Entity;
        }

        var copy = await JoinOrStartLoad(key, out var isOwn).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!isOwn && !Fits(copy)) copy = await JoinOrStartLoad(key, out isOwn).WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!isOwn) CacheInstruments.Shared();
        return copy.Entity;

        bool Fits(Copy candidate) => requirement.Accepts(candidate.Entity, time.GetElapsedTime(candidate.SentAt, began));
    }

    private Task<Copy> JoinOrStartLoad(Key key, out bool isOwn)
    {
        var own = new TaskCompletionSource<Task<Copy>>(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = own.Task.Unwrap();
        var load = _loads.GetOrAdd(key, result);
        isOwn = load == result;
        if (isOwn) own.SetResult(LoadAsync(key));
        return load;
    }

    // No caller's token cancels it, because other readers may wait for it.
    private async Task<Copy> LoadAsync(Key key)
    {
        try
        {
            CacheInstruments.Loaded();
            var sentAt = time.GetTimestamp();
            var copy = new Copy(await read(key.Type, key.Id).ConfigureAwait(false), sentAt);
            var entry = new MemoryCacheEntryOptions().SetSize(SizeOf(key, copy)).SetAbsoluteExpiration(ReadRequirement.AgeLimit);

            // If the new copy does not fit, the older one must not stay.
            _copies.Remove(key);
            _copies.Set(key, copy, entry);
            return copy;
        }
        finally
        {
            _loads.TryRemove(key, out _);
        }
    }

    private static long SizeOf(Key key, Copy copy)
    {
        var bytes = BytesPerCopy + BytesOf(key.Type) + BytesOf(key.Id);
        if (copy.Entity is not { } entity) return bytes;

        bytes += BytesOf(entity.Type) + BytesOf(entity.Id) + BytesOf(entity.State) + entity.Tags.Sum(BytesOf);
        return bytes + entity.Timers.Sum(timer => BytesOf(timer.Name) + BytesOf(timer.Body) + BytesOf(timer.Failure?.Detail ?? ""));
    }

    private static long BytesOf(string text) => BytesPerPart + ((long)sizeof(char) * text.Length);

    /// <summary>A load runs in the context of its reader, so only readers with the same tenant may share it or its copy.</summary>
    private sealed record Key(string Type, string Id, string? Tenant);

    private sealed record Copy(EntityDescription? Entity, long SentAt);
}
