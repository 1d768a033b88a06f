using Actors.Storage;
using Actors.Sweeping;
using Actors.Tests.Records;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Hosting;

public sealed class PeriodicServiceTests : IEventConsumer
{
    private int _rounds;

    [Fact]
    public async Task A_failed_round_is_logged_and_repeated_and_one_that_a_stop_breaks_is_no_fault()
    {
        await using var bench = new CellBench();
        var (time, log) = (new FakeTimeProvider(), new FakeLogger<PurgeService>());
        using var service = new PurgeService(new(bench.Store), [this], Options.Create(new SweepOptions()), time, log);
        await service.StartAsync(Cancel);
        await Eventually.HoldsAsync(() => Task.FromResult(log.Collector.Count == 1));

        time.Advance(TimeSpan.FromHours(1));
        await Eventually.HoldsAsync(() => Task.FromResult(_rounds == 2));
        await service.StopAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal((2, true), (_rounds, service.ExecuteTask!.IsCompletedSuccessfully));
        Assert.Equal("Could not remove expired receipts and old events. Retrying.", Assert.Single(log.Collector.GetSnapshot()).Message);
    }

    async Task<TimeSpan> IEventConsumer.NeedsAsync(CancellationToken cancellationToken)
    {
        var wait = Interlocked.Increment(ref _rounds) == 1 ? TimeSpan.Zero : Eventually.DefaultTimeout;
        await Task.Delay(wait, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new StoreOverloadedException("Injected.");
    }
}
