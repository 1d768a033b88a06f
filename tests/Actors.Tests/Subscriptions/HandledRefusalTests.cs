using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Subscriptions;

/// <summary>A subscriber takes from an empty shelf and fails. The shelf is refilled before its event arrives again.</summary>
[SecondTier]
public sealed class HandledRefusalTests(HandledRefusalTests.Node node) : IClassFixture<HandledRefusalTests.Node>
{
    private const string Name = "take-items";
    private const string Impatient = "take-items-quickly";
    private const string Hangs = "handles-and-hangs";

    [Theory]
    [InlineData("handles-and-fails", "sold-out")]
    [InlineData("handles-and-lets-another-escape", "sold-out")]
    [InlineData("lets-it-escape", "taken")]
    [InlineData("wraps-it", "taken")]
    [InlineData("awaits-two", "taken")]
    public async Task Only_a_refusal_that_was_handled_is_repeated(string key, string expected)
    {
        await PublishAsync(key);

        Assert.Equal(expected, await RefillAndRetryAsync(key));
        if (key != "awaits-two") Assert.Empty(FindWarnings(key));
    }

    [Fact]
    public async Task A_refusal_is_stored_before_the_retry_of_a_subscriber_that_still_runs()
    {
        await PublishAsync(Hangs);

        Assert.Equal("sold-out", await RefillAndRetryAsync(Hangs, Impatient));
    }

    [Fact]
    public async Task A_refusal_that_may_have_been_handled_beside_one_that_escapes_is_logged()
    {
        const string Key = "handles-one-of-two";
        await PublishAsync(Key);

        Assert.Equal("taken", await RefillAndRetryAsync(Key));
        var warning = Assert.Single(FindWarnings(Key));
        Assert.Contains($"'take' by 'entity/empty-shelf/{Key}-other'", warning, StringComparison.Ordinal);
    }

    private IEnumerable<string> FindWarnings(string key) =>
        from line in node.Host.Services.GetFakeLogCollector().GetSnapshot()
        where line.Level == LogLevel.Warning && line.Message.Contains($"'take' by 'entity/empty-shelf/{key}'", StringComparison.Ordinal)
        where line.Message.Contains("Task.WhenAll", StringComparison.Ordinal)
        select line.Message;

    private Task PublishAsync(string key) => node.Host.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(1), cancellationToken: Cancel);

    private async Task<string?> RefillAndRetryAsync(string key, string name = Name)
    {
        var actors = node.Host.Client;
        await Eventually.HoldsAsync(async () =>
            (await actors.Subscriptions.DescribeAsync(name, Cancel))?.Failed.Any(failed => failed.Key == key) is true);

        await actors.Entities.Get<Shelf>(key).ExecuteAsync(new Refill(), cancellationToken: Cancel);
        await actors.Entities.Get<Shelf>($"{key}-other").ExecuteAsync(new Refill(), cancellationToken: Cancel);
        await actors.Subscriptions.ActAsync(name, new ActOnSubscription { Verb = SubscriptionVerb.Retry }, Cancel);

        await Eventually.HoldsAsync(() => node.Repeats.ContainsKey(key));
        return node.Repeats[key];
    }

    public sealed class Node : SharedHost
    {
        internal ConcurrentDictionary<string, bool> Seen { get; } = [];

        internal ConcurrentDictionary<string, string?> Repeats { get; } = [];

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Note>().AddEntity<Shelf>(),
            silo => silo.Services.AddSingleton<Taker.State>(new Taker.State(Seen, Repeats))
                .AddLogging(logging => logging.AddFakeLogging())
                .AddSubscriber<Taker>(Name, options => options.On("entity/note").FromOldest().Attempts = 1)
                .AddSubscriber<Taker>(Impatient, options =>
                {
                    options.On("entity/note").FromOldest().Attempts = 1;
                    options.Timeout = TimeSpan.FromSeconds(3);
                }));
    }

    internal sealed class Taker(Taker.State state) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var key = context.Event.Key;
            if (context.Subscription != (key == Hangs ? Impatient : Name)) return;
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
                case Hangs:
                    await TryTakeAsync();
                    await new TaskCompletionSource().Task;
                    break;
                case "handles-one-of-two":
                    // The one that escapes is sent first, so no refusal can have arrived before it.
                    await Task.WhenAll(TakeAsync($"{key}-other"), TryTakeAsync());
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
