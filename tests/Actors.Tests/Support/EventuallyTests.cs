namespace Actors.Tests.Support;

public sealed class EventuallyTests
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(20);

    [Fact]
    public async Task It_returns_the_first_value_that_meets_the_condition()
    {
        var reads = 0;
        Assert.Equal(3, await Eventually.ReadAsync(() => Task.FromResult(++reads), count => count >= 3));
    }

    [Fact]
    public async Task A_timeout_says_what_was_expected()
    {
        var timeout = await Assert.ThrowsAsync<TimeoutException>(
            () => Eventually.ReadAsync(() => Task.FromResult(7), count => count == 8, timeout: ShortTimeout));
        Assert.EndsWith("waiting until count => count == 8. Last value: 7", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_read_that_never_returns_times_out()
        => Assert.ThrowsAsync<TimeoutException>(
            () => Eventually.HoldsAsync(() => new TaskCompletionSource<bool>().Task, timeout: ShortTimeout));

    [Fact]
    public Task A_failed_read_fails_the_wait()
        => Assert.ThrowsAsync<IOException>(() => Eventually.HoldsAsync(() => Task.FromException<bool>(new IOException())));
}
