using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;

namespace Actors.Tests.Contracts;

internal sealed record ShelfState
{
    public int Items { get; init; }
}

/// <summary>What the jobs of all builds have done.</summary>
internal sealed class Notices : ConcurrentQueue<string>;

/// <summary>A build that knows neither packs nor previews.</summary>
internal static class WithoutPacks
{
    [Entity("shelf")]
    internal sealed class Shelf : Entity<ShelfState>, IHandle<Stock, int>
    {
        public HandlerResult<int> Handle(Stock command) => Update(State with { Items = State.Items + command.Count }, command.Count);
    }

    internal sealed record Stock(int Count) : ICommand<Shelf, int>;

    internal sealed record Notice(string To);

    internal sealed class Mailer(Notices notices) : IJob<Notice>
    {
        public Task RunAsync(Notice input, JobContext job, CancellationToken cancellationToken)
        {
            notices.Enqueue($"sent {input.To}");
            return Task.CompletedTask;
        }
    }
}

/// <summary>The build that has added both.</summary>
internal static class WithPacks
{
    [Entity("shelf")]
    internal sealed class Shelf : Entity<ShelfState>, IHandle<Stock, int>, IHandle<StockLater>
    {
        public HandlerResult<int> Handle(Stock command)
            => Update(State with { Items = State.Items + (command.Count * command.PackSize) }, command.Count * command.PackSize);

        public HandlerResult Handle(StockLater command) => Update(State).Schedule<Shelf>("delivery", TimeSpan.FromHours(1), command.Stock);
    }

    internal sealed record Stock(int Count, int PackSize = 1) : ICommand<Shelf, int>;

    internal sealed record StockLater(Stock Stock) : ICommand<Shelf>;

    internal sealed record Notice(string To, bool Preview = false);

    internal sealed class Mailer(Notices notices) : IJob<Notice>
    {
        public Task RunAsync(Notice input, JobContext job, CancellationToken cancellationToken)
        {
            notices.Enqueue($"{(input.Preview ? "shown" : "sent")} {input.To}");
            return Task.CompletedTask;
        }
    }

    internal sealed record Delivery(int PackSize);

    [Saga("deliver")]
    internal sealed class Deliver : SagaDefinition<Delivery>
    {
        protected override void Build(SagaBuilder<Delivery> saga)
            => saga.Pivot("stock", step => step.Do<Shelf>(x => x.Id, x => new Stock(2, x.Input.PackSize)));
    }
}

/// <summary>A later build that has changed both defaults.</summary>
internal static class WithSixPacks
{
    [Entity("shelf")]
    internal sealed class Shelf : Entity<ShelfState>, IHandle<Stock, int>
    {
        public HandlerResult<int> Handle(Stock command)
            => Update(State with { Items = State.Items + (command.Count * command.PackSize) }, command.Count * command.PackSize);
    }

    internal sealed record Stock(int Count, int PackSize = 6) : ICommand<Shelf, int>;

    internal sealed record Notice(string To, bool Preview = true);

    internal sealed class Mailer(Notices notices) : IJob<Notice>
    {
        public Task RunAsync(Notice input, JobContext job, CancellationToken cancellationToken)
        {
            notices.Enqueue($"{(input.Preview ? "shown" : "sent")} {input.To}");
            return Task.CompletedTask;
        }
    }
}
