using System.Text.Json;
using System.Text.Json.Serialization;
using Actors.Contracts;

namespace Actors.Tests.Contracts;

/// <summary>A value that another build has written from its own type is read exactly, or refused.</summary>
public sealed class ExactRequestTests
{
    [Fact]
    public void A_call_is_not_rounded()
        => AssertRefused<Narrow>(new Wide(1234567.891), "'amount' of Narrow has a number that Single cannot hold");

    [Fact]
    public void A_whole_number_is_not_rounded_either() => AssertRefused<Narrow>(new Whole(16_777_217), "would be rounded");

    [Fact]
    public void A_call_loses_no_items() => AssertRefused<AsSet>(new AsList(["a", "a"]), "would lose items");

    [Fact]
    public void A_call_does_not_lose_a_member_that_has_become_computed()
        => AssertRefused<Computed>(new Mail("ada", "Your refund"), "[RemovedMember(\"subject\")]");

    [Fact]
    public void A_call_does_not_lose_a_member_that_has_become_ignored()
        => AssertRefused<Ignored>(new Mail("ada", "Your refund"), "[RemovedMember(\"subject\")]");

    [Fact]
    public void Stored_work_does_not_lose_a_member_that_has_become_computed()
    {
        var refusal = Assert.Throws<JsonException>(() => ReadStored<Computed>(RequestJson.Write(new Mail("ada", "Your refund"))));

        Assert.Contains("[RemovedMember(\"subject\")]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_signal_is_not_rounded()
        => Assert.ThrowsAny<JsonException>(() => SagaJson.Of(typeof(Narrow)).Normalize(SagaJson.WriteSignal(new Wide(1234567.891))));

    [Fact]
    public void A_signal_with_fields_is_not_rounded()
        => Assert.ThrowsAny<JsonException>(() => SagaJson.Of(typeof((float, int))).Normalize(SagaJson.WriteSignal((1234567.891, 1))));

    [Fact]
    public void A_default_value_is_not_replaced_by_a_computed_one()
    {
        var free = new Priced(Count: 2, Total: 0);

        AssertRefused<Totalled>(free, "[RemovedMember(\"total\")]");
        Assert.Throws<JsonException>(() => ReadStored<Totalled>(RequestJson.Write(free)));
    }

    [Fact]
    public void A_reply_or_an_event_is_not_rounded_and_loses_no_items()
    {
        Assert.Throws<JsonException>(() => StoredJson.Default.Read<Narrow>(ActorsJson.Write(new Wide(1234567.891))));
        Assert.Throws<JsonException>(() => StoredJson.Default.Read<float>(ActorsJson.Write(1234567.891)));
        Assert.Throws<JsonException>(() => StoredJson.Default.Read<AsSet>(ActorsJson.Write(new AsList(["a", "a"]))));
    }

    [Fact]
    public void A_stored_signal_or_result_is_not_rounded()
    {
        Assert.Throws<JsonException>(() => ReadResult<Narrow>(new Wide(1234567.891), JsonOrigin.Stored));
        Assert.Throws<JsonException>(() => ReadResult<(float, int)>((1234567.891, 1), JsonOrigin.Stored));
    }

    [Fact]
    public void A_result_keeps_its_set_of_tuples()
    {
        HashSet<(int, int)> pairs = [(1, 2), (3, 4)];

        Assert.Equal(pairs, ReadResult<HashSet<(int, int)>>(pairs, JsonOrigin.Stored));
    }

    [Fact]
    public void A_signal_with_a_field_does_not_lose_a_member_that_has_become_computed()
    {
        var signal = SagaJson.WriteSignal(new PricedWithField { Count = 2, Total = 7 });

        Assert.ThrowsAny<JsonException>(() => SagaJson.Of(typeof(TotalledWithField)).Normalize(signal));
    }

    [Fact]
    public void A_member_below_a_field_may_vary()
    {
        var signal = SagaJson.WriteSignal((new Varying("ada"), 1));

        Assert.Contains("ada", SagaJson.Of(typeof((Varying, int))).Normalize(signal), StringComparison.Ordinal);
    }

    [Fact]
    public void A_signal_that_no_step_could_read_is_refused()
        => Assert.ThrowsAny<JsonException>(() => SagaJson.Of(typeof(Filled)).Normalize("""{"items":["a","a"]}"""));

    [Fact]
    public void A_reply_with_a_number_may_ignore_an_unknown_derived_type()
        => Assert.Equal(1.5m, StoredJson.Default.Read<Holder>("""{"amount":1.5,"kind":{"$type":"newer"}}""").Amount);

    [Fact]
    public void The_response_of_a_service_gets_the_nearest_number()
        => Assert.Equal(new Narrow(1234567.9f), ReadResult<Narrow>(new Wide(1234567.891), JsonOrigin.Response));

    [Fact]
    public void A_value_that_the_other_type_holds_is_accepted()
    {
        Assert.Equal(new Narrow(2.5f), Send<Narrow>(new Wide(2.5)));
        Assert.Equal(new Wide(0.1), Send<Wide>(new Narrow(0.1f)));
        Assert.Equal(["a", "b"], Send<AsSet>(new AsList(["b", "a"])).Items.Order());
        Assert.Equal(new Computed("ada"), Send<Computed>(new Mail("ada", "Hello ada")));
    }

    [Fact]
    public void A_computed_member_may_change_its_formula_or_be_declared_as_removed()
    {
        var varying = RequestJson.Write(new Varying("ada"));
        var custom = RequestJson.Write(new Mail("ada", "Your refund"));

        Assert.Equal(new Computed("ada"), ActorsJson.ReadSent(varying, typeof(Computed)));
        Assert.Equal(new Varying("ada"), ReadStored<Varying>(varying));
        Assert.Equal(new Declared("ada"), ActorsJson.ReadSent(custom, typeof(Declared)));
        Assert.Equal(new Declared("ada"), ReadStored<Declared>(custom));
    }

    [Fact]
    public void An_earlier_release_may_have_computed_the_member()
        => Assert.Equal(new Computed("ada"), ReadStored<Computed>("""{"to":"ada","subject":"Dear ada"}"""));

    [Fact]
    public void A_caller_without_types_gets_the_nearest_number()
        => Assert.Equal(new Narrow(0.3f), ActorsJson.ReadSent("""{"amount":0.30000000000000004}""", typeof(Narrow)));

    [Fact]
    public void A_reader_of_any_members_gets_only_the_values()
    {
        Assert.Equal(["amount"], Send<Dictionary<string, double>>(new Wide(1)).Keys);
        Assert.Equal("""{"amount":1}""", Send<JsonElement>(new Wide(1)).GetRawText());
    }

    private static T Send<T>(object request) => (T)ActorsJson.ReadSent(RequestJson.Write(request), typeof(T));

    private static T ReadStored<T>(string json) => StoredJson.Default.Read<T>(json, JsonOrigin.Work);

    private static T ReadResult<T>(object result, JsonOrigin origin)
        => (T)SagaJson.Of(typeof(T)).Read(SagaJson.Of(result.GetType()).Write(result).Text, origin);

    private static void AssertRefused<T>(object request, string cause)
    {
        var refusal = Assert.ThrowsAny<JsonException>(() => Send<T>(request));

        Assert.Contains(cause, JsonErrors.ExplainSent(typeof(T), "input", RequestJson.Write(request), refusal), StringComparison.Ordinal);
    }

    internal sealed record Wide(double Amount);

    internal sealed record Whole(long Amount);

    internal sealed record Narrow(float Amount);

    internal sealed record AsList(List<string> Items);

    internal sealed record AsSet(HashSet<string> Items);

    internal sealed record Mail(string To, string Subject);

    internal sealed record Computed(string To)
    {
        public string Subject => $"Hello {To}";
    }

    internal sealed record Priced(int Count, int Total = 0);

    internal sealed record Totalled(int Count)
    {
        public int Total => 2 * Count;
    }

    internal sealed class PricedWithField
    {
        public int Count;

        public int Total { get; init; }
    }

    internal sealed class TotalledWithField
    {
        public int Count = 1;

        public int Total => 2 * Count;
    }

    internal sealed class Filled
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public HashSet<string> Items { get; } = [];
    }

    internal sealed record Holder(decimal Amount, Kind Kind);

    [JsonPolymorphic(IgnoreUnrecognizedTypeDiscriminators = true), JsonDerivedType(typeof(OlderKind), "older")]
    internal record Kind;

    internal sealed record OlderKind : Kind;

    internal sealed record Varying(string To)
    {
        public string Subject => $"{To} {Guid.NewGuid()}";
    }

    [RemovedMember("subject")]
    internal sealed record Declared(string To)
    {
        public string Subject => $"Hello {To}";
    }

    internal sealed record Ignored(string To)
    {
        [JsonIgnore]
        public string? Subject { get; init; }
    }
}
