using System.Collections.Concurrent;
using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The sagas of docs/saga-steps.md and docs/saga-methods.md that book seats.</summary>
[SecondTier]
public sealed class HoldSeatsTests
{
    [Fact]
    public async Task The_undo_of_a_loop_gets_the_result_of_its_item_and_a_grain_sells_its_seat_once()
    {
        var hall = new Hall();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>().AddSaga<HoldSeats>().AddSaga<Ticket>(),
            silo => silo.Services.AddSingleton(hall).AddSingleton<IPayments, Payments>());

        var saga = await host.Client.Sagas.StartAsync("s-1", new SeatsInput(["a1", "a2"]));

        Assert.Equal(SagaStatus.Compensated, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(["a1: hold-a1", "a2: hold-a2"], hall.Freed.Order());
        Assert.Empty(host.SagaWarnings);

        Assert.Equal("card-declined", await BuyAsync("t-1", "declined"));
        Assert.Null(await BuyAsync("t-2", "good"));
        Assert.Equal("seat-taken", await BuyAsync("t-3", "good"));

        async Task<string?> BuyAsync(string id, string card)
        {
            var ticket = await host.Client.Sagas.StartAsync(id, new TicketInput("a1", card));
            var ended = await ticket.WaitAsync(Eventually.DefaultTimeout);
            Assert.True(ended.IsFinal, $"{ended.Error}");
            return ended.Error?.Code;
        }
    }

    private sealed class Payments : IPayments
    {
        public Task ChargeAsync(string card, string idempotencyKey, CancellationToken cancellationToken)
            => card == "good" ? Task.CompletedTask : throw new StepRefusedException("card-declined", "The card was declined.");
    }

    public sealed record SeatsInput(string[] Seats) : ISagaInput<HoldSeats>;

    [Saga("hold-seats")]
    public sealed class HoldSeats : SagaDefinition<SeatsInput>
    {
        private static readonly StepResult<string[]> Holds = new("hold");

        protected override void Build(SagaBuilder<SeatsInput> saga) => saga
            .ForEach(Holds, x => x.Input.Seats, step => step
                .Do<Hall>((hall, x, _) => hall.HoldAsync(x.Item))
                .Undo<Hall>((hall, x, _) => hall.FreeAsync(x.Item, x.HasResult(Holds) ? x.ItemResult(Holds) : null)))
            .Pivot("pay", step => step.Do<Wallet>(_ => "ada", _ => new Pay("hall", 900)));
    }

    public sealed class Hall
    {
        private readonly ConcurrentDictionary<string, string> _holds = new();

        internal ConcurrentBag<string> Freed { get; } = [];

        internal Task<string> HoldAsync(string seat) => Task.FromResult(_holds.GetOrAdd(seat, $"hold-{seat}"));

        internal Task FreeAsync(string seat, string? hold)
        {
            if (_holds.TryRemove(seat, out _)) Freed.Add($"{seat}: {hold}");
            return Task.CompletedTask;
        }
    }
}
