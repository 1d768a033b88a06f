using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using static System.FormattableString;

namespace Actors.RateLimits;

/// <summary>
/// A token bucket for each key: it holds <see cref="Limit"/> permits, and regains them evenly in <see cref="Period"/>. All processes that
/// use the same name, limit and period share the buckets.
/// </summary>
public sealed class RateLimit
{
    private const int StackBytesMax = 1024;
    private const long NanosecondsPerMillisecond = 1_000_000;

    private readonly byte[] _identity;
    private readonly long _interval;

    /// <summary>Describes a limit. Nothing is sent or stored.</summary>
    /// <param name="name">The name, such as "search".</param>
    /// <param name="limit">The permits in each period, and the most that a key can take at once. 1 to 1,000,000.</param>
    /// <param name="period">The time in which an empty bucket fills. 100 ms to 1 day.</param>
    /// <exception cref="ArgumentException">The name is invalid, or a number is out of range.</exception>
    public RateLimit(string name, int limit, TimeSpan period)
    {
        if (Names.Validate("rate limit name", name) is { } wrong) throw new ArgumentException(wrong.Detail, nameof(name));
        if (FindLimitFault(limit) is { } fault) throw new ArgumentOutOfRangeException(nameof(limit), fault);
        if (period < RateLimitRules.PeriodMin || period > RateLimitRules.PeriodMax)
        {
            throw new ArgumentOutOfRangeException(nameof(period), Invariant($"'period' is {period}. Use 100 ms to 1 day."));
        }

        Name = name;
        Limit = limit;
        Period = period;

        // Whole milliseconds, so that a period in JSON's floating point seconds names the same buckets. A name has no '/'.
        var milliseconds = (long)Math.Round(period.TotalMilliseconds);
        _identity = Encoding.UTF8.GetBytes(Invariant($"{name}/{limit}/{milliseconds}/"));
        _interval = ((milliseconds * NanosecondsPerMillisecond) + limit - 1) / limit;
    }

    /// <summary>The name.</summary>
    public string Name { get; }

    /// <summary>The permits in each period, and the most that a key can take at once.</summary>
    public int Limit { get; }

    /// <summary>The time in which an empty bucket fills.</summary>
    public TimeSpan Period { get; }

    /// <summary>Whether requests are allowed while the cluster cannot decide. If false, they are refused. Default: true.</summary>
    /// <remarks>
    /// Such requests take no permits, so they come on top of the limit. The same applies to new keys for which a silo has no room.
    /// </remarks>
    public bool AllowWhenUnavailable { get; init; } = true;

    internal static string? FindLimitFault(int limit) => limit is >= 1 and <= RateLimitRules.LimitMax
        ? null
        : Invariant($"'limit' is {limit}. Use 1 to {RateLimitRules.LimitMax:N0} permits in each period.");

    internal string? FindPermitsFault(int permits) => permits >= 0 && permits <= Limit
        ? null
        : Invariant($"The request is for {permits} permits. Use 0 to {Limit}, the limit of '{Name}'.");

    /// <summary>Returns the request and its shard. Never change the hash: other builds must find the same bucket.</summary>
    internal (int Shard, PermitRequest Request) RequestOf(string key, int permits)
    {
        var length = _identity.Length + Encoding.UTF8.GetByteCount(key);
        var text = length <= StackBytesMax ? stackalloc byte[length] : new byte[length];
        _identity.CopyTo(text);
        Encoding.UTF8.GetBytes(key, text[_identity.Length..]);

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text, hash);
        var bucket = BinaryPrimitives.ReadUInt64LittleEndian(hash);
        return (hash[^1] % RateLimitRules.Shards, new PermitRequest(bucket, _interval, Limit, permits, Name));
    }
}
