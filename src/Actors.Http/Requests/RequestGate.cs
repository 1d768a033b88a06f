using System.Collections.Concurrent;
using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Requests;

/// <summary>
/// Counts concurrent requests, and refuses those above the limits before their bodies are read. It has no queue, because a queue in
/// front of an overloaded process only delays every response. Essential requests are counted apart, so that others cannot keep a lease
/// from being renewed.
/// </summary>
internal sealed class RequestGate(IOptions<ActorsHttpOptions> options, long? openFilesMax = null)
{
    private readonly Room _requests = new(options.Value.RequestsMax);
    private readonly Room _essential = new(options.Value.RequestsMax);
    private readonly Room _waits = new(ConnectionGate.WaitsMaxOf(options.Value, openFilesMax ?? OpenFiles.ReadMax()));
    private readonly long _bytesMax = options.Value.BodyBytesMax;
    private long _bytes;
    private long _essentialBytes;

    /// <summary>The number of concurrent requests, including those that wait.</summary>
    internal int Count => _requests.Count + _essential.Count + _waits.Count;

    /// <summary>Admits a request and returns null, or refuses it. Call <see cref="Leave"/> when an admitted request has ended.</summary>
    internal Refusal? TryEnter(in RequestLoad load)
    {
        if (RoomOf(load).TryEnter(load) is { } full) return Refuse(load, full);
        if (AddBytes(load, load.BodyBytes) <= _bytesMax || load.BodyBytes == 0) return null;
        Leave(load);
        return Refuse(load, "bytes");
    }

    /// <summary>Admits more bytes of an admitted request and returns null, or refuses them.</summary>
    internal Refusal? TryGrow(in RequestLoad load, long bytes)
    {
        if (AddBytes(load, bytes) <= _bytesMax) return null;
        AddBytes(load, -bytes);
        return Refuse(load, "bytes");
    }

    internal void Leave(in RequestLoad load)
    {
        AddBytes(load, -load.BodyBytes);
        RoomOf(load).Leave(load);
    }

    private long AddBytes(in RequestLoad load, long bytes)
        => Interlocked.Add(ref load.IsEssential ? ref _essentialBytes : ref _bytes, bytes);

    private Room RoomOf(in RequestLoad load) => load switch
    {
        { Waits: true } => _waits,
        { IsEssential: true } => _essential,
        _ => _requests,
    };

    private static Refusal Refuse(in RequestLoad load, string full)
    {
        RequestInstruments.Shed(load.Waits, full);
        var which = full switch { "key" => " for this name", "caller" => " of this caller", _ => "" };
        return new Refusal(ActorsErrorCode.Overloaded, $"There are too many concurrent requests{which}. Nothing was done. Try again later.").With("retryAfterSeconds", "1");
    }

    /// <summary>Limits the requests of one kind. One key or caller can use at most half of the places, so that it cannot block all others.</summary>
    private sealed class Room(int max)
    {
        private readonly Shares _keys = new(max / 2);
        private readonly Shares _callers = new(max / 2);
        private int _count;

        internal int Count => Volatile.Read(ref _count);

        /// <summary>
        /// Returns null, or which limit is reached. Checks the shares first, so that requests refused for them never use a place.
        /// </summary>
        internal string? TryEnter(in RequestLoad load)
        {
            if (!_keys.TryEnter(load.Key)) return "key";
            if (load.By is { } caller && !_callers.TryEnter(caller))
            {
                _keys.Leave(load.Key);
                return "caller";
            }

            if (Interlocked.Increment(ref _count) <= max) return null;
            Leave(load);
            return "all";
        }

        internal void Leave(in RequestLoad load)
        {
            Interlocked.Decrement(ref _count);
            _keys.Leave(load.Key);
            if (load.By is { } caller) _callers.Leave(caller);
        }
    }

    /// <summary>Counts names one by one and not in hash buckets, where a busy name would also block the others of its bucket.</summary>
    private sealed class Shares(int max)
    {
        private readonly ConcurrentDictionary<string, int> _counts = new(StringComparer.Ordinal);

        internal bool TryEnter(string name)
        {
            if (_counts.AddOrUpdate(name, 1, static (_, count) => count + 1) <= max) return true;
            Leave(name);
            return false;
        }

        // Removes the name only if its count is still 0, because another request may have entered in between.
        internal void Leave(string name)
        {
            if (_counts.AddOrUpdate(name, 0, static (_, count) => count - 1) == 0) _counts.TryRemove(new KeyValuePair<string, int>(name, 0));
        }
    }
}
