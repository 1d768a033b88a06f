using System.Text.Json.Nodes;
using Actors.Tests.Requests;
using Actors.Tests.Security;

namespace Actors.Tests.Sagas;

/// <summary>An action on many sagas decides nothing that needs a look at each of them.</summary>
public sealed class BulkActionTests(UndecidedSagas sagas) : IClassFixture<UndecidedSagas>
{
    [Theory]
    [InlineData("retry", "expired", "", "doubt-expired")]
    [InlineData("retry", "expired", "&code=doubt-expired", "doubt-expired")]
    [InlineData("retry", "restored", "", "restored")]
    [InlineData("retry", "invoice", "&retrying=true", "after-refusal")]
    [InlineData("retry", "invoice", "&status=running", "after-refusal")]
    [InlineData("mark-done", "unsure", "&status=stuck", "in-doubt")]
    [InlineData("mark-done", "restored", "&status=stuck", "restored")]
    [InlineData("compensate", "unsure", "&status=stuck&code=http-303", "in-doubt")]
    [InlineData("compensate", "restored", "&status=stuck", "restored")]
    public async Task It_skips_a_saga_and_says_why(string verb, string definition, string filter, string reason)
    {
        var version = await sagas.VersionAsync(definition);

        var reply = await sagas.Node.OkAsync($"POST sagas/actions/{verb}?definition={definition}{filter}");

        Assert.Equal((0, 1), ((int)reply["changed"]!, (int)reply["notChanged"]!));
        var skipped = Assert.Single(reply["skipped"]!.AsArray())!;
        Assert.Equal($"{definition}/1 {reason}", $"{skipped["definition"]}/{skipped["id"]} {skipped["reason"]}");
        Assert.Equal(version, await sagas.VersionAsync(definition));
    }

    [Theory]
    [InlineData("unsure", "", "{}", "http-303")]
    [InlineData("invoice", "&retrying=true", "{'afterRefusal':true}", "declined")]
    public async Task It_retries_what_was_asked_for(string definition, string filter, string body, string code)
    {
        var reply = await sagas.Node.OkAsync($"POST sagas/actions/retry?definition={definition}{filter}", body);

        Assert.Equal("""{"changed":1,"notChanged":0}""", reply.ToJsonString());
        await sagas.HasAsync(definition, code);
    }

    [Fact]
    public async Task It_retries_restored_sagas_if_the_filter_names_them()
    {
        Assert.Equal(1, (int)(await sagas.Node.OkAsync("POST sagas/actions/retry?code=restored"))["changed"]!);
        await sagas.MarkRestoredAsync();
    }

    [Theory]
    [InlineData("retry?definition=unsure")]
    [InlineData("retry?definition=unsure&step=pay&code=http-303")]
    [InlineData("retry?step=pay&code=doubt-expired")]
    [InlineData("retry?definition=expired&code=doubt-expired")]
    [InlineData("retry?definition=expired&step=open&code=doubt-expired")]
    [InlineData("mark-done?definition=expired&step=pay&code=doubt-expired&status=stuck")]
    public async Task It_can_say_that_calls_were_not_executed_only_of_the_expired_doubts_of_one_step(string action)
        => Assert.Equal(400, (await sagas.Node.SendAsync($"POST sagas/actions/{action}", "{'notExecuted':'pay'}")).Status);

    [Fact]
    public async Task It_retries_expired_doubts_that_the_operator_has_confirmed()
    {
        await using var own = new UndecidedSagas();
        await own.InitializeAsync();

        var reply = await own.Node.OkAsync(
            "POST sagas/actions/retry?definition=expired&step=pay&code=doubt-expired", "{'notExecuted':'pay'}");

        Assert.Equal("""{"changed":1,"notChanged":0}""", reply.ToJsonString());
        await own.HasAsync("expired", "http-303");
    }

    [Theory]
    [InlineData("expired", "notExecuted")]
    [InlineData("restored", "afterRestore")]
    public async Task The_request_that_an_earlier_command_sends_for_each_saga_is_refused(string definition, string remedy)
    {
        var (status, problem) = await RetryListedAsync(definition, """{"reason":"All of them."}""");

        Assert.Equal((409, "saga-action-conflict"), (status, $"{problem!["code"]}"));
        Assert.Contains(remedy, $"{problem["detail"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_retry_with_a_version_can_confirm_a_restore()
    {
        Assert.Equal(202, (await RetryListedAsync("restored", """{"afterRestore":true}""")).Status);
        await sagas.MarkRestoredAsync();
    }

    private async Task<(int Status, JsonNode? Body)> RetryListedAsync(string definition, string body) => await HttpNode.SendAsync(
        sagas.Node.Host,
        HttpMethod.Post,
        $"/v1/sagas/{definition}/1/actions/retry",
        body,
        [
            ("Authorization", $"Bearer {GuardedNode.Owner}"),
            ("If-Match", $"\"{await sagas.VersionAsync(definition)}\""),
            ("Idempotency-Key", Guid.NewGuid().ToString("N")),
        ]);
}
