using Actors.Tests.Outbound;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Cli;

/// <summary>How <c>actors schedule run</c> ends. The server is a mock: a real one waits only briefly for the first attempt.</summary>
[SecondTier]
public sealed class ScheduleRunCommandTests
{
    private const string Earlier = "{'id':'tick-now-1','status':'failed','code':'old'}";

    [Theory]
    [InlineData("{'id':'tick-now-7','status':'done'}", 0, null)]
    [InlineData("{'id':'tick-now-7','status':'pending'}", 0, null)]
    [InlineData("{'id':'tick-now-7','status':'failed','code':'no','detail':'No.'}", 1, "The run 'tick-now-7' has failed with 'no'. No.")]
    [InlineData("{'id':'tick-now-7','status':'pending','code':'no'}", 1, "The run 'tick-now-7' is retried, because an attempt has failed")]
    [InlineData("{'id':'tick-20270101T000000Z','status':'skipped','code':'busy'},{'id':'tick-now-7','status':'done'}", 0, null)]
    public async Task The_exit_code_is_that_of_its_own_run(string runs, int exitCode, string? message)
    {
        await using var server = await Receiver.StartAsync();
        var schedule = $"{{'name':'tick','status':'active','runs':[{runs},{Earlier}]}}".Replace('\'', '"');
        server.Answer = (_, http) => Results.Content(schedule, "application/json").ExecuteAsync(http);
        using var script = new Script();

        var output = await script.RunAsync(server.Address, "actors schedule run tick > printed; echo \"exit $?\"; cat printed");

        var parts = output.Split($"exit {exitCode}\n");
        Assert.True(parts.Length == 2, output);
        Assert.Contains("tick-now-7", parts[1], StringComparison.Ordinal);
        if (message is null) Assert.Empty(parts[0]);
        else Assert.StartsWith($"actors: {message}", parts[0], StringComparison.Ordinal);
    }
}
