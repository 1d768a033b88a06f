using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Subscriptions;

/// <summary>A subscriber takes from an empty shelf and fails. The shelf is refilled before its event arrives again.</summary>
[SecondTier]
public sealed class HandledRefusalTests(HandledRefusalTests.Node node) : IClassFixture<HandledRefusalTests.Node>
{
    private const string Name = "take-items";

    [Theory]
    [InlineData("handles-and-fails", "sold-out")]
    [InlineData("handles-and-lets-another-escape", "sold-out")]
    [InlineData("lets-it-escape", "taken")]
    [InlineData("wraps-it", "taken")]
    [InlineData("awaits-two", "taken")]
    public async Task Only_a_refusal_that_was_handled_is_repeated(string key, string expected)
    {
        var actors = node.Host.Client;
        await actors.Entities.Get<Note>(key).ExecuteAsync(new Write(1), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () =>
            (await actors.Subscriptions.DescribeAsync(Name, Cancel))?.Failed.Any(failed => failed.Key == key) is true);

        await actors.Entities.Get<Shelf>(key).ExecuteAsync(new Refill(), cancellationToken: Cancel);
        await actors.Entities.Get<Shelf>($"{key}-other").ExecuteAsync(new Refill(), cancellationToken: Cancel);
        await actors.Subscriptions.ActAsync(Name, new ActOnSubscription { Verb = SubscriptionVerb.Retry }, Cancel);

        await Eventually.HoldsAsync(() => node.Repeats.ContainsKey(key));
        Assert.Equal(expected, node.Repeats[key]);
    }

    public sealed class Node : SharedHost
    {
        internal ConcurrentDictionary<string, bool> Seen { get; } = [];

        internal ConcurrentDictionary<string, string?> Repeats { get; } = [];

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>().AddEntity<Shelf>(),
            silo => silo.Services.AddSingleton<Taker.State>(new Taker.State(Seen, Repeats))
                .AddSubscriber<Taker>(Name, options => options.On("entity/note").FromOldest().Attempts = 1));
    }

    internal sealed class Taker(Taker.State state) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var key = context.Event.Key;
            if (!state.Seen.TryAdd(key, true))
            {
                state.Repeats[key] = await TryTakeAsync();
                return;
            }

            switch (key)
            {
                case "handles-and-fails":
                    await TryTakeAsync();
                    throw new InvalidOperationException("The mail has failed.");
                case "handles-and-lets-another-escape":
                    await TryTakeAsync();
                    await TakeAsync($"{key}-other");
                    break;
                case "wraps-it":
                    throw new InvalidOperationException("Nothing is there.", await Record.ExceptionAsync(() => TakeAsync(key)));
                case "awaits-two":
                    await Task.WhenAll(TakeAsync($"{key}-other"), TakeAsync(key));
                    break;
                default:
                    await TakeAsync(key);
                    break;
            }

            Task TakeAsync(string id) => context.SendAsync(id, new Take(), cancellationToken);

            async Task<string?> TryTakeAsync()
                => await Record.ExceptionAsync(() => TakeAsync(key)) is ActorsException refused ? refused.Refusal.Reason : "taken";
        }

        internal sealed record State(ConcurrentDictionary<string, bool> Seen, ConcurrentDictionary<string, string?> Repeats);
    }

    internal sealed record ShelfState
    {
        public int Items { get; init; }
    }

    internal sealed record Take : ICommand<Shelf, bool>;

    internal sealed record Refill : ICommand<Shelf, bool>;

    [Entity("empty-shelf")]
    internal sealed class Shelf : Entity<ShelfState>, IHandle<Take, bool>, IHandle<Refill, bool>
    {
        public HandlerResult<bool> Handle(Take command)
            => State.Items == 0 ? Refuse("sold-out", "The shelf is empty.") : Update(new ShelfState { Items = State.Items - 1 }, true);

        public HandlerResult<bool> Handle(Refill command) => Update(new ShelfState { Items = 1 }, true);
    }
}
