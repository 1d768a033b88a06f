using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Contracts;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Sagas.Restoring;

/// <summary>A step reads the result or the signal that was given, or fails. It never reads a default in its place.</summary>
public sealed class SagaValueTests
{
    [Fact]
    public async Task A_tuple_is_restored() => Assert.Equal((900, "EUR"), Read<(int, string)>(await StoreAsync((900, "EUR"))));

    [Fact]
    public async Task A_long_tuple_is_restored()
    {
        var nine = (1, 2, 3, 4, 5, 6, 7, 8, 9);

        Assert.Equal(nine, Read<(int, int, int, int, int, int, int, int, int)>(await StoreAsync(nine)));
    }

    [Fact]
    public async Task A_public_field_is_restored_at_any_depth()
        => Assert.Equal(900, Read<Offer>(await StoreAsync(new Offer("o-1", [new Grant { Cents = 900 }]))).Grants[0].Cents);

    [Fact]
    public async Task A_field_in_a_result_that_is_declared_as_object_is_restored()
        => Assert.Equal(900, Read<Settable>(await StoreAsync<object>(new Grant { Cents = 900 })).Cents);

    [Fact]
    public async Task A_field_that_asks_to_be_omitted_is_not_taken_for_lost() => Assert.Null(Read<Note>(await StoreAsync(new Note())).Text);

    [Fact]
    public void A_field_can_be_renamed() => Assert.Equal(900, Read<Renamed>("""{"cents":900}""").Amount);

    [Fact]
    public async Task A_value_that_needs_no_fields_is_stored_as_before()
    {
        Assert.Equal("""{"cents":900}""", await StoreAsync(new Wrapped { Cents = 900 }));
        Assert.Equal("""{"at":7}""", await StoreAsync(new Converted(new Instant(7))));
        Assert.Equal("""{"a":{"cents":9}}""", await StoreAsync(new Dictionary<string, object> { ["a"] = new Settable { Cents = 9 } }));
        Assert.Equal("null", await StoreAsync<object>(null!));
    }

    [Fact]
    public async Task A_result_whose_fields_cannot_be_written_fails_only_its_reader()
    {
        var node = new Node();
        node.Parent = node;

        var stored = await StoreAsync(node);

        Assert.Throws<SagaDataException>(() => Read<Node>(stored));
    }

    [Fact]
    public void A_value_that_was_stored_without_its_fields_is_not_read_as_zeros()
    {
        Assert.Contains("lacks 'item1', 'item2'", Assert.Throws<SagaDataException>(() => Read<(int, string)>("{}")).Message);
        Assert.Contains("lacks 'item2'", Assert.Throws<SagaDataException>(() => Read<(int, int)?>("""{"item1":1}""")).Message);
        Assert.Contains("lacks 'cents'", Assert.Throws<SagaDataException>(() => Read<Grant[]>("[{}]")).Message);
        Assert.Contains("$.grants[0]", Assert.Throws<SagaDataException>(() => Read<Offer>("""{"id":"o","grants":[{}]}""")).Message);
    }

    [Fact]
    public void A_response_fills_fields_and_may_omit_them()
    {
        Assert.Equal(900, Read<Grant>("""{"cents":900,"other":1}""", isResponse: true).Cents);
        Assert.Null(Read<Note>("{}", isResponse: true).Text);
    }

    [Fact]
    public void A_response_is_not_read_as_a_tuple_of_zeros()
        => Assert.Throws<SagaDataException>(() => Read<(int Cents, int Fee)>("""{"cents":900,"fee":1}""", isResponse: true));

    [Fact]
    public void A_read_that_the_start_cannot_see_fails_if_the_type_cannot_be_restored()
    {
        Assert.Contains("'Cents' of Guarded", Assert.Throws<SagaDataException>(() => Read<Guarded>("""{"cents":900}""")).Message);
        Assert.Contains("'At' of Estimate", Assert.Throws<SagaDataException>(() => Read<Estimate>("""{"at":{}}""")).Message);
    }

    [Fact]
    public async Task A_property_that_the_constructor_computes_is_stored_and_read_as_before()
    {
        var stored = await StoreAsync(new Invoice(450));

        Assert.Equal("""{"net":450,"gross":900}""", stored);
        Assert.Equal(900, Read<Invoice>(stored).Gross);
    }

    [Fact]
    public async Task A_property_to_which_the_constructor_gives_another_value_fails_its_reader()
    {
        var result = await StoreAsync(new[] { new Ticket(900) });
        var (signal, _) = BlueprintOf<Waits<Ticket[]>>().ReadSignal("value", result);

        Assert.Equal(result, signal);
        Assert.Contains("'Id' of Ticket has no setter", Assert.Throws<SagaDataException>(() => Read<Ticket[]>(result)).Message);
    }

    [Theory]
    [InlineData(typeof(Whole<Guarded>), """{"cents":900,"pin":null}""")]
    [InlineData(typeof(Whole<Basket>), """{"prices":[900]}""")]
    [InlineData(typeof(Whole<Settable>), """{"cents":900}""")]
    [InlineData(typeof(Whole<Grant>), "{}")]
    public void A_part_without_a_setter_is_not_read_as_empty(Type type, string part)
    {
        var stored = $$"""{"id":"a","part":{{part}}}""";

        var failure = Assert.Throws<JsonException>(() => SagaJson.Of(type).Read(stored, JsonOrigin.Stored));

        Assert.StartsWith("'Part' of Whole", failure.Message);
    }

    [Fact]
    public void A_response_can_spell_a_computed_value_in_another_way()
        => Assert.Equal(2031, Read<Dated>("""{"year":2031,"start":"2031-01-01T00:00:00.000Z"}""", isResponse: true).Start.Year);

    [Fact]
    public async Task A_value_in_a_private_field_is_not_read_as_empty()
    {
        var result = await StoreAsync(new Aggregate("a-1").Add(900));
        var (signal, _) = BlueprintOf<Waits<Aggregate>>().ReadSignal("value", result);

        Assert.Equal("""{"id":"a-1","lines":[900]}""", signal);
        Assert.Contains("'Lines' of Aggregate", Assert.Throws<SagaDataException>(() => Read<Aggregate>(result)).Message);
        Assert.Contains("'Lines' of IgnoredLines", Assert.Throws<SagaDataException>(() => Read<IgnoredLines>(result)).Message);
    }

    [Fact]
    public void A_value_that_changes_by_being_read_fails_its_reader()
    {
        Assert.Throws<SagaDataException>(() => Read<Boxed>("""{"id":"a","cents":900}"""));
        Assert.Contains("Remove Populate", Assert.Throws<SagaDataException>(() => Read<Prefilled>("""{"lines":[100,800]}""")).Message);
    }

    [Fact]
    public async Task A_populated_object_is_restored()
        => Assert.Equal(900, Read<PopulatedPart>(await StoreAsync(new PopulatedPart { Total = { Cents = 900 } })).Total.Cents);

    [Fact]
    public void An_item_of_a_populated_list_can_omit_some_of_its_fields()
    {
        var (signal, _) = BlueprintOf<WaitsAndReads<Populated<Price>>>().ReadSignal("value", """{"lines":[{"cents":900}]}""");

        Assert.Equal(900, Read<Populated<Price>>(signal).Lines[0].Cents);
    }

    [Fact]
    public void A_signal_is_refused_if_an_item_of_a_populated_list_has_no_fields()
    {
        var (_, refusal) = BlueprintOf<WaitsAndReads<Populated<Price>>>().ReadSignal("value", """{"lines":[{}]}""");

        Assert.Contains("lacks 'cents'", refusal?.Detail);
    }

    [Fact]
    public void A_signal_is_stored_with_the_values_that_reading_would_change()
    {
        Assert.Equal("""{"id":"a","cents":null}""", BlueprintOf<Waits<Boxed>>().ReadSignal("value", """{"id":"a","cents":null}""").Payload);
        Assert.Equal("""{"lines":[800]}""", BlueprintOf<Waits<Prefilled>>().ReadSignal("value", """{"lines":[800]}""").Payload);
    }

    [Fact]
    public async Task A_private_field_that_loses_nothing_does_not_fail_its_reader()
    {
        Assert.Equal("a-1", Read<Aggregate>(await StoreAsync(new Aggregate("a-1"))).Id);
        Assert.Equal("900 cents", Read<Cached>(await StoreAsync(new Cached { Cents = 900 })).Text);
        Assert.Equal([900], Read<Observable>(await StoreAsync(new Observable { Lines = { 900 } })).Lines);
    }

    [Theory]
    [InlineData(typeof(Reads<Aggregate>), "'_lines' of Aggregate")]
    [InlineData(typeof(Reads<Cached>), "'_text' of Cached")]
    [InlineData(typeof(Reads<Populated<Cached>>), "'_text' of Cached")]
    [InlineData(typeof(Reads<Whole<Instant>>), "'_duration' of Instant")]
    [InlineData(typeof(Reads<Union>), "'_value' of Union")]
    public void A_silo_warns_of_a_private_field_that_may_have_data(Type saga, string field)
    {
        var registry = Register(saga);

        Assert.Empty(registry.Faults);
        Assert.Contains(field, Assert.Single(registry.Warnings));
    }

    [Fact]
    public void An_ignored_field_need_not_be_stored_or_sent()
    {
        Assert.Equal(900, Read<Flagged>("""{"cents":900}""").Cents);
        Assert.Null(BlueprintOf<WaitsAndReads<Flagged>>().ReadSignal("value", """{"cents":900}""").Refusal);
    }

    [Fact]
    public void The_results_of_a_child_follow_the_same_rules()
    {
        var child = Read<ChildResult>("""{"new":{"cents":900},"old":{}}""");

        Assert.Equal(900, child.Result(new StepResult<Grant>("new")).Cents);
        Assert.Throws<SagaDataException>(() => child.Result(new StepResult<Grant>("old")));
        Assert.Throws<SagaDataException>(() => child.Result(new StepResult<Guarded>("new")));
    }

    [Theory]
    [InlineData(typeof(Reads<Guarded>), "'Cents' of Guarded has a setter that is not public")]
    [InlineData(typeof(Reads<Estimate[]>), "'At' of Estimate is of the type Instant, which JSON cannot restore")]
    [InlineData(typeof(Reads<HandWritten>), "'Cents' of HandWritten has a setter that is not public")]
    [InlineData(typeof(Reads<Populated<Guarded>>), "'Cents' of Guarded has a setter that is not public")]
    [InlineData(typeof(Reads<Summed>), "'_lines' of Summed is a field")]
    [InlineData(typeof(Reads<Basket>), "'Prices' of Basket cannot be set")]
    [InlineData(typeof(WaitsAndReads<Guarded>), "'Cents' of Guarded has a setter that is not public")]
    public void A_silo_does_not_start_if_a_step_reads_what_JSON_cannot_restore(Type saga, string cause)
    {
        var registry = Register(saga);

        Assert.Contains("The step 'fail-empty' reads 'value'", Assert.Single(registry.Faults));
        Assert.Contains(cause, registry.Faults[0]);
        Assert.Empty(registry.Warnings);
    }

    [Theory]
    [InlineData(typeof(Returns<Estimate>))]
    [InlineData(typeof(Waits<Guarded>))]
    public void A_silo_only_warns_if_no_step_reads_it(Type saga)
    {
        var registry = Register(saga);

        Assert.Empty(registry.Faults);
        Assert.Contains("JSON cannot restore 'value'", Assert.Single(registry.Warnings));
    }

    [Theory]
    [InlineData(typeof((int, string)))]
    [InlineData(typeof(Offer))]
    [InlineData(typeof(Wrapped))]
    [InlineData(typeof(Invoice))]
    [InlineData(typeof(Observable))]
    [InlineData(typeof(WithEvents))]
    [InlineData(typeof(IgnoredLines))]
    [InlineData(typeof(Converted))]
    [InlineData(typeof(ChildResult))]
    [InlineData(typeof(object))]
    [InlineData(typeof(Dictionary<string, object>))]
    [InlineData(typeof(IReadOnlyList<KeyValuePair<string, Uri>>))]
    [InlineData(typeof(JsonElement))]
    [InlineData(typeof(JsonNode))]
    [InlineData(typeof(JsonObject))]
    [InlineData(typeof(JsonArray))]
    [InlineData(typeof(JsonDocument))]
    [InlineData(typeof(byte[]))]
    [InlineData(typeof(Microsoft.AspNetCore.Mvc.ProblemDetails))]
    public void A_type_that_JSON_restores_has_no_finding(Type result)
    {
        var registry = Register(typeof(Reads<>).MakeGenericType(result));

        Assert.Empty(registry.Faults.Concat(registry.Warnings));
    }

    [Fact]
    public void A_signal_without_its_fields_is_refused_if_a_step_reads_it()
        => Assert.Contains("lacks 'cents'", BlueprintOf<WaitsAndReads<Grant>>().ReadSignal("value", "{}").Refusal?.Detail);

    [Fact]
    public void A_signal_without_its_fields_is_otherwise_stored_without_zeros()
        => Assert.Equal(("{}", null), BlueprintOf<Waits<Grant>>().ReadSignal("value", "{}"));

    [Fact]
    public void A_signal_that_cannot_be_restored_keeps_its_values_for_a_build_that_can_read_them()
    {
        var (stored, _) = BlueprintOf<Waits<Guarded[]>>().ReadSignal("value", """[{ "pin": "1234", "cents": 900 }]""");

        Assert.Equal("""[{"cents":900,"pin":{"$actors-secret":"1234"}}]""", stored);
    }

    [Fact]
    public void An_event_gives_a_signal_its_fields()
        => Assert.Equal("""{"cents":900}""", BlueprintOf<Waits<Grant>>().PayloadOfEvent("value", """{"cents":900,"other":1}"""));

    [Fact]
    public void A_date_in_a_field_needs_an_offset()
    {
        var (_, refusal) = BlueprintOf<Waits<Appointment>>().ReadSignal("value", """{"at":"2031-01-01T12:00:00"}""");

        Assert.Contains("has no offset", refusal?.Detail);
    }

    [Fact]
    public void The_schema_of_a_signal_has_its_fields()
        => Assert.Contains("\"cents\"", Register(typeof(Waits<Grant>)).Descriptions[0].Signals[0].ToString());

    [Fact]
    public void The_result_of_an_operator_keeps_its_fields_and_hides_its_secrets()
    {
        var stored = BlueprintOf<Returns<Card>>().MarkResult(step: 0, """{"number":"4242","cents":900}""");

        Assert.Equal("""{"number":{"$actors-secret":"4242"},"cents":900}""", stored);
    }

    [Fact]
    public void The_result_of_an_operator_gets_no_zeros() => Assert.Equal("{}", BlueprintOf<Returns<Card>>().MarkResult(step: 0, "{}"));

    private static SagaRegistry Register(Type saga) => SuiteSagas.Register(saga);

    private static SagaBlueprint BlueprintOf<TSaga>() => Register(typeof(TSaga)).Newest(SagaDefinition.NameOf(typeof(TSaga)))!;

    private static async Task<string> StoreAsync<T>(T result)
        where T : notnull
    {
        await using var services = new ServiceCollection().AddSingleton<Func<T>>(() => result).BuildServiceProvider();
        var command = new Returns<T>().ToBlueprint().Command(step: 0, undo: false, new SagaContext("id", "{}", [], Error: null));
        return await command.Method!(services, TestContext.Current.CancellationToken);
    }

    private static T Read<T>(string stored, bool isResponse = false)
    {
        var results = ImmutableDictionary<string, string>.Empty.Add("value", stored);
        var context = new SagaContext("id", "{}", results, Error: null) { Responses = isResponse ? ["value"] : [] };
        return new SagaContext<Order>(context, new ResultTypes(), undone: null).Result<T>("value");
    }
}
