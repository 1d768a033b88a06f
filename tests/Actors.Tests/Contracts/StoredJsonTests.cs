using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Contracts;
using Actors.Entities;
using Actors.Records;

namespace Actors.Tests.Contracts;

public sealed class StoredJsonTests
{
    [Theory]
    [InlineData("""{"name":"a","age":3}""", """{"name":"b","age":3}""")]
    [InlineData("""{"name":"a","age":null,"big":1.10000000000000000001}""", """{"name":"b","age":null,"big":1.10000000000000000001}""")]
    [InlineData("""{"name":"a","pin":{"$actors-secret":"1"}}""", """{"name":"b","pin":{"$actors-secret":"1"}}""")]
    [InlineData("""{"name":"a","home":{"city":"c","zip":1}}""", """{"name":"b","home":{"city":"c","zip":1}}""")]
    [InlineData("""{"name":"a","byName":{"x":{"city":"c","zip":1}}}""", """{"name":"b","byName":{"x":{"city":"c","zip":1}}}""")]
    [InlineData("""{"name":"a","all":[{"city":"c","zip":null}]}""", """{"name":"b","all":[{"city":"c"}]}""")]
    [InlineData(
        """{"name":"a","safe":{"$actors-secret":{"city":"c","zip":1}}}""",
        """{"name":"b","safe":{"$actors-secret":{"city":"c","zip":1}}}""")]
    [InlineData("""{"name":"a","home":{"$actors-secret":{"city":"c"}}}""", """{"name":"b","home":{"city":"c"}}""")]
    [InlineData("""{"name":"a","pet":{"$type":"cat","lives":9,"age":2}}""", """{"name":"b","pet":{"$type":"cat","lives":9,"age":2}}""")]
    [InlineData("""{"name":"a","fax":"1"}""", """{"name":"b"}""")]
    [InlineData("""{"age":null}""", """{"name":"b","age":null}""")]
    [InlineData("""{"name":"a","level":"gold"}""", """{"name":"b","level":"top-tier"}""")]
    [InlineData("""{"name":"a","level":"topTier"}""", """{"name":"b","level":"top-tier"}""")]
    [InlineData("""{"name":"a","byLevel":{"gold":1}}""", """{"name":"b","byLevel":{"top-tier":1}}""")]
    [InlineData("""{"name":"a","rights":"read, change"}""", """{"name":"b","rights":"read, write"}""")]
    [InlineData("""{"name":"a","all":[{"town":"c"}]}""", """{"name":"b","all":[{"city":"c"}]}""")]
    [InlineData("""{"name":"a","home":{"town":"c","city":null}}""", """{"name":"b","home":{"city":"c"}}""")]
    [InlineData("""{"name":"a","prices":[{"euros":1.5}]}""", """{"name":"b","prices":[{"cents":150}]}""")]
    [InlineData("""{"name":"a","prices":[{"euros":{"$actors-secret":2}}]}""", """{"name":"b","prices":[{"cents":200}]}""")]
    [InlineData("""{"name":"a","open":[{"id":1,"more":2}]}""", """{"name":"b","open":[{"id":1,"more":2}]}""")]
    public void A_write_loses_nothing_that_was_not_declared(string stored, string expected)
    {
        var value = EntityValue.Parse(stored);
        for (var i = 0; i < 2; i++) value = EntityValue.Of(value.As<Person>() with { Name = "b" }, value);

        Assert.Equal(expected, value.Json);
    }

    [Theory]
    [InlineData("""{"fullName":"Ada"}""", "which Person does not have, and lacks 'name'", "[WasNamed(\"fullName\")] on Name")]
    [InlineData("""{"name":"a","home":{}}""", "'$.home' lacks 'city'", "Give City a default")]
    [InlineData("""{"name":"a","pet":{"$type":"cat"}}""", "'$.pet' lacks 'lives'", "Cat requires")]
    [InlineData("""{"name":"a","all":[{"city":"c","zip":1}]}""", "'$.all[0]' has 'zip'", "[RemovedMember(\"zip\")] on Address")]
    [InlineData("""{"name":"a","level":"silver"}""", "'$.level' has 'silver'", "[WasNamed(\"silver\")]")]
    [InlineData("""{"name":"a","byLevel":{"silver":1}}""", "'$.byLevel' has 'silver'", "no value of Level")]
    [InlineData("""{"name":"a","hidden":{"$actors-secret":"silver"}}""", "'$.hidden' has '***'", "no value of Level")]
    [InlineData("""{"name":"a","cards":{"$actors-secret":{"4242":"x"}}}""", "'$.cards' does not match Person", "IUpgradable")]
    [InlineData("""{"name":1}""", "'$.name' does not match Person", "IUpgradable")]
    [InlineData("""{"name":"a","pet":{"$type":"eel"}}""", "'$.pet' is of the type 'eel'", "[JsonDerivedType]")]
    [InlineData("""{"name":"a","pet":{"lives":1}}""", "'$.pet' lacks '$type'", "IUpgradable")]
    [InlineData("""{"name":"a","home":{"town":"c","city":"d"}}""", "both 'city' and its former name 'town'", "IUpgradable")]
    [InlineData("""{"name":"a","prices":[{"euros":"many"}]}""", "Price.Upgrade threw", "'$.prices[0]'")]
    public void What_would_be_lost_is_refused_with_its_place_and_the_remedy(string stored, string place, string remedy)
    {
        var refusal = EntityValue.Parse(stored).Validate<Person>();

        Assert.Equal(ActorsErrorCode.StateUnreadable, refusal?.Code);
        Assert.Contains(place, refusal!.Detail, StringComparison.Ordinal);
        Assert.Contains(remedy, refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_member_ends_with_its_object()
    {
        var value = EntityValue.Parse("""{"name":"a","home":{"city":"c","zip":1},"pet":{"$type":"cat","lives":9,"age":2}}""");
        value = EntityValue.Of(value.As<Person>() with { Home = null, Pet = new Dog() }, value);
        value = EntityValue.Of(value.As<Person>() with { Home = new Address("d") }, value);

        Assert.Equal("""{"name":"a","home":{"city":"d"},"pet":{"$type":"dog"}}""", value.Json);
    }

    [Fact]
    public void A_mutable_state_keeps_unknown_members_and_is_copied_for_each_command()
    {
        var value = EntityValue.Parse("""{"total":1,"note":"n"}""");
        value.As<Tab>().Amount = 5;
        var next = value.As<Tab>();
        next.Amount++;

        Assert.Equal("""{"amount":2,"note":"n"}""", EntityValue.Of(next, value).Json);
    }

    [Fact]
    public void Members_that_0_1_0_left_out_because_they_were_null_are_null()
        => Assert.Equal(new Note(1, null), StoredJson.Default.Read<Note>("""{"id":1}"""));

    [Fact]
    public void A_reader_ignores_unknown_members_in_lists()
        => Assert.Equal([new Address("c")], StoredJson.Default.Read<Address[]>("""[{"city":"c","zip":1}]"""));

    [Fact]
    public void The_response_of_a_service_needs_only_the_required_members()
    {
        Assert.Equal(new Note(1, null), StoredJson.Default.Read<Note>("""{"id":1,"created":2}""", JsonOrigin.Response));
        Assert.Throws<JsonException>(() => StoredJson.Default.Read<Note>("""{"id":1,"created":2}"""));
        Assert.Throws<JsonException>(() => StoredJson.Default.Read<Note>("""{"created":2}""", JsonOrigin.Response));
    }

    [Fact]
    public void A_request_may_have_former_names_but_no_unknown_ones()
    {
        Assert.Equal(Level.TopTier, ActorsJson.Read<Person>("""{"level":"gold","fax":1}""").Level);
        Assert.Equal(new Address("c"), ActorsJson.Read<Address>("""{"town":"c"}"""));

        const string Wrong = """{"town":"c","zip":1}""";
        var exception = Assert.Throws<JsonException>(() => ActorsJson.Read<Address>(Wrong));
        Assert.StartsWith("The member 'zip' is unknown.", JsonErrors.Explain<Address>("body", Wrong, exception), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"town":"\ud800"}""")]
    [InlineData("""{"\ud800":1}""")]
    [InlineData("""{"town":"a","town":"b"}""")]
    [InlineData("""{"town":""")]
    public void An_invalid_request_stays_invalid_json(string json) => Assert.ThrowsAny<JsonException>(() => ActorsJson.Read<Address>(json));

    [Theory]
    [InlineData(typeof(NamedLikeAnother), "which is the name of 'B'")]
    [InlineData(typeof(NamedTwice), "and so has 'B'")]
    [InlineData(typeof(RemovedButThere), "is declared as removed")]
    [InlineData(typeof(RemovedAndRenamed), "also declared as removed")]
    [InlineData(typeof(NamedNothing), "without a name")]
    [InlineData(typeof(Dictionary<Clash, int>), "which also names 'b'")]
    public void Declarations_that_contradict_each_other_are_errors_of_the_start(Type type, string expected)
        => Assert.Contains(JsonRoundTrip.Explain(type, StateJson.Options), fault => fault.Contains(expected, StringComparison.Ordinal));

    [Fact]
    public void Consistent_declarations_are_no_errors() => Assert.Empty(JsonRoundTrip.Explain(typeof(Person), StateJson.Options));

    private const JsonIgnoreCondition IfSet = JsonIgnoreCondition.WhenWritingDefault;

    internal enum Level
    {
        Basic,
        [WasNamed("Gold")] TopTier,
    }

    [Flags]
    internal enum Rights
    {
        None = 0,
        Read = 1,
        [WasNamed("change")] Write = 2,
    }

    internal enum Clash
    {
        [WasNamed("B")] A,
        B,
    }

    [RemovedMember("Fax")]
    internal sealed record Person
    {
        public string Name { get; init; } = "";

        [JsonIgnore(Condition = IfSet)] public Address? Home { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public Address? Safe { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public Level? Hidden { get; init; }

        [JsonIgnore(Condition = IfSet), Secret] public ImmutableDictionary<string, int>? Cards { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<Address>? All { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableDictionary<string, Address>? ByName { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableDictionary<Level, int>? ByLevel { get; init; }

        [JsonIgnore(Condition = IfSet)] public Level Level { get; init; }

        [JsonIgnore(Condition = IfSet)] public Rights Rights { get; init; }

        [JsonIgnore(Condition = IfSet)] public Pet? Pet { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<Price>? Prices { get; init; }

        [JsonIgnore(Condition = IfSet)] public ImmutableList<Extensible>? Open { get; init; }
    }

    internal sealed record Address([WasNamed("town")] string City);

    internal sealed record Note(int Id, string? Text);

    internal sealed record Price(long Cents) : IUpgradable
    {
        public static void Upgrade(JsonObject stored)
        {
            if (stored.Remove("euros", out var euros)) stored["cents"] = (long)((decimal)euros! * 100);
        }
    }

    internal sealed record Extensible
    {
        public int Id { get; init; }

        [JsonExtensionData] public Dictionary<string, JsonElement>? Rest { get; init; }
    }

    [JsonDerivedType(typeof(Cat), "cat"), JsonDerivedType(typeof(Dog), "dog")]
    internal abstract record Pet;

    internal sealed record Cat : Pet
    {
        public required int Lives { get; init; }
    }

    internal sealed record Dog : Pet;

    internal sealed class Tab
    {
        [WasNamed("total")] public int Amount { get; set; }
    }

    internal sealed record NamedLikeAnother([WasNamed("B")] int A, int B);

    internal sealed record NamedTwice([WasNamed("c")] int A, [WasNamed("C")] int B);

    internal sealed record NamedNothing([WasNamed("")] int A);

    [RemovedMember("a")]
    internal sealed record RemovedButThere(int A);

    [RemovedMember("b")]
    internal sealed record RemovedAndRenamed([WasNamed("b")] int A);
}
