using System.Collections.Immutable;
using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Tests.Sagas;

/// <summary>A condition never chooses a branch by comparing different types. The JSON of these tests has ' for ".</summary>
public sealed class ConditionTypeTests
{
    private const string Secret = "{'$actors-secret':'4242'}";

    [Theory]
    [InlineData("'false'", "'equals':false", "a string with a boolean")]
    [InlineData("4242", "'notEquals':'4242'", "a number with a string")]
    [InlineData("[]", "'equals':{}", "an array with an object")]
    [InlineData("{'id':1,'ok':['false']}", "'equals':{'id':2,'ok':[false]}", "a string with a boolean")]
    [InlineData(Secret, "'equals':4242", "a string with a number")]
    [InlineData("'4242'", "'greaterThan':1", "a string with a number")]
    [InlineData("null", "'lessThan':1", "null with a number")]
    public void A_comparison_across_types_fails_and_names_only_the_types(string reply, string comparison, string types)
    {
        var error = Assert.Throws<DefinitionException>(() => Decide(reply, comparison));

        Assert.Contains(types, error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("4242", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1", "'equals':1.0", true)]
    [InlineData("true", "'equals':false", false)]
    [InlineData("null", "'equals':false", false)]
    [InlineData("'a'", "'notEquals':null", true)]
    [InlineData("{'a':null,'b':[1]}", "'equals':{'a':1,'b':[1,'x'],'c':2}", false)]
    [InlineData(Secret, "'equals':'4242'", true)]
    [InlineData("{'$actors-secret':7}", "'equals':7.0", true)]
    public void Values_of_one_type_and_null_are_compared(string reply, string comparison, bool expected)
        => Assert.Equal(expected, Decide(reply, comparison));

    [Theory]
    [InlineData("'{{input.n}}','equals':'2'", "a number with a string")]
    [InlineData("'{{input.text}}','notEquals':'{{input.n}}'", "a string with a number")]
    [InlineData("'{{results.approved.ok}}','equals':'true'", "a boolean with a string")]
    [InlineData("'{{id}}','equals':1", "a string with a number")]
    [InlineData("'{{refusals}}','equals':'0'", "a number with a string")]
    [InlineData("'#{{input.n}}','equals':1", "a string with a number")]
    [InlineData("'{{input.text}}','greaterThan':'{{results.pay.x}}'", "a string")]
    [InlineData("'{{results.pay.x}}','lessThan':'5'", "a string")]
    public async Task A_new_definition_is_refused_if_its_types_differ_but_a_stored_one_is_read(string condition, string types)
    {
        var stored = Read(condition);

        var error = await Assert.ThrowsAsync<DefinitionException>(() => CheckAsync(stored));

        Assert.Equal("/when", error.Pointer);
        Assert.Contains(types, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'{{input.n}}','equals':2.5")]
    [InlineData("'{{input.n}}','notEquals':null")]
    [InlineData("'{{input.more.x}}','equals':1")]
    [InlineData("'{{results.pay.x}}','greaterThan':'{{input.n}}'")]
    [InlineData("'{{results.approved}}','notEquals':null")]
    public Task A_new_definition_whose_types_can_agree_is_accepted(string condition) => CheckAsync(Read(condition));

    private static string Json(string text) => text.Replace('\'', '"');

    private static Task CheckAsync(JsonCall call) => call.CheckAsync(null!, null!, TestContext.Current.CancellationToken);

    private static bool Decide(string reply, string comparison)
    {
        var results = ImmutableDictionary<string, string>.Empty.Add("pay", Json($"{{'x':{reply}}}"));
        var values = new SagaValues(new SagaContext("s", "{}", results, null), new Dictionary<string, string>());
        return bool.Parse(Read("'{{results.pay.x}}'," + comparison).Make(values).Body);
    }

    private static ConditionCall Read(string condition)
    {
        var input = new DeclaredMembers(Part("{'text':'string','n':'integer?','more':'object'}"));
        var scope = new PlaceholderScope(input, ImmutableDictionary<string, DeclaredMembers?>.Empty);
        scope = scope
            .With("pay", new HttpCall(Part("{'url':'https://a.example'}"), scope))
            .With("approved", call: null, new DeclaredMembers(Part("{'ok':'boolean'}")));
        return new ConditionCall(Part($"{{'value':{condition}}}"), scope);
    }

    private static DefinitionPart Part(string json) => new(DefinitionReader.Parse(Json(json)), "/when");
}
