namespace Actors.Records;

/// <summary>Lets all callers of a grain share one expensive read. Use it only on the grain's scheduler.</summary>
internal sealed class SharedReading<T>(Func<Task<T>> read, TimeSpan ageMax, TimeProvider time)
{
    private Task<T>? _latest;
    private long _readAt;

    internal Task<T> GetAsync(CancellationToken cancellationToken)
    {
        var isReading = _latest is { IsCompleted: false };
        var isFresh = _latest is { IsCompletedSuccessfully: true } && time.GetElapsedTime(_readAt) < ageMax;
        if (!isReading && !isFresh) _latest = ReadAsync();
        return _latest!.WaitAsync(cancellationToken);
    }

    private async Task<T> ReadAsync()
    {
        var result = await read();
        _readAt = time.GetTimestamp();
        return result;
    }
}
