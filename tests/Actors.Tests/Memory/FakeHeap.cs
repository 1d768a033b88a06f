using Actors.Hosting;

namespace Actors.Tests.Memory;

/// <summary>A heap whose use a test sets, in percent.</summary>
internal sealed class FakeHeap : IHeap
{
    private const long Percent = 10 * 1024 * 1024;

    private volatile int _live = 10;
    private volatile int _garbage;
    private int _fullCollections;

    public long Limit => 100 * Percent;

    public long Used => (_live + _garbage) * Percent;

    internal int Live { get => _live; set => _live = value; }

    internal int Garbage { get => _garbage; set => _garbage = value; }

    internal int FullCollections => Volatile.Read(ref _fullCollections);

    public void CollectYoung() => _garbage = 0;

    public Task CollectAllAsync()
    {
        Interlocked.Increment(ref _fullCollections);
        return Task.CompletedTask;
    }
}
