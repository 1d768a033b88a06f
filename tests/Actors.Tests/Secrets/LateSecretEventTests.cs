using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Storage;
using Actors.Streams;
using Actors.Testing;
using Actors.Tests.Streams;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Secrets;

/// <summary>The name of these events does not lead to an entity's record. Each was stored before its card became a secret.</summary>
public sealed class LateSecretEventTests
{
    [Fact]
    public async Task The_API_hides_a_secret_of_a_stream_and_of_an_event_with_its_own_name_and_nothing_else()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Till>(),
            silo => silo.AddActorsStreams("actors").Services.AddSingleton<Inbox>());
        await host.StoreAsync("a", new PublishedEvent("card-swiped", """{"card":"4111"}"""));
        var write = new RecordWrite
        {
            Key = RecordKey.Create("entity/till", "1"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = "{}",
            Events = [Stored("paid", "4111"), Stored("paid-in-usd", "4111"), Stored("greeted", "birthday")],
        };
        Assert.Equal(WriteResult.Committed, await host.Services.GetRequiredService<RecordStore>().CommitAsync(write));

        Assert.Equal(["***"], await ReadCardsAsync(host, "stream/parity"));
        Assert.Equal(["***", "***", "birthday"], (await ReadCardsAsync(host, "entity/till")).Order(StringComparer.Ordinal));
    }

    private static NewEvent Stored(string type, string card) => new(type, $$"""{"card":"{{card}}"}""");

    private static async Task<IEnumerable<string>> ReadCardsAsync(ActorsTestHost host, string kind)
    {
        var page = await host.Http.GetStringAsync(new Uri($"/v1/events/history?kind={kind}", UriKind.Relative), Cancel);
        return JsonNode.Parse(page)!["items"]!.AsArray().Select(stored => $"{stored!["data"]!["card"]}");
    }

    internal sealed record CardSwiped([Secret] string Card);

    internal sealed record Greeting(string Card);

    internal sealed record Pay([Secret] string Card) : ICommand<Till>;

    internal sealed record PayIn(string Currency, [Secret] string Card) : ICommand<Till>;

    internal sealed record Greet : ICommand<Till>;

    internal sealed record TillState;

    [Entity("till")]
    internal sealed class Till : Entity<TillState>, IHandle<Pay>, IHandle<PayIn>, IHandle<Greet>
    {
        public HandlerResult Handle(Pay command) => Update(State).Emit("paid", new CardSwiped(command.Card));

        public HandlerResult Handle(PayIn command) => Update(State).Emit($"paid-in-{command.Currency}", new CardSwiped(command.Card));

        public HandlerResult Handle(Greet command) => Update(State).Emit("greeted", new Greeting("birthday"));
    }
}
