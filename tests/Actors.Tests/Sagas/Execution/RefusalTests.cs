using Actors.Sagas;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Sagas.ServiceSaga;

namespace Actors.Tests.Sagas;

/// <summary>Sagas in JSON that go on without a step, with a real service.</summary>
public sealed class RefusalTests(ServiceSagaHost host) : IClassFixture<ServiceSagaHost>
{
    private const string Declined = "{'code':'declined'}";
    private const string Mail = "{'name':'mail','class':'retriable','do':{'url':'SERVICE/mail'}}";
    private const string IfDeclined = "{'name':'unpaid','when':{'value':'{{refused.pay}}','equals':'declined'},'then':[" + Mail + "]}";
    private const string UntilPaid = ",'until':{'name':'paid','signal':{'by':'string'}}";
    private const string Days =
        ",'retry':{'attempts':3,'delaySeconds':86400,'delayFactor':10,'delayMaxSeconds':2592000,'retriedCodes':['declined']}";

    [Fact]
    public async Task Refusals_are_tried_again_after_exact_days_as_new_requests_and_faults_at_once_as_the_same()
    {
        const string Key = ",'refusedStatuses':[402],'headers':{'Idempotency-Key':'bill-{{id}}-{{refusals}}'}";
        await using var saga = await CreateAsync(host, $"{Pay(Days, Key)},{IfDeclined}");
        saga.Service.Answer = (request, http) => ReplyAsync(http, StatusOf(request.Path, saga.Paths.Length), Declined);
        var handle = await saga.StartAsync();

        foreach (var days in new[] { 1, 10 })
        {
            var resting = await UntilAsync(handle, found => found.NextAttemptAt is not null);
            Assert.Equal(TimeSpan.FromDays(days), resting.NextAttemptAt - (await handle.HistoryAsync(Cancel))[^1].At);
            Assert.Equal(days == 1 ? 1 : 2, resting.Attempts);
            Assert.StartsWith("""{"format":3,""", await RowAsync(handle));
            await host.Node.AdvanceAsync(TimeSpan.FromDays(days));
            await UntilAsync(handle, found => found.NextAttemptAt != resting.NextAttemptAt);
        }

        Assert.Equal(SagaStatus.Completed, (await RestAsync(handle)).Status);
        var keys = saga.Service.Requests.Where(request => request.Path == "/pay").Select(request => request.Headers["Idempotency-Key"]);
        Assert.Equal(["bill-1-0", "bill-1-0", "bill-1-1", "bill-1-2"], keys);
        Assert.Equal("/mail", saga.Paths[^1]);
        Assert.Equal(SagaStepStatus.NotDone, (await handle.PlanAsync(Cancel)).Steps[0].Status);
        Assert.DoesNotContain("\"format\"", await RowAsync(handle));

        static int StatusOf(string path, int count) => (path, count) switch { ("/mail", _) => 200, (_, 1) => 500, _ => 402 };
    }

    [Fact]
    public async Task A_response_that_does_not_settle_a_doubt_is_no_refusal_and_no_signal_frees_the_saga()
    {
        await using var saga = await CreateAsync(host, $"{Pay($",{Quick}{UntilPaid}")},{IfDeclined}");
        saga.Service.Answer = (_, http) => ReplyAsync(http, saga.Paths.Length == 1 ? 500 : 402, Declined);
        var handle = await saga.StartAsync();
        await UntilAsync(handle, found => found.Error is not null);
        await host.Node.AdvanceAsync(TimeSpan.FromSeconds(1));
        await RestAsync(handle);

        var stuck = await handle.SignalAsync("paid", new { By = "Ada" }, Cancel);

        Assert.Equal((SagaStatus.Stuck, "declined"), (stuck.Status, stuck.Error?.Code));
        Assert.Contains("does not count as a refusal", stuck.Error?.Detail);
        Assert.Equal(["/pay", "/pay"], saga.Paths);
    }

    [Fact]
    public async Task A_signal_ends_the_delay_and_later_steps_read_it()
    {
        const string Thank = "{'name':'if','when':{'value':'{{results.paid}}','notEquals':null},"
            + "'then':[{'name':'thank','class':'retriable','do':{'url':'SERVICE/thank/{{results.paid.by}}'}}]}";
        await using var saga = await CreateAsync(host, $"{Pay(Days + UntilPaid)},{Thank}");
        saga.Service.Answer = (request, http) => ReplyAsync(http, request.Path == "/pay" ? 402 : 200, Declined);
        var handle = await saga.StartAsync();
        await UntilAsync(handle, found => found.NextAttemptAt is not null);

        await handle.SignalAsync("paid", new { By = "Ada" }, Cancel);

        Assert.Equal(SagaStatus.Completed, (await RestAsync(handle)).Status);
        Assert.Equal(["/pay", "/thank/Ada"], saga.Paths);
    }

    [Fact]
    public async Task One_request_starts_a_saga_with_its_signal_or_changes_nothing()
    {
        await using var saga = await CreateAsync(host, Pay(UntilPaid));
        Task<(int Status, System.Text.Json.Nodes.JsonNode? Body)> SendAsync(string payload, string card = Card) => saga.SendAsync(
            HttpMethod.Post,
            $"sagas/{saga.Name}/1/signals/paid",
            $"{{'payload':{payload},'start':{{'input':{{'card':'{card}'}},'tags':['web']}}}}");

        Assert.Equal(400, (await SendAsync("{'by':1}")).Status);
        Assert.Equal(404, (await saga.SendAsync(HttpMethod.Get, $"sagas/{saga.Name}/1")).Status);
        Assert.All(await Task.WhenAll(SendAsync("{'by':'Ada'}"), SendAsync("{'by':'Ada'}")), reply => Assert.Equal(202, reply.Status));
        Assert.Equal("saga-action-conflict", (string?)(await SendAsync("{'by':'Bob'}")).Body!["code"]);
        Assert.Equal(202, (await SendAsync("{'by':'Ada'}", card: "other")).Status);

        var ended = await saga.RunAsync();
        Assert.Equal((SagaStatus.Completed, """{"paid":{"by":"Ada"}}""", "web"), (ended.Status, ended.Result, Assert.Single(ended.Tags)));
        Assert.Empty(saga.Paths);
    }

    [Fact]
    public async Task An_optional_wait_goes_on_and_then_refuses_its_signal_and_a_late_signal_frees_a_stuck_wait()
    {
        const string Waits =
            "{'name':'maybe','signal':{},'timeoutSeconds':60,'optional':true},{'name':'must','signal':{},'timeoutSeconds':60}";
        await using var saga = await CreateAsync(host, $"{Pivot()},{Waits},{Mail}");
        var handle = await saga.StartAsync();
        foreach (var step in new[] { "maybe", "must" })
        {
            await UntilAsync(handle, found => found.Step == step);
            await host.Node.AdvanceAsync(TimeSpan.FromMinutes(1));
        }

        Assert.Equal(SagaErrorCodes.NoSignal, (await RestAsync(handle)).Error?.Code);
        var late = await Assert.ThrowsAsync<ActorsException>(() => handle.SignalAsync("maybe", new { }, Cancel));
        await handle.SignalAsync("must", new { }, Cancel);

        Assert.Contains("has gone on without", late.Message);
        Assert.Equal(SagaStatus.Completed, (await RestAsync(handle)).Status);
        Assert.Equal(["/pay", "/mail"], saga.Paths);
    }

    [Fact]
    public async Task An_undo_names_the_request_that_was_done_after_a_refusal()
    {
        const string Hold = "{'name':'hold','do':{'url':'SERVICE/hold'},'undo':{'url':'SERVICE/release'},'continueOn':['other'],"
            + "'timeoutSeconds':60,'retry':{'delaySeconds':0.01,'retriedCodes':['declined']}}";
        await using var saga = await CreateAsync(host, $"{Hold},{Pivot()}");
        saga.Service.Answer = (_, http) => ReplyAsync(http, saga.Paths.Length % 2 == 1 ? 409 : 200, Declined);

        Assert.Equal(SagaStatus.Compensated, (await saga.RunAsync()).Status);

        var sent = saga.Service.Requests.ToList();
        Assert.Equal(["/hold", "/hold", "/pay", "/release"], saga.Paths);
        Assert.Equal("true", sent[0].Headers["Actors-Pivot"]);
        Assert.NotEqual(sent[0].Headers["Idempotency-Key"], sent[1].Headers["Idempotency-Key"]);
        Assert.Equal(sent[1].Headers["Idempotency-Key"], sent[3].Headers["Actors-Undoes"]);
    }

    private static string Pay(string step, string request = "")
        => $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'{request}}},'continueOn':['declined']{step}}}";

    private async Task<string> RowAsync(SagaHandle saga)
    {
        var key = RecordKey.Create(SagaKeys.Kind(saga.Definition), saga.Id);
        return (await host.Node.Services.GetRequiredService<RecordStore>().ReadAsync(key, Cancel)).Record!.State;
    }
}
