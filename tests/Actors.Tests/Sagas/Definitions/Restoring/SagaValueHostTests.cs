using Actors.Commands;
using Actors.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.EntityFramework;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas.Restoring;

/// <summary>Each way to send a signal keeps its fields, and the saga charges what it was told.</summary>
public sealed class SagaValueHostTests(SagaValueHostTests.Node node) : IClassFixture<SagaValueHostTests.Node>
{
    [Theory]
    [InlineData("handle")]
    [InlineData("start")]
    [InlineData("handler")]
    [InlineData("outbox")]
    public async Task A_saga_adds_up_a_tuple_and_the_field_of_a_signal(string sender)
    {
        var saga = node.Host.Client.Sagas.Get<Payout>(sender);
        if (sender != "start") await node.Host.Client.Sagas.StartAsync<Payout>(sender, new Order(), cancellationToken: Cancel);

        await SignalAsync(sender, saga, new Grant { Cents = 250 });
        var done = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(1150, done.ResultOf(Payout.Charged));
        Assert.Equal((900, "EUR"), done.ResultOf(Payout.Price));
    }

    [Fact]
    public async Task A_caller_reads_no_zeros_from_a_result_that_lacks_its_fields()
    {
        var saga = await node.Host.Client.Sagas.StartAsync<Payout>("old", new Order(), cancellationToken: Cancel);
        var old = await saga.DescribeAsync(Cancel) with { Result = """{"grant":{}}""" };

        Assert.Contains("lacks 'cents'", Assert.Throws<InvalidOperationException>(() => old.ResultOf(Payout.Granted)).ToString());
    }

    private Task SignalAsync(string sender, SagaHandle saga, Grant grant) => sender switch
    {
        "handle" => saga.SignalAsync(Payout.Granted, grant, Cancel),
        "start" => saga.SignalOrStartAsync("grant", grant, new Order(), cancellationToken: Cancel),
        "handler" => node.Host.Client.Entities.Get<Fund>(saga.Id).ExecuteAsync(new Allow(grant.Cents), cancellationToken: Cancel),
        _ => SaveAsync(saga.Id, grant),
    };

    private async Task SaveAsync(string id, Grant grant)
    {
        await using var scope = node.Host.Services.CreateAsyncScope();
        var books = scope.ServiceProvider.GetRequiredService<Books>();
        books.SignalSaga<Payout>(id, "grant", grant);
        await books.SaveChangesAsync(Cancel);
    }

    public sealed class Node : SharedHost
    {
        private readonly TempFolder _folder = new();

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync();
            _folder.Dispose();
        }

        protected override async Task<ActorsTestHost> StartAsync()
        {
            var database = $"Data Source={_folder.Combine("books.db")};Pooling=false";
            await using var books = new Books(new DbContextOptionsBuilder().UseSqlite(database).Options);
            await books.Database.EnsureCreatedAsync();

            return await ActorsTestHost.StartAsync(actors => actors.AddEntity<Fund>().AddSaga<Payout>().Services
                .AddDbContext<Books>(options => options.UseSqlite(database))
                .AddActorsOutbox<Books>());
        }
    }

    internal sealed record Allow(long Cents) : ICommand<Fund>;

    internal sealed record FundState;

    [Entity("fund")]
    internal sealed class Fund : Entity<FundState>, IHandle<Allow>
    {
        public HandlerResult Handle(Allow command) => Update(State).Signal<Payout>(Id, Payout.Granted, new Grant { Cents = command.Cents });
    }

    [Saga("payout")]
    internal sealed class Payout : SagaDefinition<Order>
    {
        internal static readonly StepResult<(int Cents, string Currency)> Price = new("price");
        internal static readonly SagaSignal<Grant> Granted = new("grant");
        internal static readonly StepResult<long> Charged = new("charge");

        protected override void Build(SagaBuilder<Order> saga) => saga
            .Query(Price, step => step.Do<TimeProvider>((_, _, _) => Task.FromResult((900, "EUR"))))
            .WaitFor(Granted, TimeSpan.FromDays(1))
            .Pivot(Charged, step => step.Do<TimeProvider>((_, x, _) => Task.FromResult(x.Result(Price).Cents + x.Result(Granted).Cents)));
    }
}
