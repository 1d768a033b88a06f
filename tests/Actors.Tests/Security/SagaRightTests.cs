using Actors.Feed;
using Actors.Security;
using Actors.Tests.Outbound;
using Actors.Tests.Sagas;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Security;

public sealed class SagaRightTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    private const string Approval = "{'name':'approval','signal':{'pin':'secret?'},'timeoutSeconds':3600}";
    private const string Review = "{'name':'review','signal':{},'timeoutSeconds':3600}";
    private const string Hold = "{'name':'hold','do':{'url':'SERVICE/hold'},'undo':{'url':'SERVICE/release','body':'{{input}}'}}";
    private const string Pay = "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay','body':'{{input}}'},'timeoutSeconds':60}";
    private const string Payload = "{'payload':{}}";

    [Fact]
    public async Task One_caller_starts_and_another_sends_one_signal_without_reading()
    {
        var buyer = await node.TokenAsync("buyer", "sagas:start:buy/*");
        var boss = await node.TokenAsync("boss", "signals:write:buy/approval/*");
        await node.StartAsync("buy", $"{Approval},{Review}", buyer);
        Assert.Equal(403, (await node.SendAsync("POST sagas/buy/1/signals/approval", Payload, buyer)).Status);
        Assert.Equal(403, (await node.SendAsync("POST sagas/buy/1/signals/review", Payload, boss)).Status);
        Assert.Equal(403, (await node.SendAsync("PUT sagas/buy/2", "{'input':{'to':'me'}}", boss)).Status);
        Assert.Null((await node.OkAsync("POST sagas/buy/1/signals/approval", Payload, boss))["input"]);
    }

    [Theory]
    [InlineData("sagas:write:buy/*", "sagas:start:buy/*", true)]
    [InlineData("sagas:start:buy/*", "sagas:read:buy/1", false)]
    [InlineData("sagas:write:buy/*", "signals:write:buy/*", true)]
    [InlineData("sagas:write:buy/eu-*", "signals:write:buy/approval/eu-1", true)]
    [InlineData("sagas:write:buy/eu-*", "signals:write:buy/approval/*", false)]
    [InlineData("*:write:buy/eu-*", "signals:write:buy/eu-approval/us-1", false)]
    [InlineData("*:write:buy/eu-*", "signals:write:buy/eu-*", false)]
    [InlineData("sagas:operate:*", "signals:write:buy/approval/1", false)]
    [InlineData("signals:write:*", "sagas:see:buy/1", false)]
    public void The_right_to_write_a_saga_includes_its_start_and_its_signals(string right, string other, bool covers)
        => Assert.Equal(covers, Right.Parse(right).Covers(Right.Parse(other)));

    [Theory]
    [InlineData("locks:start:*", "only for the area 'sagas'")]
    [InlineData("signals:read:*", "only the verb 'write'")]
    [InlineData("signals:write:buy/approval", "'purchase/approval/*'")]
    public void A_right_that_would_allow_nothing_is_refused(string right, string hint)
        => Assert.Contains(hint, Assert.Throws<FormatException>(() => Right.Parse(right)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_history_and_one_audit_event_name_who_sent_a_signal()
    {
        var ada = await node.TokenAsync("ada", "sagas:write:who/1");
        await node.StartAsync("who", $"{Approval},{Review}");
        await node.OkAsync("POST sagas/who/1/signals/review", Payload, ada);
        await node.OkAsync("POST sagas/who/1/signals/review", Payload);
        await node.OkAsync("POST sagas/who/1/signals/approval", Payload);
        var history = (await node.OkAsync("GET sagas/who/1/history"))["items"]!.AsArray();
        Assert.Equal(["start owner", "signal ada", "signal owner", "do ", "do "], history.Select(entry => $"{entry!["op"]} {entry["by"]}"));

        var request = new ReadFeed { After = "", Kind = "saga/who", Types = [AuditEvents.All], Limit = 1000 };
        var audit = await node.Host.Client.Events.ReadAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(["saga-signalled ada", "saga-signalled owner"], audit.Events.Select(one => $"{one.Type} {one.By}"));
        Assert.Contains("\"signal\":\"review\"", audit.Events[0].Data, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("one", "POST sagas/one/1/actions/mark-done")]
    [InlineData("many", "POST sagas/actions/mark-done?definition=many&status=paused")]
    public async Task Skipping_a_step_needs_the_right_to_write(string definition, string request)
    {
        var olga = await node.TokenAsync("olga", "sagas:operate:*");
        await node.StartAsync(definition, Approval);
        await node.OkAsync($"POST sagas/{definition}/1/actions/pause", token: olga);
        Assert.Equal(403, (await node.SendAsync(request, token: olga)).Status);
        await node.OkAsync(request, token: await node.TokenAsync("olga", "sagas:operate:*", $"sagas:write:{definition}/1"));
        await node.ReachesAsync(definition, "completed");
    }

    [Fact]
    public async Task An_operator_skips_an_undo_and_gets_the_codes_of_errors_without_their_texts()
    {
        node.Service.Answer = (request, http) => request.Path == "/hold"
            ? Receiver.StatusAsync(http, 200)
            : Results.Problem(request.Body, statusCode: 422).ExecuteAsync(http);
        var olga = await node.TokenAsync("olga", "sagas:operate:*");
        await node.StartAsync("quote", $"{Hold},{Pay}");
        await node.ReachesAsync("quote", "stuck", "hold");
        Assert.Contains("Elm Street", $"{(await node.OkAsync("GET sagas/quote/1"))["error"]}", StringComparison.Ordinal);
        foreach (var request in new[] { "GET sagas/quote/1", "GET sagas", "POST sagas/quote/1/actions/mark-done" })
        {
            var shown = $"{await node.OkAsync(request, token: olga)}";
            Assert.Contains("http-422", shown, StringComparison.Ordinal);
            Assert.DoesNotContain("Elm Street", shown, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_secret_of_a_signal_that_an_operator_gives_is_hidden()
    {
        await node.StartAsync("given", Approval);
        await node.OkAsync("POST sagas/given/1/actions/pause");
        var saga = await node.OkAsync("POST sagas/given/1/actions/mark-done", "{'result':{'pin':'4711'}}");
        Assert.Equal("***", (string?)saga["result"]!["approval"]!["pin"]);
    }

    [Fact]
    public async Task The_secret_of_an_entitys_reply_that_an_operator_gives_is_hidden()
    {
        await node.StartAsync("reply", """
            {'name':'count','class':'pivot','do':{'entity':'counter','id':'a','command':'add','body':{'amount':1}}},
            {'name':'fill','class':'retriable','do':{'entity':'vault','id':'a','command':'put','body':'{{input}}'}}
            """);
        await node.ReachesAsync("reply", "stuck", "fill");
        var saga = await node.OkAsync("POST sagas/reply/1/actions/mark-done", "{'result':{'code':'4711'}}");
        Assert.Equal("***", (string?)saga["result"]!["fill"]!["code"]);
    }
}
