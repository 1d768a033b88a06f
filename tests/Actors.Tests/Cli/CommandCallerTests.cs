using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Actors.Overview;
using Actors.Sagas;
using Actors.Subscriptions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Cli;

/// <summary>What the <c>actors</c> command sends as credentials, and what it prints. The server is a mock.</summary>
[SecondTier]
public sealed class CommandCallerTests : IAsyncLifetime
{
    private const string OddId = "-it's $(touch pwned) <img x>\u202e";

    private readonly Script _script = new();
    private readonly ConcurrentQueue<string> _credentials = new();
    private WebApplication _server = null!;

    private Uri Url => new(_server.Urls.Single());

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.Map("/v1/findings", () => new { items = OddFindings() });
        _server.Map("/v1/{**path}", (HttpRequest request) =>
        {
            _credentials.Enqueue(request.Headers.Authorization.ToString());
            return JsonNode.Parse("""{"items":[],"fencingToken":1,"leaseId":"a","rows":[{}]}""");
        });
        await _server.StartAsync(TestContext.Current.CancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        _script.Dispose();
        return _server.DisposeAsync();
    }

    [Fact]
    public async Task A_token_can_have_a_byte_order_mark_and_white_space()
    {
        await _script.RunAsync(Url, @"ACTORS_TOKEN=$'\xef\xbb\xbfact_1 \r\n' actors lock list");
        Assert.Equal(["Bearer act_1"], _credentials);
    }

    [Fact]
    public async Task A_long_command_reads_its_token_file_again()
    {
        await _script.RunAsync(Url, "echo old > token; ACTORS_TOKEN_FILE=token actors lock run a -- sh -c 'echo new > token'");
        Assert.Equal(["Bearer old", "Bearer new"], _credentials.Distinct());
    }

    [Fact]
    public async Task A_long_command_keeps_its_token_while_the_file_is_missing()
    {
        var output = await _script.RunAsync(
            Url, "echo old > token; ACTORS_TOKEN_FILE=token actors lock run a -- rm token; echo \"exit $?\"");
        Assert.Equal(["Bearer old"], _credentials.Distinct());
        Assert.EndsWith("Using the previous token.\nexit 0\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_password_of_an_address_is_sent_and_never_printed()
    {
        var output = await _script.RunAsync(Url, $"""
            export ACTORS_URL=http://ada:s3cret%21@{Url.Authority}
            actors lock list; actors lock list --curl; actors event list; actors doctor
            actors server add a $ACTORS_URL; actors server list; actors lock list $ACTORS_URL
            actors lock list --server 'http://ada:s3cret/ #@{Url.Authority}'
            """);
        Assert.Equal([$"Basic {Convert.ToBase64String("ada:s3cret!"u8)}"], _credentials.Distinct());
        Assert.DoesNotContain("s3cret", output, StringComparison.Ordinal);
        Assert.Contains($"The server at http://***@{Url.Authority}/ answers", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_advice_of_the_doctor_can_be_pasted()
    {
        var output = await _script.RunAsync(Url, """
            actors doctor | grep -ao 'actors s.*' > advice
            actors() { printf '%s|' "$@"; }
            source advice
            """);
        Assert.Equal($"saga|retry|--|trip|{OddId}|subscription|seek|--to||a;b|", output);
    }

    [Fact]
    public async Task A_list_of_empty_objects_is_shown()
        => Assert.Matches(@"rows +\{\}\n", await _script.RunAsync(Url, "actors lock get a"));

    private static IEnumerable<object> OddFindings()
    {
        var saga = Overview.Judged.Sagas(SagaStatus.Stuck) with { Definition = "trip", Id = OddId };
        var subscription = new SubscriptionProblem { Name = "a;b", Status = SubscriptionStatus.Stopped, DeadLetters = 0 };
        Finding[] findings = [SagaFindings.Of(saga, saga.Since), SubscriptionFindings.Of(subscription)!];
        return findings.Select(finding => new { severity = "problem", finding.Cause, finding.Advice, finding.Count });
    }
}
