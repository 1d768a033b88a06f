using Actors.Records;
using Actors.Sagas;

namespace Actors.Tests.Security;

public sealed class OperatorResultTests
{
    [Theory]
    [InlineData("method")]
    [InlineData("service")]
    public void The_result_that_an_operator_gives_has_the_secrets_of_its_step(string step)
    {
        var saga = StateJson.Read<SagaState>($$"""{"input":{"name":"a"},"direction":"forward","step":"{{step}}"}""");
        var action = new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "r", Result = """{"code":"4711"}""" };
        var result = new SagaActionReader("1", new IssueCodes().ToBlueprint(), targets: null!).Read(action, saga).Action.Result!;
        Assert.Equal(("""{"code":"***"}""", action.Result), (SecretJson.Hide(result), SecretJson.Reveal(result)));
    }

    internal sealed record Customer(string Name);

    [Saga("issue-codes")]
    internal sealed class IssueCodes : SagaDefinition<Customer>
    {
        protected override void Build(SagaBuilder<Customer> saga) => saga
            .Query("method", step => step.Do<TimeProvider, VaultFilled>((_, _, _) => Task.FromResult(new VaultFilled("1"))))
            .Pivot("service", step => step.Do(_ => HttpCommand.Post("https://codes.example") with { SecretResults = ["code"] }));
    }
}
