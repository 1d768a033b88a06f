using Actors.Sagas;
using Actors.Tests.Support;
using Actors.Tests.Telemetry;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>A repeat is the same request, a key belongs to one request, and what was never sent is never in doubt.</summary>
public sealed class SameRequestTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    private const string Refund = "'undo':{'url':'SERVICE/refund','doneStatuses':[404]}";
    private const string OneAtATime = "'do':{'url':'SERVICE/pay/{{id}}','concurrencyMax':1},'timeoutSeconds':60";

    [Theory]
    [InlineData("address", false)]
    [InlineData("key", false)]
    [InlineData("body", false)]
    [InlineData("key", true)]
    public async Task A_request_in_doubt_is_repeated_only_as_it_was(string part, bool isCancelled)
    {
        await using var till = await OpenAsync(host);
        till.Answer((504, ""));
        var saga = await till.StartAsync<MoneyHost.Purchase>();
        await AsleepAsync(saga);

        MoneyHost.Settings[saga.Id] = part;
        await ActAsync(saga, isCancelled ? SagaVerb.Cancel : SagaVerb.Retry);
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.RequestChanged), await EndAsync(saga));
        Assert.Equal(["/charge"], till.Paths);

        MoneyHost.Settings[saga.Id] = "token";
        await ActAsync(saga, SagaVerb.Retry);
        await EndAsync(saga);
        Assert.Equal(["/charge", "/charge", isCancelled ? "/refund/c1" : "/ship"], till.Paths);
    }

    [Fact]
    public async Task A_first_attempt_that_a_crash_has_ended_is_repeated_only_as_it_was()
    {
        await using var till = await OpenAsync(host);
        var gate = till.Hold();
        var saga = await till.StartAsync<MoneyHost.Purchase>();
        await Eventually.HoldsAsync(() => till.Paths.Length == 1);

        MoneyHost.Settings[saga.Id] = "body";
        await host.Node.RestartAsync(crash: true);
        gate.SetResult();
        await host.Node.AdvanceAsync(TimeSpan.FromSeconds(10));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.RequestChanged), await EndAsync(saga));
    }

    [Fact]
    public async Task New_input_does_not_change_a_request_in_doubt_unless_the_operator_ends_the_doubt()
    {
        await using var till = await OpenAsync(
            host, $"{Ship},{{'name':'mail','class':'retriable','do':{{'url':'SERVICE/mail','body':'{{{{input.note}}}}'}},{Once}}}");
        till.Answer((200, "{}"), (500, ""));
        var saga = await till.StartAsync(input: "{'note':'a'}");
        await EndAsync(saga);

        await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "1", Input = """{"note":"b"}""" }, Cancel);
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.RequestChanged), await EndAsync(saga));

        await ActAsync(saga, SagaVerb.Retry, notExecuted: "mail");
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
        Assert.Equal(["", "\"a\"", "\"b\""], till.Service.Requests.Select(request => request.Body));
    }

    [Fact]
    public async Task A_body_that_is_new_each_time_is_sent_once()
    {
        await using var till = await OpenAsync(host);

        Assert.Equal((SagaStatus.Completed, null), await EndAsync(await till.StartAsync<MoneyHost.Tally>()));
        Assert.Equal(["/report"], till.Paths);
    }

    [Fact]
    public async Task A_loop_whose_items_share_a_key_sends_nothing()
    {
        await using var till = await OpenAsync(host);

        var saga = await till.StartAsync<MoneyHost.Payout>([.. Enumerable.Range(0, 12).Select(item => $"{item % 11}")]);

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.InvalidKey), await EndAsync(saga));
        Assert.Empty(till.Paths);
    }

    [Fact]
    public async Task A_start_that_gives_two_steps_one_key_is_refused()
    {
        await using var till = await OpenAsync(host, $"{Keyed("a", "{{id}}")},{Keyed("b", "{{input.note}}")}");

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => till.StartAsync("7", "{'note':'7'}"));

        Assert.Contains("'a' and 'b'", refusal.Message);
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(await till.StartAsync("7", "{'note':'8'}")));
    }

    [Fact]
    public async Task A_start_that_gives_a_step_a_key_which_no_header_can_carry_is_refused()
    {
        var input = new MoneyHost.Sale("http://127.0.0.1", []);

        var refusal = await Assert.ThrowsAsync<ActorsException>(
            () => host.Node.Client.Sagas.StartAsync<MoneyHost.Purchase>("Müller-1", input, cancellationToken: Cancel));

        Assert.Contains("cannot carry", refusal.Message);
    }

    [Fact]
    public async Task A_key_from_a_result_that_an_earlier_step_has_used_is_not_sent()
    {
        await using var till = await OpenAsync(host, $"{Keyed("a", "{{id}}")},{Keyed("b", "{{results.a.id}}")}");
        till.Answer();

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.InvalidKey), await EndAsync(await till.StartAsync("c1")));
        Assert.Equal(["/a"], till.Paths);
    }

    [Fact]
    public async Task Two_undos_do_not_name_one_key_to_one_host()
    {
        await using var other = await OpenAsync(host);
        var elsewhere = Keyed("b", "{{id}}").Replace("SERVICE/b", $"{other.Service.Address}b", StringComparison.Ordinal);
        await using var till = await OpenAsync(host, $"{Keyed("a", "{{id}}")},{elsewhere},{Ship}");
        till.Answer((200, "{}"), (409, ""));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.InvalidKey), await EndAsync(await till.StartAsync()));
        Assert.Equal(["/a", "/ship"], till.Paths);
    }

    [Theory]
    [InlineData("signal", SagaStatus.Completed)]
    [InlineData("cancel", SagaStatus.Compensated)]
    [InlineData("pause", SagaStatus.Compensated)]
    public async Task A_call_that_waits_for_its_turn_is_never_sent(string action, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay',{OneAtATime},{Refund},'until':{{'name':'paid','signal':{{}}}}}}");
        var gate = till.Hold();
        var first = await till.StartAsync("1");
        await Eventually.HoldsAsync(() => till.Paths.Length == 1);
        var second = await till.StartAsync("2");

        if (action == "signal") await second.SignalAsync("paid", new { }, Cancel);
        if (action == "pause") await ActAsync(second, SagaVerb.Pause);
        if (action == "pause") await ServiceSaga.UntilAsync(second, found => !found.IsInDoubt);
        if (action != "signal") await ActAsync(second, SagaVerb.Cancel);

        Assert.Equal(expected, (await EndAsync(second)).Status);
        gate.SetResult();
        await EndAsync(first);
        Assert.Equal(["/pay/1"], till.Paths);
    }

    [Theory]
    [InlineData("", "/pay/1 /refund")]
    [InlineData("pause", "/pay/1 /refund")]
    [InlineData("pause and reply", "/pay/1 /pay/1 /refund")]
    [InlineData("pause after", "/pay/1 /refund")]
    [InlineData("restart after", "/pay/1 /pay/1 /refund")]
    [InlineData("restart", "/pay/1 /pay/1 /refund")]
    public async Task A_cancelled_loop_undoes_only_the_items_that_it_has_sent(string also, string expected)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','forEach':'{{{{input.list}}}}',{OneAtATime},{Refund}}}");
        var gate = till.Hold();
        using var traces = new TraceLog();
        SagaHandle saga = null!;
        await traces.RunAsync(async () => saga = await till.StartAsync(input: "{'list':[1,2,3]}"));
        await Eventually.HoldsAsync(() => till.Paths.Length == 1);

        if (also is "pause" or "pause and reply")
        {
            await ActAsync(saga, SagaVerb.Pause);
            Assert.Single((await saga.DescribeAsync(Cancel)).Calls, call => call.IsInDoubt);
        }

        if (also == "pause and reply")
        {
            // A paused saga stores no result, so only the end of an attempt's span shows that the reply has arrived.
            gate.SetResult();
            await Eventually.HoldsAsync(() => traces.Spans.Any(span => span.GetTagItem("actors.saga.item") is 0));
        }

        if (also == "restart")
        {
            // A sweep can continue the saga before the cancellation. Its first item then waits at the gate again.
            await host.Node.RestartAsync();
            Assert.Single((await saga.DescribeAsync(Cancel)).Calls, call => call.IsInDoubt);
        }

        await ActAsync(saga, SagaVerb.Cancel);
        if (also == "pause after") await ActAsync(saga, SagaVerb.Pause);
        if (also == "restart after") await host.Node.RestartAsync();
        gate.TrySetResult();
        if (also == "pause after")
        {
            await ServiceSaga.UntilAsync(saga, found => found.Items?.Done == 1);
            Assert.Equal(["/pay/1"], till.Paths);
            await ActAsync(saga, SagaVerb.Resume);
        }

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(expected.Split(' '), till.Paths);
    }

    [Theory]
    [InlineData(Daily)]
    [InlineData("'retry':{'delaySeconds':4.9,'retriedCodes':['declined']}")]
    public async Task A_cancellation_between_two_refusals_sends_nothing(string retry)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},{Refund},{retry}}}");
        till.Service.Answer = (_, http) => ServiceSaga.ReplyAsync(http, 409, Declined);
        var saga = await till.StartAsync();
        await ServiceSaga.UntilAsync(saga, found => found.Error is not null);

        await ActAsync(saga, SagaVerb.Cancel);

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.DoesNotContain("/refund", till.Paths);
    }

    [Fact]
    public async Task A_refused_member_of_a_group_does_not_share_the_doubt_of_another()
    {
        var members = "ab".Select(name => $"{{'name':'{name}','class':'retriable','do':{{'url':'SERVICE/{name}'}},{Once}}}");
        await using var till = await OpenAsync(host, $"{Ship},{{'name':'both','parallel':[{string.Join(',', members)}]}}");
        till.Service.Answer = (request, http) => ServiceSaga.ReplyAsync(http, request.Path switch { "/a" => 409, "/b" => 504, _ => 200 });

        var saga = await ServiceSaga.RestAsync(await till.StartAsync());

        Assert.Equal([("a", false), ("b", true)], saga.Calls.Select(call => (call.Step, call.IsInDoubt)));
    }

    private static string Keyed(string name, string key)
        => $"{{'name':'{name}','do':{{'url':'SERVICE/{name}','headers':{{'Idempotency-Key':'{key}'}}}},{Refund},{Once}}}";
}
