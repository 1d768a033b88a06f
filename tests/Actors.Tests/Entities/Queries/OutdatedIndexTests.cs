using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Queries;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Queries;

[SecondTier]
public sealed class OutdatedIndexTests
{
    [Fact]
    public async Task A_silo_refuses_the_queries_of_an_index_whose_values_its_build_computes_differently()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using var first = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database).AddEntity<Bill<Net>>());
        await first.Client.Entities.ExecuteAsync("bill", "b-1", "open", "{}", null, TestContext.Current.CancellationToken);

        await using var next = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database).AddEntity<Bill<Gross>>());

        await Eventually.HoldsAsync(async () => (await QueryAsync("total = 119")).Refusal?.Code == ActorsErrorCode.IndexMissing);
        Assert.EndsWith(", Version = 1)]", (await QueryAsync("total = 119")).Refusal!.Facts["declaration"], StringComparison.Ordinal);
        Assert.Single((await QueryAsync("cents = 100")).Items);

        Task<QueryReply> QueryAsync(string where) => next.Grains
            .GetGrain<IEntityQueryGrain>(GrainId.Create(IEntityQueryGrain.TypeName, "0"))
            .QueryAsync(new QueryEntities { Type = "bill", Where = where }, Cancel);
    }

    [Entity("bill")]
    [Indexed("Cents")]
    [Indexed("Total")]
    internal sealed class Bill<TState> : Entity<TState>, IHandle<Open, bool>
        where TState : class, new()
    {
        public HandlerResult<bool> Handle(Open command) => Update(State, true);
    }

    internal sealed record Open : ICommand<Bill<Net>, bool>, ICommand<Bill<Gross>, bool>;

    internal sealed record Net
    {
        public int Cents { get; init; } = 100;

        public int Total => Cents;
    }

    internal sealed record Gross
    {
        public int Cents { get; init; } = 100;

        public int Total => Cents + 19;
    }
}
