using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Observing;

/// <summary>A node that counts the reads of each record.</summary>
public sealed class ObservedNode : SharedHost
{
    private readonly ConcurrentDictionary<string, int> _reads = new();

    internal int CountReads(string prefix)
        => _reads.Where(read => read.Key.StartsWith(prefix, StringComparison.Ordinal)).Sum(read => read.Value);

    protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors => actors
        .AddEntity<Basket>().AddSaga<Meal>().AddJob<OwnEndpointTests.Exporter>()
        .Services.AddSingleton<IRecordDatabase>(services => new Counting(services.GetRequiredService<TimeProvider>(), _reads)));

    private sealed class Counting(TimeProvider time, ConcurrentDictionary<string, int> reads) : DatabaseDecorator(new MemoryDatabase(time))
    {
        public override Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            foreach (var key in keys) reads.AddOrUpdate(key.Key, 1, (_, count) => count + 1);
            return base.ReadAsync(keys, cancellationToken);
        }
    }
}

/// <summary>Changes without events.</summary>
[Entity("basket")]
public sealed class Basket : Entity<BasketState>, IHandle<Fill, bool>, IHandle<Discard, bool>
{
    public HandlerResult<bool> Handle(Fill command)
    {
        var filled = Update(new BasketState { Items = command.Items, Voucher = "hidden-voucher" }, true);
        return command.Expires ? filled.ExpiringIn(TimeSpan.FromHours(1)) : filled;
    }

    public HandlerResult<bool> Handle(Discard command) => Remove(true);
}

public sealed record BasketState
{
    public int Items { get; init; }

    [Secret]
    public string? Voucher { get; init; }
}

public sealed record Fill(int Items, bool Expires = false) : ICommand<Basket, bool>;

public sealed record Discard : ICommand<Basket, bool>;

[Saga("meal")]
public sealed class Meal : SagaDefinition<MealInput>
{
    protected override void Build(SagaBuilder<MealInput> saga) => saga
        .WaitFor<Confirmation>("cook", TimeSpan.FromDays(30))
        .WaitFor<Confirmation>("deliver", TimeSpan.FromDays(30))
        .Pivot("bill", step => step.Do<Basket>(x => $"billed-{x.Id}", _ => new Fill(1)));
}

public sealed record MealInput([Secret] string Card = "hidden-card") : ISagaInput<Meal>;

public sealed record Confirmation;
