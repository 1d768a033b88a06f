using System.Collections.Immutable;
using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Tests.Sagas;

/// <summary>How definitions in JSON are read, and what their placeholders become. The JSON of these tests has ' for ".</summary>
public sealed class JsonDefinitionTests
{
    private const string Call = "{'url':'https://a.example'}";
    private const string ReadsA = "{'url':'https://a.example/{{results.a.x}}'}";
    private const string A = "{'name':'a','class':'query','do':" + Call + "}";

    [Theory]
    [InlineData("", "/steps", "no steps")]
    [InlineData("7", "/steps/0", "an object")]
    [InlineData("{'name':'a'}", "/steps/0", "does nothing")]
    [InlineData("{'name':'A b','delaySeconds':1}", "/steps/0/name", "step name")]
    [InlineData("{'name':'a','delaySeconds':1e400}", "/steps/0/delaySeconds", "from 1 to")]
    [InlineData("{'name':'a','delaySeconds':1,'go/to':'a'}", "/steps/0/go~1to", "unknown here")]
    [InlineData("{'name':'a','signal':{'by':'text'},'timeoutSeconds':1}", "/steps/0/signal/by", "Use one of")]
    [InlineData("{'name':'a','name':'b'}", "", "not valid JSON")]
    [InlineData("{'name':'\\ud800'}", "", "not valid JSON")]
    [InlineData("{'name':'a','do':" + Call + ",'undo':{'entity':'counter','id':'a','command':'get'}}", "/steps/0", "another target")]
    [InlineData(A + "," + A, "/steps/1/name", "taken")]
    [InlineData("{'name':'a','do':" + Call + "}", "/steps/0", "no 'undo'")]
    [InlineData("{'name':'a','class':'retriable','do':" + Call + "}", "/steps/0", "not after a pivot")]
    [InlineData("{'name':'a','class':'pivot','do':" + Call + ",'retry':{'attempts':1.5}}", "/steps/0/retry/attempts", "whole")]
    [InlineData("{'name':'a','class':'query','do':" + ReadsA + "}", "/steps/0/do/url", "result of 'a'")]
    [InlineData("{'name':'b','do':" + Call + ",'undo':" + ReadsA + "}," + A, "/steps/0/undo/url", "result of 'a'")]
    [InlineData("{'name':'g','parallel':[" + A + ",{'name':'b','class':'query','do':" + ReadsA + "}]}", "/steps/0/parallel/1/do/url", "result of 'a'")]
    [InlineData("{'name':'c','when':{'value':'{{id}}','equals':1},'then':[" + A + "]},{'name':'b','class':'query','do':" + ReadsA + "}", "/steps/1/do/url", "Use one of: c.")]
    [InlineData("{'name':'c','when':{'value':'input.n','equals':1},'then':[]}", "/steps/0/when/value", "always the same")]
    [InlineData("{'name':'g','parallel':[{'name':'a','delaySeconds':1}]}", "/steps/0/parallel/0", "cannot run in parallel")]
    public void An_error_points_into_the_document(string steps, string place, string detail)
    {
        var error = Assert.Throws<DefinitionException>(() => Read(steps));
        Assert.Equal(place, error.Pointer);
        Assert.Contains(detail, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'url':'https://{{input.text}}/'", "url")]
    [InlineData("'url':'https://a.example{{input.text}}'", "url")]
    [InlineData("'url':'file:///etc/passwd'", "url")]
    [InlineData("'url':'https://a.example/{{input.card}}'", "url")]
    [InlineData("'url':'https://a.example/{{input.more.$actors-secret}}'", "url")]
    [InlineData("'url':'https://a.example/{{input.txet}}'", "url")]
    [InlineData("'url':'https://a.example/{{id'", "url")]
    [InlineData("'url':'https://a.example','body':['{{secrets.key}}']", "body/0")]
    [InlineData("'url':'https://a.example','body':'{{1+1}}'", "body")]
    [InlineData("'url':'https://a.example','headers':{'host':'b'}", "headers/host")]
    [InlineData("'url':'https://a.example','headers':{'X':'a\\r\\nY: b'}", "headers/X")]
    public void A_request_that_is_wrong_or_unsafe_is_refused(string call, string place)
        => Assert.Equal($"/steps/0/do/{place}", Assert.Throws<DefinitionException>(() => ReadCall(call)).Pointer);

    [Theory]
    [InlineData(201)]
    [InlineData(10_000)]
    public void Too_many_steps_are_refused(int count)
    {
        var steps = string.Join(',', Enumerable.Range(0, count).Select(i => $"{{'name':'s{i}','delaySeconds':1}}"));
        Assert.Contains("at most 200", Assert.Throws<DefinitionException>(() => Read(steps)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Values_keep_their_types_are_escaped_and_are_not_read_as_placeholders()
    {
        var blueprint = ReadCall("""
            'url':'https://a.example/{{input.text}}?s={{ id }}','headers':{'Authorization':'Bearer {{secrets.key}}'},
            'body':{'all':['{{input.n}}','{{input.more.list.1}}',true],'text':'{{input.n}} x {{input.text}}','card':'{{input.card}}'}
            """);
        var command = Make(blueprint, "{'text':'../{{secrets.key}}','n':2.50,'card':'4242','more':{'list':[0,{}]}}");
        Assert.Equal("https://a.example/..%2F%7B%7Bsecrets.key%7D%7D?s=s%261", command.Key);
        Assert.Equal(Json("{'all':[2.50,{},true],'text':'2.50 x ../{{secrets.key}}','card':'4242'}"), SecretJson.Reveal(command.Body));
        Assert.Equal("Bearer k-1", command.Headers!["Authorization"]);
    }

    [Theory]
    [InlineData("[]", "not a JSON object")]
    [InlineData("{}", "'text' is missing")]
    [InlineData("{'text':1}", "wrong type")]
    [InlineData("{'text':'a','other':1}", "'other' is unknown")]
    [InlineData("{'text':'a','card':'***'}", "stands for a secret")]
    [InlineData("{'text':'a','more':{'x':{'$actors-\\u0073ecret':true}}}", "not declared as one")]
    [InlineData("{'text':'a','card':{'$actors-secret':'x','$ne':null}}", "wrong type")]
    [InlineData("{'text':'..'}", "part of an address")]
    [InlineData("{'text':'a\\nb'}", "part of a header")]
    public void An_input_that_cannot_work_starts_nothing(string input, string detail)
    {
        var blueprint = ReadCall("'url':'https://a.example/{{input.text}}','headers':{'X':'{{input.text}}'}");
        Assert.Contains(detail, blueprint.ReadInput("s", Json(input)).Refusal?.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'{{input.n}}','equals':2.0", true)]
    [InlineData("'{{input.n}}','equals':3", false)]
    [InlineData("'{{input.n}}','greaterThan':2", false)]
    [InlineData("'{{input.n}}','greaterThan':1.9", true)]
    [InlineData("'{{input.n}}','lessThan':2.1", true)]
    [InlineData("'{{input.more.none}}','notEquals':null", false)]
    public void A_condition_compares_two_values(string comparison, bool expected)
        => Assert.Equal(expected, bool.Parse(Make(Read($"{{'name':'c','when':{{'value':{comparison}}},'then':[{A}]}}"), "{'text':'a','n':2}").Body));

    [Fact]
    public void A_body_cannot_grow_without_limit()
    {
        var blueprint = ReadCall($"'url':'https://a.example','body':[{string.Join(',', Enumerable.Repeat("'{{input}}'", 4000))}]");
        Assert.Throws<DefinitionException>(() => Make(blueprint, $"{{'text':'{new string('x', 200_000)}'}}"));
    }

    [Fact]
    public void A_secret_that_this_silo_lacks_makes_the_saga_wait_for_another()
        => Assert.Throws<SagaDataException>(() => Make(ReadCall("'url':'https://a.example','headers':{'X':'{{secrets.other}}'}"), "{'text':'a'}"));

    private static string Json(string text) => text.Replace('\'', '"');

    private static JsonBlueprint ReadCall(string call) => Read($"{{'name':'a','class':'pivot','do':{{{call}}}}}");

    private static JsonBlueprint Read(string steps) => DefinitionReader.Read(
        "test", 1, Json($"{{'input':{{'text':'string','n':'number?','card':'secret?','more':'object?'}},'steps':[{steps}]}}"), new Dictionary<string, string> { ["key"] = "k-1" });

    private static SagaCommand Make(JsonBlueprint blueprint, string json)
    {
        var (input, refusal) = blueprint.ReadInput("s&1", Json(json));
        Assert.Null(refusal);
        return blueprint.Command(0, undo: false, new SagaContext("s&1", input, ImmutableDictionary<string, string>.Empty, null));
    }
}
