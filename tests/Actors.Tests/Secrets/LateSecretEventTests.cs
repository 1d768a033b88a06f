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
    private const string Swipe = """{"card":"4111","terminal":1}""";
    private const string Nick = """{"value":"ada"}""";

    [Fact]
    public async Task The_API_hides_a_secret_of_a_stream_and_of_an_event_with_its_own_name_and_nothing_else()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Till>(),
            silo => silo.AddActorsStreams("actors").Services.AddSingleton<Inbox>());
        await host.StoreAsync("a", new PublishedEvent("card-swiped", Swipe));
        await host.StoreAsync("a", new PublishedEvent("card-swiped", """{"card":"4111","dropped":true}"""));
        var write = new RecordWrite
        {
            Key = RecordKey.Create("entity/till", "1"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = "{}",
            Events = [new("paid", Swipe), new("paid-in-usd", Swipe), new("greeted", """{"card":"birthday"}"""), new("nick-set", Nick)],
        };
        Assert.Equal(WriteResult.Committed, await host.Services.GetRequiredService<RecordStore>().CommitAsync(write));

        Assert.Equal(["***", "***"], await ReadFirstMembersAsync(host, "stream/parity"));
        Assert.Equal(["***", "***", "ada", "birthday"], (await ReadFirstMembersAsync(host, "entity/till")).Order(StringComparer.Ordinal));
    }

    private static async Task<IEnumerable<string>> ReadFirstMembersAsync(ActorsTestHost host, string kind)
    {
        var page = await host.Http.GetStringAsync(new Uri($"/v1/events/history?kind={kind}", UriKind.Relative), Cancel);
        return JsonNode.Parse(page)!["items"]!.AsArray().Select(stored => $"{stored!["data"]![0]}");
    }

    internal sealed record CardSwiped([Secret] string Card, int Terminal = 1);

    internal sealed record PinSet([Secret] string Value);

    internal sealed record NickSet(string Value);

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

        public HandlerResult Handle(Greet command) => Update(State)
            .Emit("greeted", new Greeting("birthday"))
            .Emit("named", "ada")
            .Emit("pin-set", new PinSet("1234"))
            .Emit("nick-set", new NickSet("ada"));
    }
}
