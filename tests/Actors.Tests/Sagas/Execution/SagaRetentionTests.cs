using Actors.Entities.Counters;
using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Sagas;

public sealed class SagaRetentionTests
{
    [Fact]
    [SecondTier]
    [SagaScenario(75)]
    public async Task A_saga_is_removed_a_while_after_its_end_and_the_same_start_is_a_new_one()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var database = new MemoryDatabase(clock);
        await using (var first = await StartAsync(database))
        {
            Assert.Equal(1, await VisitAsync(first));
            Assert.Equal(1, await VisitAsync(first));
        }

        clock.Advance(TimeSpan.FromDays(31));
        await using var later = await StartAsync(database);
        await Eventually.HoldsAsync(async () => await later.Client.Sagas.CountAsync(new ListSagas(), Cancel) == 0);

        Assert.Equal(2, await VisitAsync(later));
    }

    private static Task<ActorsTestHost> StartAsync(MemoryDatabase database) => ActorsTestHost.StartAsync(
        actors => actors.UseDatabase(database).AddSaga<Visit>());

    /// <summary>Starts the one saga, and counts the visits when it has ended.</summary>
    private static async Task<long> VisitAsync(ActorsTestHost host)
    {
        var saga = await host.Client.Sagas.StartAsync<Visit>("v-1", new VisitInput("museum"), cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Completed, (await saga.ResultAsync(Cancel)).Status);
        return (await host.Client.Entities.Get<Counter>("museum").ExecuteAsync(new Counter.Get(), cancellationToken: Cancel)).Value;
    }

    internal sealed record VisitInput(string Place);

    [Saga("visit")]
    internal sealed class Visit : SagaDefinition<VisitInput>
    {
        protected override void Build(SagaBuilder<VisitInput> saga)
            => saga.Compensatable("count", step => step.Do<Counter>(x => x.Input.Place, _ => new Counter.Add(1)).Undo<Counter>(x => x.Input.Place, _ => new Counter.Add(-1)));
    }
}
