using Actors.RateLimits;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.RateLimits;

public sealed class PermitQueueTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly Pool _pool = new();
    private readonly PermitQueue _queue;

    public PermitQueueTests() => _queue = new PermitQueue(new StepRateLimit("mails", PerSecond: 1), _pool, NullLogger.Instance);

    [Fact]
    public async Task An_unreachable_pool_lets_nothing_through_and_the_oldest_request_is_first_afterwards()
    {
        using var ending = new CancellationTokenSource();
        var younger = Enumerable.Range(1, 10).Select(minute => _queue.TakeAsync(Noon.AddMinutes(minute), ending.Token)).ToList();
        await Eventually.HoldsAsync(() => _queue.IsUnreachable);
        Assert.DoesNotContain(younger, wait => wait.IsCompleted);

        var oldest = _queue.TakeAsync(Noon, ending.Token);
        Assert.Null(await younger[^1].WaitAsync(Eventually.DefaultTimeout, Cancel));
        _pool.Left = 1;

        using var permit = await oldest.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.NotNull(permit);
        await ending.CancelAsync();
        Assert.All(await Task.WhenAll(younger).WaitAsync(Eventually.DefaultTimeout, Cancel), Assert.Null);
    }

    [Fact]
    public void Postponed_requests_come_back_at_the_rate_of_the_limit()
    {
        var delays = Enumerable.Range(0, 5000).Select(_ => _queue.Postpone()).ToList();

        Assert.Equal((6, 3601), ((int)delays[0].TotalSeconds, (int)delays[^1].TotalSeconds));
        Assert.InRange(delays[1000].TotalSeconds, 900, 1006);
    }

    private sealed class Pool : IPermitPoolGrain
    {
        /// <summary>Null while it cannot be reached.</summary>
        internal int? Left { get; set; }

        public Task<PermitGrant> ExchangeAsync(PermitExchange exchange, CancellationToken cancellationToken)
        {
            if (Left is not { } count) throw new IOException("The silo is gone.");

            Left = 0;
            return Task.FromResult(new PermitGrant(FirstId: 0, count, TimeSpan.Zero));
        }
    }
}
