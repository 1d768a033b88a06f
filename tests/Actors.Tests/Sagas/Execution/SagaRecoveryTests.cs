using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>A database that is unwell, or slow, says nothing about a saga.</summary>
public sealed class SagaRecoveryTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [SecondTier]
    [SagaScenario(28)]
    public async Task Sagas_that_are_fenced_again_and_again_are_not_taken_for_poison()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        var faulty = new FaultyDatabase(database, TimeProvider.System);
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(faulty).AddEntity<Stock>().AddSaga<Booking>(),
            silo =>
            {
                silo.Configuration["Actors:Sagas:Lease"] = "00:00:01";
                silo.Configuration["Actors:Sagas:TakeOversMax"] = "2";
            });
        var saga = await host.Client.Sagas.StartAsync<Booking>("b-1", new BookingInput("b-1"), cancellationToken: Cancel);

        var lost = 0;
        faulty.OnCommit = writes => writes.Any(write => write.Key.Kind == "saga/booking") && Interlocked.Increment(ref lost) <= 6 ? CommitFault.ThrowAfter : CommitFault.None;
        await Eventually.HoldsAsync(() => Volatile.Read(ref lost) >= 6);
        await host.Client.Entities.Get<Stock>("bed").ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
    }

    [Fact]
    [SecondTier]
    [SagaScenario(48)]
    public async Task A_step_is_awaited_for_as_long_as_it_says_and_not_as_the_silo_does()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        var slow = new FaultyDatabase(database, TimeProvider.System) { Delay = TimeSpan.FromSeconds(3) };
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.UseDatabase(slow).AddEntity<Stock>().AddSaga<Booking>(),
            silo => silo.Services.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = TimeSpan.FromSeconds(1)));
        await host.Client.Entities.Get<Stock>("bed").ExecuteAsync(new Restock(1), cancellationToken: Cancel);
        slow.OnCommit = writes => writes.Any(write => write.Key.Kind == "entity/stock") ? CommitFault.Delay : CommitFault.None;
        var saga = await host.Client.Sagas.StartAsync<Booking>("b-1", new BookingInput("b-1"), cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Completed, (await saga.ResultAsync(Cancel)).Status);
        Assert.Equal(1, Assert.Single(await saga.HistoryAsync(Cancel), entry => entry.Op == "do").Attempt);
    }

    internal sealed record BookingInput(string Id);

    /// <summary>Waits for stock, and stores every fifth attempt.</summary>
    [Saga("booking")]
    internal sealed class Booking : SagaDefinition<BookingInput>
    {
        protected override void Build(SagaBuilder<BookingInput> saga) => saga.Compensatable("bed", step => step
            .Do<Stock>(_ => "bed", x => new Reserve(x.Id, 1))
            .Undo<Stock>(_ => "bed", x => new Release(x.Id))
            .Retry(new SagaRetry { Attempts = 10_000, Delay = TimeSpan.FromMilliseconds(20), DelayMax = TimeSpan.FromMilliseconds(20), RetriedCodes = ["out-of-stock"] }));
    }
}
