using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Contracts;

/// <summary>Three builds run on one database, one after another.</summary>
public sealed class RenameTests
{
    private static readonly ExecuteOptions Once = new() { RequestId = "once" };

    [Fact]
    public async Task An_entity_refuses_until_its_renames_are_declared_and_then_has_everything()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        var registration = new ExecuteOptions { RequestId = "register" };
        await using (var first = await StartAsync(database, actors => actors.AddEntity<First.Guest>()))
        {
            await first.Client.Entities.Get<First.Guest>("ada").ExecuteAsync(new First.Register("Ada"), registration, Cancel);
        }

        await using (var careless = await StartAsync(database, actors => actors.AddEntity<Careless.Guest>()))
        {
            var guest = careless.Client.Entities.Get<Careless.Guest>("ada");
            var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => guest.ExecuteAsync(new Careless.Visit(), Once, Cancel));
            Assert.Equal(ActorsErrorCode.StateUnreadable, refused.Code);
            Assert.Contains("[WasNamed(\"name\")] on FullName", refused.Message, StringComparison.Ordinal);
            Assert.Equal("Ada", await guest.ExecuteAsync(new Careless.Register("Ada"), registration, Cancel));
            await Assert.ThrowsAsync<JsonException>(() => guest.DescribeAsync(Cancel));

            using var reply = await careless.Http.PostAsJsonAsync("/v1/entities/guest/ada/commands/visit", new { }, Cancel);
            Assert.Equal(HttpStatusCode.Conflict, reply.StatusCode);
            var seen = await careless.Http.GetFromJsonAsync<JsonElement>("/v1/entities/guest/ada", Cancel);
            Assert.Equal("Ada", seen.GetProperty("state").GetProperty("name").GetString());
        }

        await using var careful = await StartAsync(database, actors => actors.AddEntity<Careful.Guest>());
        Assert.Equal("Ada", await careful.Client.Entities.Get<Careful.Guest>("ada").ExecuteAsync(new Careful.Visit(), Once, Cancel));
        var stored = await careful.Client.Entities.DescribeAsync("guest", "ada", Cancel);
        Assert.Equal("""{"fullName":"Ada","level":"premium","visits":1}""", stored!.State);
        var former = await careful.Client.Entities.ExecuteAsync("guest", "bo", "register", """{"name":"Bo"}""", cancellationToken: Cancel);
        Assert.Equal("\"Bo\"", former.Body);

        var history = await careful.Http.GetFromJsonAsync<JsonElement>("/v1/events/history?type=signed-up", Cancel);
        var events = history.GetProperty("items").EnumerateArray().Select(item => $"{item.GetProperty("key")} {item.GetProperty("type")}");
        Assert.Equal(["bo signed-up", "ada signed-up"], events);
    }

    [Fact]
    [SecondTier]
    public async Task Sagas_wait_for_their_input_their_results_and_their_entities_and_then_complete()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        await using (var first = await StartSagasAsync<First.Guest, First.Payment, First.Tip>(database))
        {
            await first.Client.Entities.Get<First.Guest>("s").ExecuteAsync(new First.Register("Ada"), cancellationToken: Cancel);
            await first.Client.Sagas.StartAsync<First.Payment>("s", new First.Pay(90), cancellationToken: Cancel);
            var tip = await first.Client.Sagas.StartAsync<First.Tip>("s", new Empty(), cancellationToken: Cancel);
            await tip.SignalAsync("tip", new First.Pay(7), Cancel);
        }

        await using (var careless = await StartSagasAsync<Careless.Guest, Careless.Payment, Careless.Tip>(database))
        {
            await careless.Client.Sagas.Get("pay", "s").SignalAsync("go", new Careless.Pay(1), Cancel);
            await careless.Client.Sagas.Get("tip", "s").SignalAsync("go", new Empty(), Cancel);
            await careless.Client.Sagas.StartAsync<Shared.VisitGuest>("s", new Empty(), cancellationToken: Cancel);

            await AssertWaitsAsync(careless, "pay", "unreadable", "[WasNamed(\"total\")] on Amount");
            await AssertWaitsAsync(careless, "tip", "unreadable", "The result of 'tip'");
            await AssertWaitsAsync(careless, "visit", "state-unreadable", "[WasNamed(\"name\")] on FullName");
        }

        await using var careful = await StartSagasAsync<Careful.Guest, Careful.Payment, Careful.Tip>(database);
        Assert.Contains("\"read\":7", await ResultAsync(careful, "tip"), StringComparison.Ordinal);
        Assert.Equal("""{"visit":"Ada"}""", await ResultAsync(careful, "visit"));
        await ResultAsync(careful, "pay");
        Assert.Equal(
            90, (await careful.Client.Entities.Get<Counter>("s").ExecuteAsync(new Counter.Get(), cancellationToken: Cancel)).Value);
    }

    [Fact]
    [SecondTier]
    public async Task Subscriptions_skip_nothing_and_invent_nothing()
    {
        await using var database = new MemoryDatabase(TimeProvider.System);
        var seen = new ConcurrentQueue<object>();
        await using (var first = await StartAsync(database, actors => actors.AddEntity<First.Guest>()))
        {
            var visits = new OpenSubscription(new EventSelection("entity/guest", ["registered"], ""), "")
            {
                To = new Destination { Command = new CommandDestination("guest", "visit", Body: "{}"), Attempts = 1 },
            };
            await first.Client.Subscriptions.OpenAsync("visits", visits, Cancel);
            await first.Client.Subscriptions.ActAsync("visits", new ActOnSubscription { Verb = SubscriptionVerb.Pause }, Cancel);
            await first.Client.Entities.Get<First.Guest>("ada").ExecuteAsync(new First.Register("Ada"), cancellationToken: Cancel);
        }

        await using (var careless = await SubscribeAsync<Careless.Guest, Careless.Registered>(database, seen))
        {
            await careless.Client.Subscriptions.ActAsync("visits", new ActOnSubscription { Verb = SubscriptionVerb.Resume }, Cancel);

            Assert.Contains("[WasNamed(\"name\")] on FullName", (await FailureAsync(careless, "greet")).Error, StringComparison.Ordinal);
            Assert.NotNull((await FailureAsync(careless, "visits")).RetryAt);
            Assert.Empty(seen);
        }

        await using var careful = await SubscribeAsync<Careful.Guest, Careful.SignedUp>(database, seen);
        var guest = careful.Client.Entities.Get<Careful.Guest>("ada");
        await Eventually.HoldsAsync(async () => (await guest.DescribeAsync(Cancel))!.State.Visits == 1);
        await Eventually.HoldsAsync(() => seen.Contains(new Careful.SignedUp("Ada")));
    }

    private static async Task<FailedEvent> FailureAsync(ActorsTestHost host, string name)
    {
        var subscription = await Eventually.ReadAsync(
            () => host.Client.Subscriptions.DescribeAsync(name, Cancel), read => read?.Failed.Length > 0);
        return subscription!.Failed[0];
    }

    private static async Task AssertWaitsAsync(ActorsTestHost host, string definition, string code, string detail)
    {
        var handle = host.Client.Sagas.Get(definition, "s");
        var saga = await Eventually.ReadAsync(() => handle.DescribeAsync(Cancel), read => read.Status != SagaStatus.Running);
        Assert.Equal((SagaStatus.Waiting, code), (saga.Status, saga.Error?.Code));
        Assert.Contains(detail, saga.Error!.Detail, StringComparison.Ordinal);
    }

    private static async Task<string?> ResultAsync(ActorsTestHost host, string definition)
        => (await host.Client.Sagas.Get(definition, "s").ResultAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel)).Result;

    private static Task<ActorsTestHost> SubscribeAsync<TGuest, TEvent>(MemoryDatabase database, ConcurrentQueue<object> seen)
        where TGuest : class, new()
        where TEvent : notnull
        => StartAsync(database, actors =>
        {
            actors.AddEntity<TGuest>().Services.AddSingleton(seen);
            actors.Services.AddSubscriber<Greeter>("greet", options => options.On<TGuest, TEvent>().FromOldest());
        });

    private static Task<ActorsTestHost> StartSagasAsync<TGuest, TPayment, TTip>(MemoryDatabase database)
        where TGuest : class, new()
        where TPayment : SagaDefinition, new()
        where TTip : SagaDefinition, new()
        => StartAsync(database, actors => actors.AddEntity<TGuest>().AddSaga<TPayment>().AddSaga<TTip>().AddSaga<Shared.VisitGuest>());

    private static Task<ActorsTestHost> StartAsync(MemoryDatabase database, Action<ActorsBuilder> add) => ActorsTestHost.StartAsync(
        actors => add(actors.UseDatabase(database)),
        silo =>
        {
            silo.Configuration["Actors:Sagas:WaitPeriod"] = "00:00:01";
        });

    private sealed class Greeter(ConcurrentQueue<object> seen) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            seen.Enqueue(context.Data);
            return Task.CompletedTask;
        }
    }
}
