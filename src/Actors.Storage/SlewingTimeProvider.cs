namespace Actors.Storage;

/// <summary>
/// The machine's clock without its jumps, for databases that have no clock of their own. After the clock was changed, this one runs at
/// half speed or up to sixty times as fast until both agree. So a change delays nothing by an hour, and does not expire receipts that
/// must be kept for a day. It must be read often, as the sweepers do, because a jump is spread over the time since the last reading.
/// </summary>
internal sealed class SlewingTimeProvider : TimeProvider
{
    private const double Slowest = 0.5;
    private const double Fastest = 60;

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private Reading _last;
    private DateTimeOffset _now;

    public SlewingTimeProvider(TimeProvider time)
    {
        _time = time;
        _last = Read();
        _now = _last.Utc;
    }

    public override DateTimeOffset GetUtcNow()
    {
        lock (_lock)
        {
            var reading = Read();
            var least = _time.GetElapsedTime(_last.After, reading.Before) * Slowest;
            var most = _time.GetElapsedTime(_last.Before, reading.After) * Fastest;
            var step = reading.Utc - _now;
            if (step < least) step = least;
            else if (step > most) step = most;

            _now += step;
            _last = reading;
            return _now;
        }
    }

    private Reading Read() => new(_time.GetTimestamp(), _time.GetUtcNow(), _time.GetTimestamp());

    /// <summary>The wall clock between two timestamps. With only one, a freeze in the reading would look like a changed clock.</summary>
    private readonly record struct Reading(long Before, DateTimeOffset Utc, long After);
}
