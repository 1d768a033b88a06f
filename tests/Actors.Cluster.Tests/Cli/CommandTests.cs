using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster.Tests.Cli;

/// <summary>What people and scripts do with the <c>actors</c> command, against a real node.</summary>
[SecondTier]
public sealed class CommandTests(CliServer server) : IDisposable, IClassFixture<CliServer>
{
    // A name that means something to shells, to markup and to terminals.
    private const string Odd = "it's $(touch pwned) `id` \"[red]\" ; é😀漢\u202e";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_operator_finds_a_lock_and_takes_it_away()
    {
        await server.AcquireAsync("taken");
        Assert.Matches(@"^NAME +STATE +HOLDER +TOKEN +SINCE +WAITING\ntaken +held +next +\d+ +\d+s ago +0\n$", await OutputAsync("lock", "list", "--prefix", "taken"));
        Assert.Equal("next", JsonNode.Parse(await OutputAsync("lock", "list", "--prefix", "taken", "-o", "json"))!["items"]![0]!["holders"]![0]!["owner"]!.ToString());
        await OutputAsync("lock", "revoke", "taken", "--reason", "maintenance", "--grace", "1m");
        Assert.Equal("maintenance", (await server.GetAsync("/v1/locks/taken"))["holders"]![0]!["revocation"]!["reason"]!.ToString());
        await AssertFailsAsync(4, "precondition-failed", "lock", "break", "taken", "--reason", "stuck", "--token", "7");
        await OutputAsync("lock", "break", "taken", "--reason", "stuck");
        Assert.Matches(@"(?s)state +free\n.*history\n.*next +\d+ .*broken +stuck", await OutputAsync("lock", "get", "taken"));
        await AssertFailsAsync(2, "Nobody holds this lock.", "lock", "break", "taken", "--reason", "stuck");
    }

    [Fact]
    public async Task An_operator_ends_a_term()
    {
        foreach (var candidate in new[] { "anna", "bob" }) await server.PutAsync($"/v1/roles/crew/candidates/{candidate}", """{"ttlSeconds":60}""");
        await OutputAsync("role", "handover", "crew", "--reason", "new version", "--successor", "bob");
        Assert.Equal("new version", (await server.GetAsync("/v1/roles/crew"))["leaders"]![0]!["yieldRequested"]!["detail"]!.ToString());
        await OutputAsync("role", "end", "crew", "--reason", "crashed");
        var term = (long)(await server.GetAsync("/v1/roles/crew"))["term"]!;
        Assert.Matches($"crew +bob +{term} ", await OutputAsync("role", "list", "--prefix", "crew"));
        Assert.Matches($"{term - 1} +anna .*broken +crashed", await OutputAsync("role", "terms", "crew"));
    }

    [Fact]
    public async Task A_failed_handshake_says_how_to_trust_the_server()
    {
        var result = await ActorsProcess.RunAsync(new UriBuilder(server.Url) { Scheme = "https" }.Uri, "lock", "list");
        Assert.Contains("SSL_CERT_FILE", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operator_creates_pauses_and_deletes_a_subscription()
    {
        await OutputAsync("subscription", "create", "printed", """{"events":{"kind":"entity/order"},"to":{"pull":{}}}""");
        await OutputAsync("subscription", "pause", "printed", "--reason", "no paper");
        Assert.Matches("printed +paused .*no paper", await OutputAsync("subscription", "list", "--prefix", "printed"));
        await OutputAsync("subscription", "delete", "printed");
        await AssertFailsAsync(3, "not-found", "subscription", "get", "printed");
    }

    [Fact]
    public async Task Entities_and_sagas()
    {
        Assert.Equal(10, JsonNode.Parse(await OutputAsync("entity", "send", "stock", "pear", "restock", """{"quantity":10}""", "-o", "json"))!["available"]!.GetValue<int>());
        Assert.Matches(@"pear +1 +\{""available"":10", await OutputAsync("entity", "list", "stock", "--prefix", "pear"));
        await OutputAsync("saga", "start", "place-order", "cli-1", """{"orderId":"cli-1","sku":"pear","quantity":2,"total":9.5,"card":"4000000000000002"}""");
        await Eventually.HoldsAsync(
            async () => (await OutputAsync("saga", "list", "--status", "compensated")).Contains("card-declined", StringComparison.Ordinal));
        Assert.Matches(@"charge +do +refused", await OutputAsync("saga", "history", "place-order", "cli-1"));
        await AssertFailsAsync(4, "Only a saga that is stuck", "saga", "retry", "place-order", "cli-1");
        Assert.Matches(@"saga/place-order +cli-1 +saga-compensated ", await OutputAsync("event", "list", "--prefix", "cli-1"));
    }

    [Fact]
    public async Task The_doctor_finds_a_stuck_saga_and_its_advice_mends_it()
    {
        await OutputAsync("entity", "send", "mail-server", "smtp", "set-locked", """{"isLocked":true}""");
        await OutputAsync("saga", "start", "ship-parcel", "p-1", """{"order":"p-1","address":"Main Street 1","carrier":"alpine-post"}""");
        var advice = Match.Empty;
        await Eventually.HoldsAsync(async () =>
        {
            var report = await InProcessCommand.RunAsync(server.Url, "doctor");
            advice = Regex.Match(report.Output, "stuck at notify-customer.*Unlock it.* then: actors (saga retry ship-parcel p-1)\n");
            return report.Code == 1 && advice.Success;
        });
        await OutputAsync("entity", "send", "mail-server", "smtp", "set-locked", """{"isLocked":false}""");
        await OutputAsync(advice.Groups[1].Value.Split(' '));
        await Eventually.HoldsAsync(
            async () => (await OutputAsync("saga", "get", "ship-parcel", "p-1")).Contains("completed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_doctor_finds_dead_letters()
    {
        // The data of a counter's event is no input of this saga.
        const string subscription = """{"events":{"kind":"entity/counter","prefix":"sick"},"to":{"saga":{"definition":"ship-parcel"}},"attempts":1}""";
        await OutputAsync("subscription", "create", "sick", subscription);
        await OutputAsync("entity", "send", "counter", "sick", "add", """{"amount":1}""");

        var report = await Eventually.ReadAsync(
            () => InProcessCommand.RunAsync(server.Url, "doctor"),
            found => found.Output.Contains("sick could not handle events", StringComparison.Ordinal));

        Assert.Equal(1, report.Code);
        Assert.Contains("actors subscription retry sick", report.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lock", "list")]
    [InlineData("role", "watch")]
    [InlineData("doctor")]
    [InlineData("lock", "run", "x", "--", "echo", "never")]
    public async Task Another_service_at_the_address_is_recognized(params string[] command)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        await using var other = builder.Build();
        other.Urls.Add("http://127.0.0.1:0");
        other.Map("/{**path}", () => new { hello = "world" });
        await other.StartAsync(TestContext.Current.CancellationToken);
        var result = await ActorsProcess.RunAsync(new Uri(other.Urls.Single()), command);
        Assert.Contains("did not answer as an Actors server does", $"{result.Output}{result.Errors}", StringComparison.Ordinal);
        Assert.DoesNotContain("Unhandled", result.Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "Unknown command 'lokc'", "lokc")]
    [InlineData(2, "Option '--reason' is required", "lock", "break", "x")]
    [InlineData(2, "The argument JSON is not valid", "saga", "start", "place-order", "x", "{oops")]
    [InlineData(3, "No document '..' was found", "entity", "get", "document", "..")]
    [InlineData(2, "Unknown server 'nowhere'", "lock", "list", "--server", "nowhere")]
    [InlineData(3, "not-found", "saga", "get", "place-order", "never")]
    [InlineData(6, "Start one with 'actors dev'", "lock", "list", "--server", "http://127.0.0.1:9")]
    public Task A_mistake_has_an_exit_code_and_a_message_beside_the_data(int code, string message, params string[] arguments) => AssertFailsAsync(code, message, arguments);

    [Fact]
    public async Task The_printed_request_does_the_same_in_a_shell_whatever_the_name_is()
    {
        Requires.Posix("curl");
        await OutputAsync("entity", "send", "counter", Odd, "add", """{"amount":1}""");

        // As a process, so that the name passes through real arguments and a real pipe.
        string[] print = ["entity", "send", "counter", Odd, "add", """{"amount":2}""", "--curl"];
        var (code, request, errors) = await ActorsProcess.RunAsync(server.Url, print);
        Assert.True(code == 0, errors);
        Assert.StartsWith("curl ", request, StringComparison.Ordinal);
        Assert.Equal("""{"value":3}""", await ShellAsync(request));
        var shown = await OutputAsync("entity", "list", "counter", "--prefix", "it's");
        Assert.Contains("\"[red]\" ; é😀漢\\u202e  2  ", shown, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task A_shell_completes_names_and_never_executes_them()
    {
        // The bash of macOS is too old for the script.
        Requires.Linux();
        await OutputAsync("entity", "send", "counter", "$(touch pwned)", "add", """{"amount":1}""");
        const string Complete = """
            source <(actors completion bash)
            complete() { COMP_LINE=$1 COMP_POINT=${#1}; _actors; printf '%s|' "${COMPREPLY[@]}"; }
            complete 'actors entity get counter $'; complete 'actors saga list --status stu'; complete 'actors lock '
            """;
        Assert.Equal(@"\$\(touch\ pwned\)|stuck|break|get|list|revoke|run|watch|", await ShellAsync(Complete));
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task Watch_shows_each_change_and_ends_with_its_reader()
    {
        Requires.Posix("bash");
        using var locks = ActorsProcess.Start(server.Url, "lock", "watch", "--prefix", "watched");
        using var events = ActorsProcess.Start("bash", ["-c", $"dotnet {ActorsProcess.Program} event watch --prefix watched -o json | head -1"], server.Url);
        await server.AcquireAsync("watched");
        await locks.PrintsAsync("watched");
        await Eventually.HoldsAsync(async () =>
        {
            await OutputAsync("entity", "send", "counter", "watched", "add", """{"amount":1}""");
            return events.Output.Length > 0;
        });
        Assert.Equal(0, await events.EndAsync());
        Assert.Equal("watched", JsonNode.Parse(events.Output)!["key"]!.ToString());
        await OutputAsync("lock", "break", "watched", "--reason", "test");
        await locks.PrintsAsync("free");
        Assert.Equal("", locks.Errors);
    }

    [Fact]
    public async Task Servers_have_names()
    {
        var output = await ShellAsync($"""
            unset ACTORS_URL
            actors server add here {server.Url}
            actors --server here cluster list
            actors server use here
            actors cluster list
            actors doctor || [ $? = 1 ]
            actors server remove here
            actors server list
            """);
        Assert.Equal(2, output.Split("active\n").Length - 1);
        Assert.Contains("answers", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_for_development_keeps_its_data_and_watches_no_folder()
    {
        Requires.Posix();
        var port = LoopbackPorts.Next();
        var url = new Uri($"http://127.0.0.1:{port}");
        for (var run = 1; run <= 2; run++)
        {
            using var node = ActorsProcess.Start(url, "dev", "--port", $"{port}", "--data", _folder.Combine("data"));
            await node.PrintsAsync($"Actors is ready: http://127.0.0.1:{port}");
            var reply = await ActorsProcess.RunAsync(url, "entity", "send", "counter", "runs", "add", """{"amount":1}""");
            Assert.Equal((0, $"value  {run}\n"), (reply.Code, reply.Output));

            // A watcher of appsettings.json would cover every folder below the current one.
            var files = OperatingSystem.IsLinux() ? new DirectoryInfo($"/proc/{node.Id}/fd").GetFileSystemInfos() : [];
            Assert.DoesNotContain("anon_inode:inotify", files.Select(file => file.LinkTarget));
            node.Signal("INT");
            Assert.Equal(0, await node.EndAsync());
        }
    }

    private async Task<string> OutputAsync(params string[] arguments)
    {
        var result = await InProcessCommand.RunAsync(server.Url, arguments);
        Assert.True(result.Code == 0, $"{string.Join(' ', arguments)} ended with {result.Code}: {result.Errors}");
        return result.Output;
    }

    private async Task AssertFailsAsync(int code, string message, params string[] arguments)
    {
        var result = await ActorsProcess.RunAsync(server.Url, arguments);
        Assert.Equal((code, ""), (result.Code, result.Output));
        Assert.Contains(message, result.Errors, StringComparison.Ordinal);
    }

    private async Task<string> ShellAsync(string script)
    {
        Requires.Posix("bash");
        var start = new ProcessStartInfo("bash", ["-euc", $"actors() {{ dotnet '{ActorsProcess.Program}' \"$@\"; }}\n{script}"]) { WorkingDirectory = _folder.Path, RedirectStandardOutput = true };
        start.Environment["ACTORS_URL"] = server.Url.AbsoluteUri;
        start.Environment["XDG_CONFIG_HOME"] = _folder.Combine("settings");
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await shell.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, shell.ExitCode);
        return output;
    }
}
