using System.Text.Json;
using Actors.Tests.Outbound;
using Actors.Tests.Sagas;
using Actors.Tests.Security;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Cli;

/// <summary>How an operator settles doubts with the <c>actors</c> command.</summary>
[SecondTier]
public sealed class SagaDoubtCommandTests
{
    [Fact]
    public async Task It_shows_a_doubt_and_retries_the_sagas_that_match()
    {
        await using var host = new DoubtNode();
        await host.InitializeAsync();
        host.Answer();
        string[] ids = ["a-1", "a-2", "b-1"];
        foreach (var id in ids) await host.BillAsync(id, "/pay");
        foreach (var id in ids) await host.StuckAsync($"bill/{id}");
        host.Answer(("/pay", 200, ""));
        using var script = new Script();

        var output = await script.RunAsync(host.Node.Host.Http.BaseAddress!, $"""
            export ACTORS_TOKEN={GuardedNode.Owner}
            actors doctor
            actors saga get bill a-1
            actors saga mark-done bill a-1 --result '"charge-7"' --curl
            actors saga retry-all; echo "no filter: $?"
            actors saga retry-all --prefix ''; echo "empty: $?"
            actors saga retry-all --definition bill --prefix a- --reason 'It is back.'; echo "retry: $?"
            actors saga list --status stuck
            """);

        var key = host.Node.Service.Requests.First(request => request.Headers["Actors-Saga"] == "bill/a-1").Headers["Idempotency-Key"];
        Assert.Matches("(?s)status +stuck, IN DOUBT.*error +http-303 at pay: .*started by +owner", output);
        Assert.Matches($"POST +{host.Service}/pay +{key}", output);
        Assert.Contains("then: actors saga retry-all --definition bill --step pay --code http-303", output, StringComparison.Ordinal);
        Assert.Contains("\"result\":\"charge-7\"", output, StringComparison.Ordinal);
        Assert.Matches("(?s)no filter: 2.*empty: 2", output);
        Assert.Matches("(?s)bill +a-1 +pay +http-303 +true +retried.*bill +a-2 .*Sagas that match: 2. Retried: 2.\nretry: 0", output);
        Assert.Matches("retry: 0\n.*DOUBT.*\nbill +b-1 +stuck +pay +http-303 +true .*\n$", output);
        await host.UntilAsync("bill/a-2", saga => $"{saga["status"]}" == "completed");
    }

    [Fact]
    public async Task It_follows_empty_pages_repeats_a_lost_request_and_reports_a_refusal()
    {
        await using var server = await Receiver.StartAsync();
        server.Answer = (request, http) => (request.Path, $"{http.Request.Query["cursor"]}") switch
        {
            ("/v1/sagas/count", _) => ServiceSaga.ReplyAsync(http, 200, "{'count':2,'asOf':'17'}"),
            ("/v1/sagas", _) when http.Request.Query["asOf"] != "17" => Receiver.StatusAsync(http, StatusCodes.Status400BadRequest),
            ("/v1/sagas", "") => ServiceSaga.ReplyAsync(http, 200, $"{{'items':[{Saga("lost")}],'nextCursor':'2'}}"),
            ("/v1/sagas", "2") => ServiceSaga.ReplyAsync(http, 200, "{'items':[],'nextCursor':'3'}"),
            ("/v1/sagas", _) => ServiceSaga.ReplyAsync(http, 200, $"{{'items':[{Saga("changed")}]}}"),
            ("/v1/sagas/d/changed/actions/retry", _) => ServiceSaga.ReplyAsync(http, 412, "{'code':'precondition-failed'}"),
            _ => Receiver.StatusAsync(http, Posts().Count == 1 ? StatusCodes.Status504GatewayTimeout : StatusCodes.Status202Accepted),
        };
        using var script = new Script();

        var output = await script.RunAsync(server.Address, """
            actors saga retry-all --dry-run -o json 2>/dev/null
            actors saga retry-all --all -o json 2>/dev/null; echo $?
            """);

        var lines = output.TrimEnd().Split('\n');
        var rows = lines[..^1].Select(line => JsonElement.Parse(line));
        var outcomes = rows.Select(row => $"{row.GetProperty("id")} {row.GetProperty("outcome")}");
        Assert.Equal(["lost matches", "changed matches", "lost retried", "changed refused"], outcomes);
        Assert.Equal("4", lines[^1]);
        Assert.Equal([2, 1], Posts().CountBy(request => request.Headers["Idempotency-Key"]).Select(key => key.Value));
        Assert.All(Posts(), request => Assert.Equal("\"7\"", request.Headers["If-Match"]));

        List<Received> Posts() => [.. server.Requests.Where(request => request.Path is not ("/v1/sagas" or "/v1/sagas/count"))];

        static string Saga(string id) => $"{{'definition':'d','id':'{id}','version':7}}";
    }
}
