using Actors.Sagas;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>Only a refusal, a cancellation, a deadline or declared attempts make a saga compensate.</summary>
[Collection(nameof(ScriptedHost))]
public sealed class OutageTests(ScriptedHost host)
{
    private const string Undo = "'undo':{'url':'SERVICE/refund'},'timeoutSeconds':60";

    private static readonly TimeSpan Minutes = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task An_outage_of_an_hour_only_delays_a_saga()
    {
        var end = host.Now + TimeSpan.FromHours(1);
        var saga = await host.StartAsync<Plain>("charge", (_, _) => host.Now < end ? throw new IOException("Down.") : Task.CompletedTask);

        var found = await host.PassUntilAsync(saga, Minutes, one => one.IsFinal);

        Assert.Equal(SagaStatus.Completed, found.Status);
        Assert.DoesNotContain("refund", host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    [SecondTier]
    public async Task A_provider_that_is_down_for_an_hour_delays_fifty_orders_and_cancels_none()
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},{Undo}}},{Ship}");
        var end = host.Now + TimeSpan.FromHours(1);
        till.Service.Answer = (_, http) => ServiceSaga.ReplyAsync(http, host.Now < end ? 503 : 200, "{}");
        var orders = await Task.WhenAll(Enumerable.Range(0, 50).Select(number => till.StartAsync($"order-{number}")));

        foreach (var order in orders)
        {
            Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(order, Minutes, one => one.IsFinal)).Status);
        }

        // A jump of the clock can make a request time out, which is then repeated with its key.
        var shipments = till.Service.Requests.Where(request => request.Path == "/ship");
        Assert.Equal(50, shipments.DistinctBy(request => request.Headers["Idempotency-Key"]).Count());
        Assert.DoesNotContain("/refund", till.Paths);
    }

    [Fact]
    [SecondTier]
    public async Task A_saga_is_stuck_when_an_outage_outlasts_its_attempts()
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => throw new IOException("Down."));

        var found = await host.PassUntilAsync(saga, Minutes, one => one.Status != SagaStatus.Running);

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.CallFailed), (found.Status, found.Error?.Code));
        Assert.Equal(Enumerable.Repeat("charge", 200), host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task Declared_attempts_make_a_saga_compensate()
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},{Undo},'retry':{{'attempts':1}}}}");
        till.Answer((503, ""));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        Assert.Equal(["/pay", "/refund"], till.Paths);
    }

    [Fact]
    public async Task Declared_delays_alone_do_not_end_a_saga()
    {
        const string Retry = "'retry':{'delaySeconds':0.001,'delayMaxSeconds':0.001}";
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},{Undo},{Retry}}}");
        till.Answer([.. Enumerable.Repeat((500, ""), 12)]);

        var found = await host.PassUntilAsync(await till.StartAsync(), Minutes, one => one.IsFinal);

        Assert.Equal(SagaStatus.Completed, found.Status);
    }

    [Fact]
    public async Task A_retried_refusal_keeps_its_own_attempts()
    {
        var saga = await host.StartAsync<Funded>("charge", (_, _) => throw new StepRefusedException("no-funds", "The wallet is empty."));

        Assert.Equal((SagaStatus.Compensated, "no-funds"), await EndAsync(saga));
        Assert.Equal(10, host.Methods.CallsOf(saga.Id).Length);
    }

    [Fact]
    public async Task A_step_that_retries_a_refusal_outlasts_an_outage()
    {
        var calls = 0;
        var saga = await host.StartAsync<Funded>("charge", (_, _) => ++calls <= 12 ? throw new IOException("Down.") : Task.CompletedTask);

        Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(saga, Minutes, one => one.IsFinal)).Status);
    }

    [Fact]
    public async Task An_outage_uses_none_of_the_attempts_of_a_retried_refusal()
    {
        var calls = 0;
        var saga = await host.StartAsync<Funded>("charge", (_, _) => ++calls switch
        {
            <= 9 => throw new IOException("Down."),
            <= 18 => throw new StepRefusedException("no-funds", "The wallet is empty."),
            _ => Task.CompletedTask,
        });

        Assert.Equal(SagaStatus.Completed, (await host.PassUntilAsync(saga, Minutes, one => one.IsFinal)).Status);
    }

    [Fact]
    public async Task Failures_that_alternate_with_a_retried_refusal_are_still_counted()
    {
        var calls = 0;
        var saga = await host.StartAsync<Funded>(
            "charge", (_, _) => throw (++calls % 2 == 0 ? new StepRefusedException("no-funds", "No.") : new IOException("Down.")));

        var found = await host.PassUntilAsync(saga, Minutes, one => one.Attempts >= 12 || host.Methods.CallsOf(saga.Id).Length > 20);
        await saga.TerminateAsync(cancellationToken: Cancel);

        Assert.Equal((SagaStatus.Running, true), (found.Status, found.Attempts >= 12));
    }

    [Fact]
    public async Task A_service_may_work_for_as_long_as_the_request_declares()
    {
        await using var till = await OpenAsync(
            host, "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay','inProgressMaxSeconds':259200},'timeoutSeconds':60}");
        var end = host.Now + TimeSpan.FromDays(2);
        till.Service.Answer = (_, http) => ServiceSaga.ReplyAsync(http, host.Now < end ? 202 : 200, "{}");
        var saga = await till.StartAsync();
        await ServiceSaga.UntilAsync(saga, one => one.Error?.Code == SagaErrorCodes.UnderWay);

        var found = await host.PassUntilAsync(saga, TimeSpan.FromHours(12), one => one.Status != SagaStatus.Running);

        Assert.Equal(SagaStatus.Completed, found.Status);
    }

    [Theory]
    [InlineData(401, "", SagaStatus.Stuck)]
    [InlineData(404, "", SagaStatus.Stuck)]
    [InlineData(402, ",'refusedStatuses':[402]", SagaStatus.Compensated)]
    [InlineData(409, "", SagaStatus.Compensated)]
    public async Task Only_the_status_of_a_refusal_makes_a_saga_compensate(int status, string declared, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'{declared}}},{Undo}}}");
        till.Answer((status, ""));

        var found = await ServiceSaga.RestAsync(await till.StartAsync());

        Assert.Equal(expected, found.Status);
        Assert.Equal(expected == SagaStatus.Stuck, found.Error!.Detail.Contains("refused statuses", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(402, "", "")]
    [InlineData(200, "{'code':'declined'}", ",'refusedCodes':['declined']")]
    public async Task A_declined_payment_is_compensated(int status, string body, string declared)
    {
        const string Hold = "{'name':'hold','do':{'url':'SERVICE/hold'},'undo':{'url':'SERVICE/free'}}";
        var pay = $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'{declared}}}}}";
        await using var till = await OpenAsync(host, $"{Hold},{pay}");
        till.Answer((200, "{}"), (status, body));

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(await till.StartAsync())).Status);
        Assert.Equal(["/hold", "/pay", "/free"], till.Paths);
    }

    [Fact]
    public async Task A_bug_in_a_definition_undoes_nothing()
    {
        var saga = await host.StartAsync<Buggy>("charge", (_, _) => Task.CompletedTask);

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DefinitionFailed), await EndAsync(saga));
        Assert.Equal(["charge"], host.Methods.CallsOf(saga.Id));
    }

    [Theory]
    [InlineData("")]
    [InlineData(",'inProgressMaxSeconds':259200")]
    public async Task A_key_without_a_lifetime_is_trusted_for_a_day(string more)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'{more}}},{Once}}}");
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);
        await host.Node.AdvanceAsync(TimeSpan.FromDays(2));

        for (var i = 0; i < 2; i++)
        {
            await ActAsync(saga, SagaVerb.Retry);
            Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(saga));
        }

        Assert.Equal(["/pay"], till.Paths);
        await ActAsync(saga, SagaVerb.Retry, notExecuted: "pay");
        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
    }

}
