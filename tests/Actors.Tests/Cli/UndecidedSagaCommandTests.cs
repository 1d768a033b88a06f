using Actors.Sagas;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Cli;

/// <summary>The <c>actors</c> command leaves decisions about money to the operator, and says which are open.</summary>
[SecondTier]
public sealed class UndecidedSagaCommandTests(UndecidedSagas sagas) : IClassFixture<UndecidedSagas>
{
    [Fact]
    public async Task Retry_all_skips_what_needs_a_decision()
    {
        var version = await sagas.VersionAsync("expired");

        var output = await RunAsync("""
            actors saga retry-all --all; echo "all: $?"
            actors saga retry-all --code doubt-expired; echo "expired: $?"
            actors saga retry-all --all --retrying; echo "retrying: $?"
            actors saga retry-all --code restored; echo "restored: $?"
            actors saga retry-all --all --after-refusal; echo "refused: $?"
            """);

        Assert.Matches("(?s)expired +1 [^\n]* skipped.*restored +1 [^\n]* skipped.*unsure +1 [^\n]* retried.*\nall: 4", output);
        Assert.Matches("(?s)all: 4.*--not-executed.*\nexpired: 4.*--after-refusal.*\nretrying: 4.*\nrestored: 0.*\nrefused: 0", output);
        Assert.Equal(version, await sagas.VersionAsync("expired"));
        await sagas.MarkRestoredAsync();
    }

    [Fact]
    public async Task Retry_all_confirms_the_expired_doubts_of_one_step()
    {
        await using var own = new UndecidedSagas();
        await own.InitializeAsync();

        var output = await RunAsync(own.Node, """
            actors saga retry-all --all --not-executed pay; echo "all: $?"
            actors saga retry-all --definition expired --step pay --code doubt-expired --not-executed pay; echo "one step: $?"
            """);

        Assert.Matches("(?s)all: 2.*expired +1 [^\n]* retried.*one step: 0", output);
        await own.HasAsync("expired", "http-303");
    }

    [Fact]
    public async Task Actions_name_their_step()
    {
        var output = await RunAsync("""
            actors saga mark-done bill 1 --step pay --item 2 --curl
            actors saga retry bill 1 --not-executed pay --curl
            """);

        Assert.Contains("""{"step":"pay","item":2}""", output, StringComparison.Ordinal);
        Assert.Contains("""{"notExecuted":"pay"}""", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Define_shows_the_warnings_about_a_definition()
    {
        await using var node = new GuardedSagaNode();
        await node.InitializeAsync(_ => { }, _ => { });
        var document = $$$"""{"input":{},"steps":[{"name":"pay","class":"pivot","do":{"url":"{{{sagas.Host.Service}}}/pay"}}]}""";
        await node.Host.Client.Sagas.DefineAsync("short-lived", 1, document, Cancel);
        node.Host.Services.GetRequiredService<IOptions<SagaOptions>>().Value.KeySecret = new string('s', 32);

        var output = await RunAsync(node, $"""
            echo '{document}' > pay.json
            actors saga define short-lived 1 pay.json >/dev/null; echo "define: $?"
            """);

        Assert.Matches("actors: .*KeySecret.*\ndefine: 0", output);
    }

    [Fact]
    public async Task Doctor_shows_guesses_and_advises_no_blind_retry()
    {
        await sagas.Node.OkAsync("PUT sagas/invoice/guessed", $"{{'input':{{'to':'a'}},'tags':['{SagaRules.GuessedTag}']}}");

        var output = await RunAsync("actors doctor -o json");

        Assert.Matches($"\"warning\".*its wording\\..*actors saga list --tag '?{SagaRules.GuessedTag}", output);
        Assert.Matches("expired is stuck.*--not-executed pay", output);
        Assert.DoesNotContain("then: actors saga retry restored", output, StringComparison.Ordinal);
    }

    private Task<string> RunAsync(string commands) => RunAsync(sagas.Node, commands);

    private static async Task<string> RunAsync(GuardedSagaNode node, string commands)
    {
        using var script = new Script();
        return await script.RunAsync(node.Host.Http.BaseAddress!, $"export ACTORS_TOKEN={GuardedNode.Owner}\n{commands}");
    }
}
