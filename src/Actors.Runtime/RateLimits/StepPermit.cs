namespace Actors.RateLimits;

/// <summary>The right to make one call under a rate limit. Dispose it when the call is over, or if it is not made.</summary>
/// <param name="id">The permit's number in its pool.</param>
/// <param name="askedAt">The timestamp from before the silo asked for it.</param>
/// <param name="time">The clock of that timestamp.</param>
internal sealed class StepPermit(long id, long askedAt, TimeProvider time) : IDisposable
{
    private readonly Lock _lock = new();
    private long? _usedAt;
    private long? _answeredAt;
    private bool _isDisposed;

    /// <summary>Whether a call can still begin.</summary>
    internal bool IsValid => time.GetElapsedTime(askedAt) < PermitPool.Validity;

    /// <summary>Notes that the call begins now. Returns false if the permit has expired, and the call must not be made.</summary>
    internal bool TryUse()
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            if (_isDisposed || time.GetElapsedTime(askedAt, now) >= PermitPool.Validity) return false;
            _usedAt = now;
            return true;
        }
    }

    /// <summary>Notes that the target has answered, which proves that the request has arrived.</summary>
    internal void NoteAnswer()
    {
        lock (_lock) _answeredAt = time.GetTimestamp();
    }

    /// <summary>Returns null while the permit's request can still reach its service.</summary>
    internal ReturnedPermit? TryReturn()
    {
        lock (_lock)
        {
            if (_answeredAt is { } answered) return new ReturnedPermit(id, PermitPool.Window - time.GetElapsedTime(answered));
            if (_usedAt is { } used) return time.GetElapsedTime(used) < PermitPool.Transit ? null : new(id, PermitPool.Window);
            return _isDisposed || !IsValid ? new ReturnedPermit(id, TimeSpan.Zero) : null;
        }
    }

    public void Dispose()
    {
        lock (_lock) _isDisposed = true;
    }
}
