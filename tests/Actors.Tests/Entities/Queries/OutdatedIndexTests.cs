using Actors.Commands;
using Actors.Entities;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Sagas;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Queries;

[SecondTier]
public sealed class OutdatedIndexTests
{
    [Fact]
    public async Task A_silo_reports_an_index_whose_values_its_build_computes_differently()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        using var log = new WarningLog();
        await using var first = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database).AddEntity<Bill<Net>>());
        await first.Client.Entities.ExecuteAsync("bill", "b-1", "open", "{}", null, TestContext.Current.CancellationToken);

        await using var next = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database).AddEntity<Bill<Gross>>(), log.AddTo);

        await Eventually.HoldsAsync(() => Task.FromResult(log.With("Raise its Version").Count > 0));
        var warning = Assert.Single(log.With("Raise its Version"));
        Assert.Matches(@"\(total\).*'bill'.*'b-1'", warning);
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
