using System.Collections.Concurrent;
using Actors.Sagas;
using Actors.Storage;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas;

/// <summary>One node that may call this machine, shared by the tests of a class.</summary>
public class MoneyHost : IAsyncLifetime
{
    internal ActorsTestHost Node { get; private set; } = null!;

    /// <summary>The setting of each saga of a class, by its id. A change stands for a deployment.</summary>
    internal static ConcurrentDictionary<string, string> Settings { get; } = [];

    internal DateTimeOffset Now => Node.Services.GetRequiredService<TimeProvider>().GetUtcNow();

    private protected virtual (string Name, string Value)[] Options => [];

    public async ValueTask InitializeAsync() => Node = await ActorsTestHost.StartAsync(
        actors => Configure(actors.AddSaga<Purchase>().AddSaga<Payout>().AddSaga<Booking>().AddSaga<Tally>()),
        silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            foreach (var (name, value) in Options) silo.Configuration[name] = value;
            silo.Services.AddSingleton<Desk>();
        });

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>Recovers the store after a time. A saga cannot tell that from a restore of a backup that is as old.</summary>
    internal static async Task RestoreAsync(ActorsTestHost node, TimeSpan lost = default)
    {
        var store = node.Services.GetRequiredService<RecordStore>();
        var now = node.Services.GetRequiredService<TimeProvider>().GetUtcNow();
        await store.RecoverAsync(TimeSpan.Zero, above: Epochs.At(now + lost), TestContext.Current.CancellationToken);
        await node.RestartAsync();
        await node.AdvanceAsync(lost + TimeSpan.FromSeconds(1));
    }

    internal Task RestoreAsync(TimeSpan lost = default) => RestoreAsync(Node, lost);

    private protected virtual void Configure(ActorsBuilder actors)
    {
    }

    public sealed record Sale(string Service, string[] Payees);

    public sealed record Receipt(string Id);

    /// <summary>A charge whose refund needs its id. The setting goes into the part of the request that it names.</summary>
    [Saga("purchase")]
    public sealed class Purchase : SagaDefinition<Sale>
    {
        private static readonly StepResult<Receipt> Charge = new("charge");

        protected override void Build(SagaBuilder<Sale> saga) => saga
            .Compensatable(Charge, step => step
                .Do(Request)
                .Undo(x => HttpCommand.Post($"{x.Input.Service}/refund/{(x.HasResult(Charge) ? x.Result(Charge).Id : "none")}") with
                {
                    DoneStatuses = [404],
                })
                .Timeout(TimeSpan.FromMinutes(1))
                .Retry(new SagaRetry { Attempts = 2, Delay = TimeSpan.FromHours(1), DelayMax = TimeSpan.FromHours(1) }))
            .Pivot("ship", step => step.Do(x => HttpCommand.Post($"{x.Input.Service}/ship")));

        private static HttpCommand Request(SagaContext<Sale> x)
        {
            var setting = Settings.GetValueOrDefault(x.Id);
            return HttpCommand.Post($"{x.Input.Service}/charge{Mark("address")}", new { Text = Mark("body") })
                .WithHeader("Idempotency-Key", $"{x.Id}{Mark("key")}")
                .WithHeader("Authorization", $"Bearer t{Mark("token")}");

            string Mark(string part) => setting == part ? "2" : "";
        }
    }

    [Saga("payout")]
    public sealed class Payout : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.ForEach("pay", x => x.Input.Payees, step => step
            .Do(x => HttpCommand.Post($"{x.Input.Service}/pay/{x.Index}").WithHeader("Idempotency-Key", $"{x.Id}-{x.Item}"))
            .Undo(x => HttpCommand.Post($"{x.Input.Service}/recall/{x.Index}")));
    }

    /// <summary>A method whose first reply is lost, and whose undo needs its result.</summary>
    [Saga("booking")]
    public sealed class Booking : SagaDefinition<Sale>
    {
        private static readonly StepResult<Receipt> Book = new("book");

        protected override void Build(SagaBuilder<Sale> saga) => saga.Compensatable(Book, step => step
            .Do<Desk>((desk, x, _) => desk.BookAsync(x.Id))
            .Undo<Desk>((desk, x, _) => desk.CancelAsync(x.Result(Book).Id))
            .Retry(new SagaRetry { Attempts = 1 })
            .RetryUndo(new SagaRetry { Attempts = 1 }));
    }

    [Saga("tally")]
    public sealed class Tally : SagaDefinition<Sale>
    {
        protected override void Build(SagaBuilder<Sale> saga) => saga.Pivot("add", step => step
            .Do<Desk>((_, _, _) => Task.CompletedTask))
            .Retriable("report", step => step.Do(x => HttpCommand.Post($"{x.Input.Service}/report", new { Now = Guid.NewGuid() })));
    }

    internal sealed class Desk
    {
        internal ConcurrentDictionary<string, bool> Bookings { get; } = [];

        internal Task<Receipt> BookAsync(string id)
            => Bookings.TryAdd(id, true) ? throw new IOException("The reply is lost.") : Task.FromResult(new Receipt(id));

        internal Task CancelAsync(string id) => Task.FromResult(Bookings.TryRemove(id, out _));
    }
}
