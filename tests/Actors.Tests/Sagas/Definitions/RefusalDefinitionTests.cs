using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Tests.Sagas;

/// <summary>What a definition may say about going on without a step. Its JSON has ' for ".</summary>
public sealed class RefusalDefinitionTests
{
    private const string Pay = "{'name':'pay','class':'pivot','do':{'url':'https://a.example/'}";
    private const string Hold = "{'name':'hold','undo':{'url':'https://a.example/'},'do':{'url':'https://a.example/'";
    private const string Mail = "{'name':'mail','class':'retriable','do':{'url':'https://a.example/','body':'{{results.pay.id}}'}}";

    [Theory]
    [InlineData(Pay + ",'continueOn':['timeout']}", "/steps/0", "is no refusal")]
    [InlineData(Pay + ",'continueOn':['outcome-unknown']}", "/steps/0", "is no refusal")]
    [InlineData(Pay + ",'continueOn':['http-503']}", "/steps/0/continueOn/0", "refusedStatuses")]
    [InlineData(Pay + ",'continueOn':[]}", "/steps/0", "continues on no code")]
    [InlineData(Pay + ",'retry':{'delaySeconds':2592001}}", "/steps/0/retry/delaySeconds", "to 2592000")]
    [InlineData(Pay + ",'until':{'name':'pay','signal':{}}}", "/steps", "is the name of a step")]
    [InlineData(
        Pay + ",'until':{'name':'a','signal':{}}},{'name':'a','signal':{'b':'string'},'timeoutSeconds':1}", "/steps/1", "other members")]
    [InlineData(Pay + ",'continueOn':['no']}," + Mail, "/steps/1/do/body", "can be missing")]
    [InlineData(Pay + "},{'name':'if','when':{'value':'{{refused.pay}}','equals':'no'},'then':[]}", "/steps/1/when/value", "continueOn")]
    [InlineData("{'name':'a','signal':{},'timeoutSeconds':1,'optional':'yes'}", "/steps/0/optional", "true or false")]
    [InlineData("{'name':'all','parallel':[" + Hold + "},'continueOn':['no']}]}", "/steps/0/parallel/0", "cannot run in parallel")]
    [InlineData(Hold + "},'forEach':'{{input.list}}','continueOn':['no']}", "/steps/0", "cannot be a loop")]
    [InlineData(Hold + ",'headers':{'idempotency-key':''}}}", "/steps/0/do/headers/idempotency-key", "All sagas")]
    [InlineData(
        Hold + ",'headers':{'Idempotency-Key':'{{id}}'}},'forEach':'{{input.list}}'}", "/steps/0/do/headers/Idempotency-Key", "All items")]
    public void A_declaration_that_cannot_hold_is_refused_with_its_place(string steps, string place, string reason)
    {
        var fault = Assert.Throws<DefinitionException>(() => Read(steps));

        Assert.Equal(place, fault.Pointer);
        Assert.Contains(reason, fault.Message);
    }

    [Fact]
    public void A_class_that_goes_on_without_a_step_has_other_steps_than_one_that_does_not()
    {
        Action<SagaStepBuilder<Order>>[] ways = [_ => { }, step => step.ContinueOn("no"), step => step.Until<Order>("paid")];

        Assert.Equal(ways.Length, ways.Select(way => Build(way).Plan.Hash).Distinct().Count());
    }

    [Fact]
    public void A_class_gets_the_errors_of_a_definition_in_JSON()
        => Assert.Contains("'timeout', which is no refusal", Assert.Single(Build(step => step.ContinueOn("timeout")).Faults));

    internal static SagaBlueprint Read(string steps) => DefinitionReader.Read(
        "bill", version: 1, $"{{'input':{{'list':'array?'}},'steps':[{steps}]}}".Replace('\'', '"'), new Dictionary<string, string>())
        .WithDefaultRetries();

    private static SagaBlueprint Build(Action<SagaStepBuilder<Order>> more) => new SagaBuilder<Order>()
        .Pivot("pay", step => more(step.Do(_ => HttpCommand.Post("https://a.example/"))))
        .ToBlueprint(new SagaAttribute("bill")).WithDefaultRetries();
}
