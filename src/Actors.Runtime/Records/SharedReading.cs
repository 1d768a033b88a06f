namespace Actors.Records;

/// <summary>Lets all callers of a grain share one expensive read. Use it only on the grain's scheduler.</summary>
/// <remarks><paramref name="ageMax"/> gets the duration of a read, and returns how long its result is used.</remarks>
internal sealed class SharedReading<T>(Func<Task<T>> read, Func<TimeSpan, TimeSpan> ageMax, TimeProvider time)
{
    private Task<T>? _latest;
    private long _readAt;
    private TimeSpan _ageMax;

    internal Task<T> GetAsync(CancellationToken cancellationToken)
    {
        var isReading = _latest is { IsCompleted: false };
        var isFresh = _latest is { IsCompletedSuccessfully: true } && time.GetElapsedTime(_readAt) < _ageMax;
        if (!isReading && !isFresh) _latest = ReadAsync();
        return _latest!.WaitAsync(cancellationToken);
    }

    private async Task<T> ReadAsync()
    {
        var started = time.GetTimestamp();
        var result = await read();
        _readAt = time.GetTimestamp();
        _ageMax = ageMax(time.GetElapsedTime(started));
        return result;
    }
}
