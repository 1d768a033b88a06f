using Actors.Tests.Outbound;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Cli;

/// <summary>When <c>actors subscription seek</c> gives up events. The server is a mock that keeps the body of the action.</summary>
[SecondTier]
public sealed class SeekCommandTests
{
    private const string Behind = "'status':'active','lag':{'events':3},'failed':[]";

    [Theory]
    [InlineData(Behind, "", null)]
    [InlineData("'status':'active','lag':{'events':0},'failed':[{'key':'a'}]", "", null)]
    [InlineData("'status':'stopped','failed':[]", "", null)]
    [InlineData("'status':'active','lag':{'events':0},'failed':[]", "", "{}")]
    [InlineData(Behind, "--to next", "{}")]
    [InlineData(Behind, "--to ''", """{"to":""}""")]
    public async Task Waiting_events_are_skipped_only_on_request(string subscription, string option, string? expected)
    {
        await using var server = await Receiver.StartAsync();
        string? sent = null;
        server.Answer = (request, http) =>
        {
            if (HttpMethods.IsPost(http.Request.Method)) sent = request.Body;
            return Results.Content($"{{'name':'mail',{subscription}}}".Replace('\'', '"'), "application/json").ExecuteAsync(http);
        };
        using var script = new Script();

        var output = await script.RunAsync(server.Address, $"actors subscription seek {option} mail");

        Assert.Equal(expected, sent);
        Assert.Equal(expected is null, output.Contains("--to next", StringComparison.Ordinal));
    }
}
