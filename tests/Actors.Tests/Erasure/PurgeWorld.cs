using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Records;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Shop;

namespace Actors.Tests.Erasure;

/// <summary>A node with customers, a saga that carries their address, and a subscriber whose errors quote it.</summary>
internal static class PurgeWorld
{
    internal const string Subscription = "mail";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    internal static Task<ActorsTestHost> StartAsync(Action<ActorsBuilder>? store = null, bool encrypts = false)
        => ActorsTestHost.StartAsync(
        actors =>
        {
            store?.Invoke(actors);
            actors.AddEntity<Customer>().AddEntity<Echo>().AddSaga<Greeting>().Services.AddSingleton<ConcurrentQueue<object>>();
            actors.Services.AddSubscriber<Mailer>(
                Subscription, options => options.On<Customer, CustomerRegistered>().FromOldest().Attempts = 1);
        },
        silo =>
        {
            if (encrypts) silo.Configuration["Actors:Storage:SecretKeys:0"] = Convert.ToBase64String(new byte[32]);
        });

    internal static ConcurrentQueue<object> Mailed(this ActorsTestHost host) => host.Services.GetRequiredService<ConcurrentQueue<object>>();

    internal static Task<CustomerState> RegisterAsync(this ActorsTestHost host, string id, string mail, string? requestId = null)
        => host.Client.Entities.Get<Customer>(id)
            .ExecuteAsync(new Register(id, mail), new ExecuteOptions { RequestId = requestId }, Cancel);

    /// <summary>Starts a saga, and waits for its end if it gets its signal.</summary>
    internal static async Task<SagaHandle> GreetAsync(this ActorsTestHost host, string id, string customer, string mail, bool ends = true)
    {
        var saga = await host.Client.Sagas.StartAsync<Greeting>(id, new Say(mail), [Customer.TagOf(customer)], Cancel);
        if (!ends) return saga;
        await saga.SignalAsync("go", new Say(mail), Cancel);
        Assert.True((await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).IsFinal);
        return saga;
    }

    internal static Task<CommandReply> SendAsync(this ActorsTestHost host, string id, string text, string requestId, string? undoes = null)
    {
        var call = new CommandCall
        {
            Command = "say",
            Body = ActorsJson.Write(new Say(text)),
            RequestId = requestId,
            Undoes = undoes,
            ReceiptRetention = TimeSpan.FromDays(1),
        };
        return host.Grains.GetGrain<IEntityGrain>(GrainIds.Of("entity/echo", id)).ExecuteAsync(call, Cancel);
    }

    internal static async Task<List<FeedEvent>> EventsAsync(this ActorsTestHost host, string? kind, string prefix = "")
    {
        List<FeedEvent> events = [];
        var batch = new FeedBatch([], "") { HasMore = true };
        while (batch.HasMore)
        {
            batch = await host.Client.Events.ReadAsync(
                new ReadFeed { After = batch.Next, Kind = kind, Prefix = prefix, Limit = 1000 }, Cancel);
            events.AddRange(batch.Events);
        }

        return events;
    }

    internal static Task<SubscriptionDescription?> UntilFailedAsync(this ActorsTestHost host, int count) => Eventually.ReadAsync(
        () => host.Client.Subscriptions.DescribeAsync(Subscription, Cancel), read => read?.Failed.Length == count);

    internal static async Task<ActorsErrorCode> CodeAsync(Func<Task> call) => (await Assert.ThrowsAnyAsync<ActorsException>(call)).Code;

    /// <summary>Counts its commands, and stores nothing of them but their replies.</summary>
    [Entity("echo")]
    internal sealed class Echo : Entity<EchoState>, IHandle<Say, string>
    {
        public HandlerResult<string> Handle(Say command) => command.Text switch
        {
            "nothing" => Reply(command.Text),
            ['!', ..] => Refuse("rude", $"Do not say '{command.Text}'."),
            _ => Update(State with { Count = State.Count + 1 }, command.Text).Emit(new EchoState { Count = State.Count + 1 }),
        };
    }

    internal sealed record EchoState
    {
        public int Count { get; init; }
    }

    internal sealed record Say(string Text) : ICommand<Echo, string>;

    [Saga("greeting")]
    internal sealed class Greeting : SagaDefinition<Say>
    {
        protected override void Build(SagaBuilder<Say> saga) => saga
            .WaitFor<Say>("go", TimeSpan.FromDays(1))
            .Pivot("say", step => step.Do<Echo>(x => $"hall-{x.Id}", x => x.Input));
    }

    private sealed class Mailer(ConcurrentQueue<object> mailed) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var mail = ((CustomerRegistered)context.Data).Mail;
            if (mail.Contains("bounces", StringComparison.Ordinal)) throw new InvalidOperationException($"No mailbox for {mail}.");
            mailed.Enqueue(mail);
            return Task.CompletedTask;
        }
    }
}
