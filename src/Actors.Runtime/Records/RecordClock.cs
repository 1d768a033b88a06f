namespace Actors.Records;

/// <summary>
/// The time of one activation of a record. Leases use its monotonic side. Timers, lifetimes and stored times use its estimate of the
/// database's clock: the reading at the load, plus the monotonic time since, plus corrections.
/// </summary>
/// <remarks>Not thread-safe: it runs on the owning grain's scheduler.</remarks>
internal sealed class RecordClock(TimeProvider time)
{
    /// <summary>Errors up to this size are ignored, so that the displayed end of a lease does not change with every read.</summary>
    internal static readonly TimeSpan ErrorMax = TimeSpan.FromMilliseconds(250);

    private DateTimeOffset _startUtc;
    private long _startTimestamp;
    private TimeSpan _lag;
    private TimeSpan _correctionSent;

    /// <summary>The current time, without what the store knows about a restore.</summary>
    internal Moment Now
    {
        get
        {
            var elapsed = time.GetElapsedTime(_startTimestamp);
            return new Moment(elapsed, _startUtc + elapsed) { Lag = _lag };
        }
    }

    /// <summary>Starts the clock with the read that has loaded the record.</summary>
    /// <param name="utc">The database's clock during the read.</param>
    /// <param name="timestamp">When monotonic time starts. It is after every commit that the read has seen.</param>
    /// <param name="lag">How long the read has taken.</param>
    internal void Start(DateTimeOffset utc, long timestamp, TimeSpan lag) => (_startUtc, _startTimestamp, _lag) = (utc, timestamp, lag);

    /// <summary>Makes it seem that the record was read earlier. Call this before the first decision.</summary>
    /// <param name="timestamp">A moment after the commit of the version that was read.</param>
    /// <param name="max">How much earlier at most.</param>
    internal void Backdate(long timestamp, TimeSpan max)
    {
        var earliest = _startTimestamp - (long)(max.TotalSeconds * time.TimestampFrequency);
        var start = Math.Clamp(timestamp, earliest, _startTimestamp);
        _startUtc -= time.GetElapsedTime(start, _startTimestamp);
        _startTimestamp = start;
    }

    /// <summary>
    /// Moves the estimate by the least amount that agrees with a later reading of the database's clock. That clock can be set, and does
    /// not run at the rate of monotonic time.
    /// </summary>
    /// <param name="utc">The database's clock at some moment since <paramref name="sent"/>.</param>
    /// <param name="sent">When the database was asked, as <see cref="Moment.Elapsed"/>.</param>
    internal void Correct(DateTimeOffset utc, TimeSpan sent)
    {
        // An older reading could take the last correction back.
        if (sent < _correctionSent) return;

        // Both bounds come from the current estimate, because a concurrent read may have corrected the same error already.
        var earliest = _startUtc + sent;
        var latest = Now.Utc;
        var error = TimeSpan.Zero;
        if (utc < earliest) error = utc - earliest;
        if (utc > latest) error = utc - latest;
        if (error.Duration() <= ErrorMax) return;

        _startUtc += error;
        _correctionSent = sent;
    }

    /// <summary>Returns the time since a moment's <see cref="Moment.Elapsed"/>, or zero if it is within <see cref="ErrorMax"/>.</summary>
    internal TimeSpan DelaySince(TimeSpan elapsed)
    {
        var passed = time.GetElapsedTime(_startTimestamp) - elapsed;
        return passed > ErrorMax ? passed : TimeSpan.Zero;
    }
}
