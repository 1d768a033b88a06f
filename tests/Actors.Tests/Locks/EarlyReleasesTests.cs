using Actors.Locks;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Locks;

/// <summary>When releases that were answered early are written, if nobody wants the lock.</summary>
public sealed class EarlyReleasesTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly EarlyReleases _releases;
    private int _writes;
    private bool _fails;

    public EarlyReleasesTests() => _releases = new EarlyReleases(TimeSpan.FromSeconds(1), _time, () =>
    {
        _writes++;
        if (!_fails) _releases!.Remove(_releases.Leases);
        return Task.CompletedTask;
    });

    [Fact]
    public async Task They_are_written_when_the_lag_of_the_first_is_over()
    {
        _releases.Add("a");
        await PassAsync(0.6);
        _releases.Add("b");
        Assert.Equal((0, 2), (_writes, _releases.Leases.Count));
        await PassAsync(0.4, writes: 1);
        Assert.Empty(_releases.Leases);
        await PassAsync(10);
        Assert.Equal(1, _writes);
    }

    [Fact]
    public async Task The_time_of_one_that_was_taken_along_does_not_end_that_of_the_next()
    {
        _releases.Add("a");
        await PassAsync(0.6);
        _releases.Remove(["a"]);
        _releases.Add("b");
        await PassAsync(0.6);
        Assert.Equal(0, _writes);
        await PassAsync(0.4, writes: 1);
    }

    [Fact]
    public async Task What_the_store_does_not_take_goes_again()
    {
        _fails = true;
        _releases.Add("a");
        await PassAsync(1, writes: 1);
        Assert.Equal(["a"], _releases.Leases);
        _fails = false;
        await PassAsync(1, writes: 2);
        Assert.Empty(_releases.Leases);
    }

    /// <summary>Lets time pass; what the timer wakes goes on in the thread pool, so it is waited for.</summary>
    private async Task PassAsync(double seconds, int writes = 0)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        await Task.Delay(5, TestContext.Current.CancellationToken);
        await Eventually.HoldsAsync(() => _writes >= writes);
    }
}
