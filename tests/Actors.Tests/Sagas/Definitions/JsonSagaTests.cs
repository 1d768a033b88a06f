using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Outbound;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Sagas;

/// <summary>Sagas that are defined over HTTP, with a real service. The JSON of these tests has ' for ", and SERVICE for its address.</summary>
[Collection(LongestFirst.Mark + nameof(JsonSagaTests))]
public sealed class JsonSagaTests(JsonSagaTests.Node node) : IClassFixture<JsonSagaTests.Node>, IAsyncLifetime
{
    private const string Quick = "'retry':{'attempts':3,'delaySeconds':0.01}";
    private const string Hold = "{'name':'hold','do':{'url':'SERVICE/hold'},'undo':{'url':'SERVICE/release'},'timeoutSeconds':60," + Quick + "}";
    private const string Wait = "{'name':'go','signal':{},'timeoutSeconds':3600}";

    private readonly ActorsTestHost _host = node.Host;
    private readonly string _name = $"test-{Guid.NewGuid():N}";
    private Receiver _service = null!;

    private IEnumerable<string> Paths => _service.Requests.Select(request => request.Path);

    public async ValueTask InitializeAsync() => _service = await Receiver.StartAsync();

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact]
    [SecondTier]
    [SagaScenario(64)]
    public async Task A_saga_keeps_its_version_over_a_crash_and_new_ones_get_the_highest()
    {
        const string First = Wait + ",{'name':'a','class':'pivot','do':{'url':'SERVICE/old'},'timeoutSeconds':60}";
        Assert.Equal(201, (await DefineAsync(First, version: 9)).Status);
        var old = await StartAsync();
        Assert.Equal(200, (await DefineAsync($" {First} ", version: 9)).Status);
        Assert.Equal(409, (await DefineAsync(Hold, version: 9)).Status);
        Assert.Equal(201, (await DefineAsync(Hold, version: 10)).Status);
        Assert.Equal(10, (await EndAsync(await StartAsync("2"))).DefinitionVersion);
        await _host.RestartAsync(crash: true);
        await old.SignalAsync("go", new { }, Cancel);
        Assert.Equal(SagaStatus.Completed, (await EndAsync(old)).Status);
        Assert.Equal(["/hold", "/old"], Paths);
        Assert.Equal("go", (string?)(await SendAsync(HttpMethod.Get, $"saga-definitions/{_name}/versions/9")).Body!["steps"]![0]!["name"]);
        Assert.Equal(404, (await SendAsync(HttpMethod.Get, $"saga-definitions/{_name}/versions/8")).Status);
        var definitions = (await SendAsync(HttpMethod.Get, "saga-definitions")).Body!["items"]!.AsArray();
        Assert.Equal(10, (int?)definitions.Last(definition => (string?)definition!["definition"] == _name)!["version"]);
    }

    [Fact]
    [SagaScenario(66)]
    public async Task Of_different_documents_for_one_version_exactly_one_is_accepted()
    {
        var replies = await Task.WhenAll(Enumerable.Range(1, 16).Select(i => DefineAsync($"{{'name':'a','delaySeconds':{i}}}")));
        Assert.Equal(15, replies.Count(reply => reply.Status == 409));
        Assert.Equal((string?)replies.Single(reply => reply.Status == 201).Body!["hash"], (await (await StartAsync()).PlanAsync(Cancel)).Hash);
    }

    [Fact]
    [SagaScenario(81)]
    public async Task What_the_silo_must_not_or_cannot_send_is_refused_and_nothing_is_defined()
    {
        var calls = new Dictionary<string, string>
        {
            ["'url':'https://169.254.169.254/'"] = "no public address",
            ["'url':'http://example.com/'"] = "not encrypted",
            ["'url':'SERVICE','headers':{'X':'{{secrets.none}}'}"] = "Actors__Sagas__Secrets__none",
            ["'entity':'access-token','id':'a','command':'create'"] = "Unknown entity type",
            ["'entity':'counter','id':'a','command':'double'"] = "'double'",
            ["'entity':'counter','id':'a','command':'add','body':{'count':1}"] = "'count' is unknown",
        };
        foreach (var (call, detail) in calls)
        {
            var (status, problem) = await DefineAsync($"{{'name':'a','class':'pivot','do':{{{call}}}}}");
            Assert.Equal((400, "invalid-saga-definition"), (status, (string?)problem!["code"]));
            Assert.StartsWith("/steps/0/do", (string?)problem["pointer"], StringComparison.Ordinal);
            Assert.Contains(detail, (string?)problem["detail"], StringComparison.Ordinal);
        }

        Assert.Equal(400, (await DefineAsync(Hold, version: 0)).Status);
        Assert.Equal(400, (await SendAsync(HttpMethod.Put, $"saga-definitions/{_name}/versions/new", "{}")).Status);
        Assert.Equal(409, (await SendAsync(HttpMethod.Put, "saga-definitions/place-order/versions/2", "{}")).Status);
        Assert.Equal(ActorsErrorCode.UnknownSagaDefinition, (await Assert.ThrowsAsync<ActorsException>(() => StartAsync())).Code);
    }

    [Fact]
    public async Task The_steps_of_a_group_are_in_progress_together_and_only_their_targets_get_secrets()
    {
        var both = new TaskCompletionSource();
        _service.Answer = (_, http) =>
        {
            if (Paths.Distinct().Count() == 2) both.TrySetResult();
            return both.Task.WaitAsync(http.RequestAborted);
        };
        await DefineAsync("{'name':'g','parallel':[" + Hold + """
            ,{'name':'check','class':'query','do':{'url':'SERVICE/check','headers':{'Key':'{{secrets.key}}'},'body':'{{input}}'},'timeoutSeconds':60}]},
            {'name':'charge','class':'pivot','do':{'entity':'payment','id':'group-{{id}}','command':'charge','body':{'amount':5,'card':'{{input.card}}'}}}
            """);
        Assert.Equal(SagaStatus.Completed, (await EndAsync(await StartAsync())).Status);
        var check = _service.Requests.Single(request => request.Path == "/check");
        Assert.Equal(("key-4711", """{"card":"4242424242424242"}"""), (check.Headers["Key"], check.Body));
        Assert.Equal("***", (string?)(await SendAsync(HttpMethod.Get, $"sagas/{_name}/1")).Body!["input"]!["card"]);
    }

    [Fact]
    public async Task Secrets_that_a_service_quotes_in_its_refusal_are_hidden()
    {
        _service.Answer = (request, http) => Results.Problem($"No: {request.Headers["Key"]} {request.Body}", statusCode: 422).ExecuteAsync(http);
        await DefineAsync("{'name':'a','class':'pivot','do':{'url':'SERVICE','headers':{'Key':'Bearer {{secrets.key}}'},'body':'{{input}}'}}");
        Assert.Equal("""The service returned 422. No: Bearer *** {"card":"***"}""", (await EndAsync(await StartAsync())).Error?.Detail);
    }

    [Fact]
    public async Task A_service_that_still_works_says_when_to_ask_again()
    {
        _service.Answer = (_, http) =>
        {
            http.Response.Headers.RetryAfter = "1800";
            return Receiver.StatusAsync(http, 202);
        };
        await DefineAsync(Hold);
        var saga = await StartAsync();
        await Eventually.HoldsAsync(
            async () => await saga.DescribeAsync(Cancel) is var found && found.NextAttemptAt - found.StartedAt >= TimeSpan.FromMinutes(29));
        Assert.Single(Paths);
    }

    [Fact]
    public async Task A_command_that_its_entity_cannot_read_fails_and_does_not_wait_for_another_build()
    {
        await DefineAsync(Hold + ",{'name':'a','class':'pivot','do':{'entity':'counter','id':'a','command':'add','body':{'amount':'{{id}}'}}}");
        var saga = await ServiceSaga.RestAsync(await StartAsync());
        Assert.Equal((SagaStatus.Stuck, "invalid-command"), (saga.Status, saga.Error?.Code));
    }

    [Fact]
    [SecondTier]
    public async Task A_saga_waits_for_an_event_and_later_events_are_no_failures()
    {
        await DefineAsync("{'name':'confirmed','signal':{'sku':'string','quantity':'integer'},'timeoutSeconds':3600}");
        var (saga, cancelled) = (await StartAsync(), await StartAsync("2"));
        await cancelled.CancelAsync(cancellationToken: Cancel);
        var subscription = "{'events':{'kind':'entity/order','types':['order-confirmed']},'attempts':1,'to':{'saga':{'definition':'" + _name + "','signal':";
        Assert.Equal(400, (await SendAsync(HttpMethod.Put, "subscriptions/s", subscription + "'other'}}}")).Status);
        Assert.Equal(201, (await SendAsync(HttpMethod.Put, "subscriptions/s", subscription + "'confirmed'}}}")).Status);
        await SendAsync(HttpMethod.Post, "entities/stock/fig/commands/restock", "{'quantity':9}");
        foreach (var id in new[] { "2", "1" })
        {
            await EndAsync(await _host.Client.Sagas.StartAsync<global::Shop.PlaceOrder>(id, new global::Shop.PlaceOrderInput(id, "fig", 2, 1, "4242424242424242"), null, Cancel));
        }

        Assert.Equal("""{"confirmed":{"sku":"fig","quantity":2}}""", (await EndAsync(saga)).Result);
        await Eventually.HoldsAsync(async () => (int?)(await SendAsync(HttpMethod.Get, "subscriptions/s")).Body!["lag"]!["events"] == 0);
        Assert.Empty((await SendAsync(HttpMethod.Get, "subscriptions/s")).Body!["failed"]!.AsArray());
    }

    [Fact]
    [SagaScenario(44)]
    public async Task The_deadline_ends_a_wait_also_after_a_crash()
    {
        await DefineAsync($"{Hold},{Wait}", more: "'deadlineSeconds':600,");
        var saga = await StartAsync();
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Step == "go");
        await _host.RestartAsync(crash: true);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(610));
        Assert.Equal(SagaErrorCodes.Deadline, (await EndAsync(saga)).Error?.Code);
        Assert.Equal(["/hold", "/release"], Paths);
    }

    [Fact]
    [SecondTier]
    [SagaScenario(70)]
    public async Task The_deadline_undoes_a_step_that_a_service_never_finishes()
    {
        _service.Answer = (request, http) => Receiver.StatusAsync(http, request.Path == "/hold" ? 202 : 200);
        await DefineAsync(Hold.Replace(Quick, "'retry':{'delayMaxSeconds':1}", StringComparison.Ordinal), more: "'deadlineSeconds':2,");
        var saga = await EndAsync(await StartAsync());
        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.Deadline), (saga.Status, saga.Error?.Code));
        Assert.Equal("true", _service.Requests.Last().Headers["Actors-In-Doubt"]);
    }

    [Theory]
    [InlineData(422, SagaStatus.Compensated)]
    [InlineData(401, SagaStatus.Stuck)]
    [SagaScenario(51)]
    public async Task Only_a_refusal_by_the_service_itself_resolves_a_pivot_in_doubt(int status, SagaStatus expected)
    {
        _service.Answer = (request, http) => Receiver.StatusAsync(http, request.Path != "/pay" ? 200 : Paths.Count() == 2 ? 500 : status);
        await DefineAsync(Hold + ",{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay','refusedStatuses':[422]},'timeoutSeconds':60}");
        var saga = await StartAsync();
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == expected);
        Assert.Equal(expected == SagaStatus.Stuck ? 202 : 409, (await SendAsync(HttpMethod.Post, $"sagas/{_name}/1/actions/compensate")).Status);
        await EndAsync(saga);
        Assert.Equal(["/hold", "/pay", "/pay", "/release"], Paths);
        Assert.All(_service.Requests, request => Assert.Equal(request.Path == "/pay", request.Headers.ContainsKey("Actors-Pivot")));
    }

    [Theory]
    [InlineData("silent", SagaStatus.Compensated, "timeout")]
    [InlineData("slow-body", SagaStatus.Compensated, "timeout")]
    [InlineData("dies", SagaStatus.Compensated, "call-failed")]
    [InlineData("no-tls", SagaStatus.Compensated, "unavailable")]
    [InlineData("huge-body", SagaStatus.Stuck, "too-large")]
    [SagaScenario(69)]
    public async Task A_service_that_misbehaves_leaves_no_saga_half_done_in_silence(string how, SagaStatus status, string code)
    {
        _service.Answer = async (request, http) =>
        {
            if (request.Path != "/hold") return;
            if (how is "slow-body" or "huge-body") await http.Response.WriteAsync(new string('x', how == "slow-body" ? 1 : 10_000_000), http.RequestAborted);
            if (how == "dies") http.Abort();
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        };
        var url = how == "no-tls" ? $"https://{_service.Address.Authority}" : "SERVICE";
        await DefineAsync($"{{'name':'hold','do':{{'url':'{url}/hold'}},'undo':{{'url':'SERVICE/release'}},'timeoutSeconds':{(code == "timeout" ? 1 : 60)},{Quick}}}");
        var saga = await StartAsync();
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == status);
        Assert.Equal(code, (await saga.DescribeAsync(Cancel)).Error?.Code);
        if (status == SagaStatus.Stuck) await saga.CancelAsync(cancellationToken: Cancel);
        await EndAsync(saga);
        Assert.Equal(how != "no-tls", Paths.Contains("/release"));
    }

    [Fact]
    [SagaScenario(21)]
    public async Task A_thousand_starts_at_once_are_one_saga()
    {
        await DefineAsync(Wait);
        var starts = await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => SendStartAsync(triesLeft: 5)));

        Assert.Single(starts, start => start.Created);
        Assert.Single(starts.Select(start => (start.Saga.StartedAt, start.Saga.Version)).Distinct());

        async Task<(bool Created, SagaDescription Saga)> SendStartAsync(int triesLeft)
        {
            try
            {
                var start = await _host.Client.Sagas.StartAsync(_name, "1", """{"card":"1"}""", null, Cancel);
                return (start.Created, start.Saga);
            }
            catch (ActorsException unsent) when (unsent.Code == ActorsErrorCode.Overloaded && triesLeft > 0)
            {
                // On a busy machine, the client turns away the calls that have waited too long for their turn.
                return await SendStartAsync(triesLeft - 1);
            }
        }
    }

    private static Task<SagaDescription> EndAsync(SagaHandle saga) => saga.WaitAsync(TimeSpan.FromMinutes(1), Cancel);

    private async Task<SagaHandle> StartAsync(string id = "1") => (await _host.Client.Sagas.StartAsync(_name, id, """{"card":"4242424242424242"}""", null, Cancel)).Handle;

    private Task<(int Status, JsonNode? Body)> DefineAsync(string steps, int version = 1, string more = "")
        => SendAsync(HttpMethod.Put, $"saga-definitions/{_name}/versions/{version}", $"{{{more}'input':{{'card':'secret'}},'steps':[{steps}]}}");

    private Task<(int Status, JsonNode? Body)> SendAsync(HttpMethod method, string path, string? body = null)
        => HttpNode.SendAsync(_host, method, $"/v1/{path}", body?.Replace('\'', '"').Replace("SERVICE", $"http://{_service.Address.Authority}", StringComparison.Ordinal));

    public sealed class Node : SharedHost
    {
        protected override async Task<ActorsTestHost> StartAsync() => SchemaHandler.Watch(await ActorsTestHost.StartAsync(SagaHost.Configure, silo =>
        {
            silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
            silo.Configuration["Actors:Sagas:Secrets:key"] = "key-4711";
        }));
    }
}
