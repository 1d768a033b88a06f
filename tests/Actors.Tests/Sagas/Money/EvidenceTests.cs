using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>A doubt ends only by evidence.</summary>
public sealed class EvidenceTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    private const string KeyReused = "{'error':{'type':'idempotency_error','message':'The key was used with other parameters.'}}";

    private const string KeyedCharge =
        "{'name':'pay','do':{'url':'SERVICE/pay','headers':{'Idempotency-Key':'pay-{{id}}'}},'undo':{'url':'SERVICE/refund'}}";

    [Theory]
    [InlineData("{'error':{'code':'card_declined'}}", ",'refusalCodePath':'error.code'", "card_declined")]
    [InlineData("{'errors':[{'code':2001}]}", ",'refusalCodePath':'errors.0.code'", "2001")]
    [InlineData("{'code':'card_declined'}", "", "card_declined")]
    [InlineData("{'code':'card_declined'}", "", "http-402")]
    [InlineData("{'error':'no'}", ",'refusalCodePath':'error.code'", "http-402")]
    public async Task A_code_is_read_where_the_service_puts_it_and_in_its_spelling(string body, string more, string code)
    {
        await using var till = await OpenAsync(host, Pay(more, $"{Quick},'continueOn':['{code}']"));
        till.Answer((402, body));

        Assert.Equal((SagaStatus.Completed, null), await EndAsync(await till.StartAsync()));
    }

    [Theory]
    [InlineData(200, "Refused", SagaStatus.Compensated)]
    [InlineData(202, "Refused", SagaStatus.Compensated)]
    [InlineData(200, "Authorised", SagaStatus.Completed)]
    public async Task A_declared_code_is_a_refusal_also_in_a_success(int status, string code, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, Pay(",'refusalCodePath':'resultCode','refusedCodes':['Refused']"));
        till.Answer((status, $"{{'resultCode':'{code}'}}"));

        Assert.Equal(expected, (await EndAsync(await till.StartAsync())).Status);
    }

    [Fact]
    public async Task A_repeat_whose_key_has_expired_while_it_waited_for_its_turn_is_not_sent()
    {
        const string Patient = "'timeoutSeconds':3600,'retry':{'attempts':1}";
        await using var till = await OpenAsync(host, Pay(",'keyLifetimeSeconds':40,'concurrencyMax':1", Patient));
        till.Answer((504, ""));
        var late = await till.StartAsync("late");
        await EndAsync(late);
        var gate = till.Hold();
        await till.StartAsync("slow");
        await Eventually.HoldsAsync(() => till.Paths.Length == 2);
        var retried = await ActAsync(late, SagaVerb.Retry);
        await late.DescribeAsync(Cancel);

        var advancing = host.Node.AdvanceAsync(TimeSpan.FromSeconds(45));
        await Eventually.HoldsAsync(() => host.Now > retried.UpdatedAt.AddSeconds(40));
        gate.SetResult();
        await advancing;
        await AsleepAsync(late);
        await host.Node.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(late));
        Assert.Equal(2, till.Paths.Length);
    }

    [Theory]
    [InlineData(409, "{'code':'invoice-paid'}", "", SagaStatus.Stuck)]
    [InlineData(422, "{'code':'no-rooms'}", "", SagaStatus.Stuck)]
    [InlineData(422, "{'code':'no-rooms'}", ",'refusedCodes':['no-rooms']", SagaStatus.Compensated)]
    [InlineData(422, "", ",'refusedStatuses':[422]", SagaStatus.Compensated)]
    [InlineData(402, "{'e':{'c':'no_funds'}}", ",'refusalCodePath':'e.c','refusedCodes':['no_funds']", SagaStatus.Compensated)]
    [InlineData(400, KeyReused, ",'refusedStatuses':[400]", SagaStatus.Stuck)]
    public async Task After_doubt_only_a_declared_refusal_compensates(int status, string body, string more, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, Pay(more));
        till.Answer((504, ""), (status, body));

        Assert.Equal(expected, (await EndAsync(await till.StartAsync())).Status);
    }

    [Theory]
    [InlineData(400)]
    [InlineData(422)]
    public async Task An_own_key_that_the_service_already_has_is_no_refusal(int status)
    {
        await using var till = await OpenAsync(host, Pay(",'headers':{'Idempotency-Key':'pay-{{id}}'}"));
        till.Answer((status, KeyReused));

        var saga = await ServiceSaga.RestAsync(await till.StartAsync());

        Assert.Equal((SagaStatus.Stuck, true), (saga.Status, saga.IsInDoubt));
    }

    [Theory]
    [InlineData(SagaVerb.Retry, SagaStatus.Stuck, false)]
    [InlineData(SagaVerb.Cancel, SagaStatus.Compensated, false)]
    [InlineData(SagaVerb.MarkDone, SagaStatus.Compensated, true)]
    public async Task Only_an_operator_takes_the_response_to_another_saga(SagaVerb verb, SagaStatus expected, bool isRefunded)
    {
        await using var till = await OpenAsync(host, $"{KeyedCharge},{Approval}", ",'deadlineSeconds':3600");
        till.Service.Answer = (_, http) => ServiceSaga.ReplyAsync(http, 200, "{}", "Idempotent-Replayed: true");
        var saga = await till.StartAsync();
        Assert.Equal((SagaStatus.Stuck, "key-taken"), await EndAsync(saga));
        await host.Node.AdvanceAsync(TimeSpan.FromHours(2));

        await ActAsync(saga, verb);

        Assert.Equal(expected, (await EndAsync(saga)).Status);
        Assert.Equal(isRefunded, till.Paths.Contains("/refund"));
    }

    [Fact]
    public async Task The_response_to_another_saga_stops_a_saga_that_was_cancelled_meanwhile()
    {
        await using var till = await OpenAsync(host, KeyedCharge);
        var gate = till.Hold("Idempotent-Replayed: true");
        var saga = await till.StartAsync();
        await Eventually.HoldsAsync(() => till.Paths.Length == 1);

        await ActAsync(saga, SagaVerb.Cancel);
        gate.SetResult();

        Assert.Equal((SagaStatus.Stuck, "key-taken"), await EndAsync(saga));
        var bulk = new BulkRules(SagaVerb.Retry, NamesRestored: true, NamesRefused: true);
        Assert.Equal(BulkSkip.KeyTaken, bulk.Check(await saga.DescribeAsync(Cancel)));
    }

    [Theory]
    [InlineData(23)]
    [InlineData(90 * 24)]
    public async Task A_request_is_not_repeated_after_its_key_is_forgotten_until_an_operator_names_the_step(int hours)
    {
        await using var till = await OpenAsync(host, Pay(",'keyLifetimeSeconds':86400", Once));
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);
        await host.Node.AdvanceAsync(TimeSpan.FromHours(hours));

        for (var retries = 0; retries < 2; retries++)
        {
            await ActAsync(saga, SagaVerb.Retry);
            Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(saga));
        }

        await Assert.ThrowsAsync<ActorsException>(() => ActAsync(saga, SagaVerb.Retry, notExecuted: "other"));
        Assert.Single(till.Paths);

        await ActAsync(saga, SagaVerb.Retry, notExecuted: "pay");
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
    }

    [Fact]
    public async Task A_step_in_doubt_is_not_undone_after_its_key_is_forgotten()
    {
        const string Slow = "'retry':{'attempts':2,'delaySeconds':3600,'delayMaxSeconds':3600}";
        await using var till = await OpenAsync(
            host, $"{{'name':'pay','do':{{'url':'SERVICE/pay','keyLifetimeSeconds':600}},'undo':{{'url':'SERVICE/refund'}},{Slow}}}");
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);

        await host.Node.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(saga));
        Assert.Equal(["/pay"], till.Paths);
    }

    [Fact]
    public async Task The_days_before_a_request_is_first_sent_do_not_count_against_its_key()
    {
        await using var till = await OpenAsync(host, Pay(",'keyLifetimeSeconds':86400,'refusedStatuses':[402]", Daily));
        till.Answer((402, Declined), (504, ""));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);

        await host.Node.AdvanceAsync(TimeSpan.FromHours(25));

        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
    }

    [Theory]
    [InlineData(401, SagaStatus.Stuck)]
    [InlineData(404, SagaStatus.Stuck)]
    [InlineData(402, SagaStatus.Compensated)]
    public async Task An_undeclared_status_does_not_end_retries_of_days(int status, SagaStatus expected)
    {
        await using var till = await OpenAsync(host, Pay(",'refusedStatuses':[402]", Daily));
        till.Answer((status, ""));

        Assert.Equal((expected, $"http-{status}"), await EndAsync(await till.StartAsync()));
    }

    [Fact]
    public async Task Mark_done_applies_only_to_the_step_that_it_names()
    {
        await using var till = await OpenAsync(host, Pay("", Once));
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);
        var done = new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1", Step = "pay" };

        await Assert.ThrowsAsync<ActorsException>(() => saga.ActAsync(done with { Step = "ship" }, Cancel));
        await Assert.ThrowsAsync<ActorsException>(() => saga.ActAsync(done with { Item = 0 }, Cancel));
        Assert.Equal(SagaStatus.Completed, (await saga.ActAsync(done, Cancel)).Status);
        var reuse = await Assert.ThrowsAsync<ActorsException>(() => saga.ActAsync(done with { Step = "ship" }, Cancel));
        Assert.Equal(ActorsErrorCode.RequestIdReused, reuse.Code);
    }

    private static string Pay(string more, string retry = Quick)
        => $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'{more}}},{retry}}}";
}
