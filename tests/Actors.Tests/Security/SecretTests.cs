using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Records;
using Actors.Sagas;

namespace Actors.Tests.Security;

/// <summary>How members with [Secret] are written, read and hidden.</summary>
public sealed class SecretTests
{
    private static readonly Wallet Full = new(
        "w", "pin", 7, null, new Card("4242", 3), [new Card("4343", 4)], ImmutableDictionary<string, Card>.Empty.Add("main", new Card("4444", 5)), new Token("t0k"))
    { Note = "secret note" };

    [Fact]
    public void Typed_readers_get_the_value_and_others_three_stars()
    {
        const string shown = """
            {"name":"w","pin":"***","code":"***","none":null,"card":{"number":"***","month":3},"cards":[{"number":"***","month":4}],
            "named":{"main":{"number":"***","month":5}},"token":"***","note":"***"}
            """;
        foreach (var json in new[] { ActorsJson.Write(Full), ActorsJson.WriteRequest(Full), StateJson.WriteWhole(Full, typeof(Wallet)) })
        {
            Assert.True(JsonNode.DeepEquals(JsonNode.Parse(shown), JsonNode.Parse(SecretJson.Hide(json))), SecretJson.Hide(json));
            Assert.Equal(ActorsJson.Write(Full), ActorsJson.Write(ActorsJson.Read<Wallet>(json)));
            Assert.Equal("4343", ActorsJson.ReadStored<Wallet>(json).Cards[0].Number);
            Assert.Equal("secret note", StateJson.Read<Wallet>(json).Note);
        }
    }

    [Fact]
    public void A_member_can_become_a_secret_and_stop_being_one()
    {
        Assert.Equal(new Card("4242", 3), ActorsJson.ReadStored<Card>("""{"number":"4242","month":3}"""));
        var secret = ActorsJson.Write(new Card("4242", 3));
        Assert.Equal(new OpenCard("4242", 3), ActorsJson.ReadStored<OpenCard>(secret));
        Assert.Equal(new OpenCard("4242", 3), ActorsJson.Read<OpenCard>(secret));
        Assert.Equal(new OpenCard("4242", 3), StateJson.Read<OpenCard>(secret));
    }

    [Fact]
    public void A_request_is_the_same_if_its_secrets_are_marked()
        => Assert.Equal(RequestIdentity.HashOf("pay", """{"month":3,"number":"4242"}"""), RequestIdentity.HashOf("pay", ActorsJson.Write(new Card("4242", 3))));

    [Fact]
    public void What_is_shown_instead_of_a_secret_cannot_be_sent()
    {
        const string sent = """{"number":"***","month":3}""";
        var refused = Assert.ThrowsAny<JsonException>(() => ActorsJson.Read<Card>(sent));
        Assert.Equal(
            "The value at $.number is invalid. '***' stands for a secret that is not shown. Send the secret itself.",
            JsonErrors.Explain<Card>("body", sent, refused));
    }

    [Fact]
    public void The_request_of_a_saga_knows_its_secrets_until_it_is_sent()
    {
        var context = new SagaContext("s", ActorsJson.Write(new Card("4242", 3)), ImmutableDictionary<string, string>.Empty, null);
        var body = new SendCard().ToBlueprint().Command(0, undo: false, context).Body;
        Assert.Equal(("""{"number":"4242","month":3}""", """{"number":"***","month":3}"""), (SecretJson.Reveal(body), SecretJson.Hide(body)));
    }

    [Fact]
    public void The_schema_has_the_type_of_the_value_and_says_that_it_is_not_shown()
        => Assert.Contains(
            """{"number":{"type":"string","writeOnly":true},"month":{"type":"integer","format":"int32"}}""",
            JsonSchemas.Of(typeof(Card)),
            StringComparison.Ordinal);

    [Fact]
    public void A_secret_that_would_be_lost_is_found() => Assert.Single(JsonRoundTrip.Explain(typeof(Loses), ActorsJson.Options));

    private sealed record Card([Secret] string Number, int Month);

    [Saga("send-card")]
    private sealed class SendCard : SagaDefinition<Card>
    {
        protected override void Build(SagaBuilder<Card> saga) => saga.Pivot("send", step => step.Do(x => HttpCommand.Post("https://payments.example/cards", x.Input)));
    }

    private sealed record OpenCard(string Number, int Month);

    private sealed record Wallet(
        string Name,
        [Secret] string Pin,
        [Secret] int Code,
        [Secret] string? None,
        Card Card,
        ImmutableArray<Card> Cards,
        ImmutableDictionary<string, Card> Named,
        [property: Secret, JsonConverter(typeof(TokenConverter))] Token Token)
    {
        [Secret]
        public string Note { get; init; } = "";
    }

    private sealed record Token(string Text);

    private sealed class TokenConverter : JsonConverter<Token>
    {
        public override Token Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString()![1..]);

        public override void Write(Utf8JsonWriter writer, Token value, JsonSerializerOptions options) => writer.WriteStringValue($"#{value.Text}");
    }

    private sealed record Loses([Secret] Box Box);

    private sealed class Box
    {
        public int Content { get; } = 1;
    }
}
