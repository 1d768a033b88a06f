namespace Actors.Tests.Sagas;

/// <summary>Over HTTP, an operator names the step that an action is meant for.</summary>
public sealed class NamedStepTests(UndecidedSagas sagas) : IClassFixture<UndecidedSagas>
{
    [Theory]
    [InlineData("mark-done", "{'step':'ship'}")]
    [InlineData("mark-done", "{'step':'pay','item':2}")]
    [InlineData("retry", "{'notExecuted':'ship'}")]
    public async Task An_action_that_names_another_call_is_refused(string verb, string body)
    {
        var (status, problem) = await sagas.Node.SendAsync($"POST sagas/restored/1/actions/{verb}", body);

        Assert.Equal((409, "saga-action-conflict"), (status, $"{problem!["code"]}"));
    }

    [Fact]
    public async Task The_named_step_is_marked_as_done()
    {
        var saga = await sagas.Node.OkAsync("POST sagas/unsure/1/actions/mark-done", "{'step':'pay'}");

        Assert.Equal("completed", $"{saga["status"]}");
    }

    [Fact]
    public async Task A_retry_that_names_the_step_ends_its_doubt()
    {
        await sagas.Node.OkAsync("POST sagas/expired/1/actions/retry", "{'notExecuted':'pay'}");

        var history = (await sagas.Node.OkAsync("GET sagas/expired/1/history"))["items"]!.AsArray();
        Assert.Contains(history, entry => $"{entry!["outcome"]}" == "not-executed");
    }
}
