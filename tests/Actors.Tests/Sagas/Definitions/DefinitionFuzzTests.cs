using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Tests.Input;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>Whatever a definition in JSON contains, it can be used or is refused with a pointer.</summary>
public sealed class DefinitionFuzzTests
{
    private const string Input = """{"text":"a b","n":2.0,"card":"4242","more":{"list":[0,{"a":1e400}]}}""";

    private const string Document = """
        {"description":"Books a trip.","deadlineSeconds":60,"retentionDays":1,
         "input":{"text":"string","n":"integer","card":"secret?","more":"object?"},
         "steps":[
          {"name":"a","description":"First.","timeoutSeconds":5,
           "retry":{"attempts":2,"delaySeconds":1,"delayFactor":2,"delayMaxSeconds":9,"retriedCodes":["busy"]},
           "do":{"url":"https://a.example/{{id}}?q={{input.text}}","method":"PUT","headers":{"X":"{{secrets.key}}"},"doneStatuses":[202],
                 "keyHeader":"Request-Id","doneCodePath":"status","doneCodes":["ok"],
                 "secretResults":["token"],"body":{"n":"{{input.n}}","t":"x {{input.more.list.0}}"}},
           "undo":{"url":"https://a.example/{{results.a.id}}","form":{"card":"{{input.card}}"}}},
          {"name":"g","parallel":[{"name":"b","class":"query","do":{"entity":"counter","id":"{{id}}","command":"get","body":{}}}]},
          {"name":"c","when":{"value":"{{input.n}}","greaterThan":1},
           "then":[{"name":"s","signal":{"by":"string"},"timeoutSeconds":9}],"otherwise":[{"name":"d","delaySeconds":1}]}]}
        """;

    private static readonly string[] Values =
    [
        "null", "true", "0", "-1", "0.5", "1e400", "1e18", "86400", "\"\"", "\"a\"", "\"\\u0000\"", "[]", "[null]", "[[]]", "{}",
        "{\"\":1}", "\"{{input}}\"", "\"{{input.more.list.1.a}}\"", "\"{{results.a}}\"", "\"pivot\"", "\"compensation\"",
        "\"http://[\"", "\"https://:\"", "{\"$actors-secret\":1}", "{\"name\":\"z\",\"delaySeconds\":1}",
    ];

    private static readonly string[] Pieces =
    [
        "{{", "}}", "{", "}", ".", "'", " ", "input", "results.a", "secrets", "id", "0", "99999999999", "$actors-secret",
        "é", "\n", "/", "%", "@", "[",
    ];

    private readonly Fuzz _fuzz = new(36);

    [Fact]
    public void Descriptions_and_whole_numbers_are_accepted()
        => Assert.StartsWith("""{"text":"a b","n":2,""", Read(Document).ReadInput("s", Input).Input, StringComparison.Ordinal);

    [Fact]
    public void A_description_is_a_string()
    {
        var error = Assert.Throws<DefinitionException>(() => Read(Document.Replace("\"First.\"", "1", StringComparison.Ordinal)));
        Assert.Equal("/steps/0/description", error.Pointer);
    }

    [Fact]
    public void A_comparison_of_a_deep_value_is_refused()
    {
        var blueprint =
            Read(Document.Replace("\"{{input.n}}\",\"greater", "[[[[[[\"{{input}}\"]]]]]],\"greater", StringComparison.Ordinal));
        var input = $$$"""{"text":"a","n":1,"more":{"a":{{{new string('[', 60)}}}{{{new string(']', 60)}}} }}""";
        var context = new SagaContext("s", input, ImmutableDictionary<string, string>.Empty, null);
        var error = Assert.Throws<DefinitionException>(() => blueprint.Command(2, undo: false, context));
        Assert.Contains("Use two numbers", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task Any_text_is_used_or_refused() => Fuzz.CheckAsync(1_000, () => _fuzz.Damage(Document, [.. Values, .. Pieces]), Use);

    [Fact]
    [SecondTier]
    public Task Any_value_at_any_place_is_used_or_refused()
        => Fuzz.CheckAsync(Effort.Times(1_000), () => Replace(_ => true, _ => JsonNode.Parse(_fuzz.One(Values))), Use);

    [Fact]
    [SecondTier]
    public Task Any_placeholder_is_used_or_refused() => Fuzz.CheckAsync(
        Effort.Times(1_000),
        () => Replace(
            node => node is JsonValue && $"{node}".Contains("{{", StringComparison.Ordinal),
            node => _fuzz.Damage($"{node}", Pieces)),
        Use);

    [Fact]
    public Task Any_input_is_used_or_refused()
    {
        var blueprint = Read(Document);
        return Fuzz.CheckAsync(Effort.Times(1_000), () => _fuzz.Damage(Input, [.. Values, .. Pieces]), input => Run(blueprint, input));
    }

    private static JsonBlueprint Read(string document)
        => DefinitionReader.Read("test", 1, document, new Dictionary<string, string> { ["key"] = "k-1" }).WithDefaultRetries();

    private static void Use(string document) => AssertWorksOrRefuses(() => Run(Read(document), Input));

    private static void Run(JsonBlueprint blueprint, string json)
    {
        var (input, refusal) = blueprint.ReadInput("s", json);
        if (refusal is not null) return;

        var context = new SagaContext("s", input, ImmutableDictionary<string, string>.Empty.Add("a", """{"id":7}"""), null);
        foreach (var (index, step) in blueprint.Plan.Steps.Index().Where(step => step.Item.Class != SagaStepClass.Wait))
        {
            if (step.Do is not null) AssertWorksOrRefuses(() => blueprint.Command(index, undo: false, context));
            if (step.Undo is not null) AssertWorksOrRefuses(() => blueprint.Command(index, undo: true, context));
        }
    }

    private static void AssertWorksOrRefuses(Action action)
    {
        var fault = Record.Exception(action);
        Assert.True(fault is null or DefinitionException or SagaDataException, fault?.ToString());
    }

    private static IEnumerable<JsonNode> Below(JsonNode node)
    {
        var children = node switch
        {
            JsonObject members => members.Select(member => member.Value!),
            JsonArray items => items.Select(item => item!),
            _ => [],
        };
        return children.SelectMany(child => Below(child).Prepend(child));
    }

    private string Replace(Func<JsonNode, bool> where, Func<JsonNode, JsonNode?> replacement)
    {
        var root = JsonNode.Parse(Document)!;
        var node = _fuzz.One([.. Below(root).Where(where)]);
        if (node.Parent is JsonArray items) items[node.GetElementIndex()] = replacement(node);
        else node.Parent![node.GetPropertyName()] = replacement(node);
        return root.ToJsonString();
    }
}
