using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.ScriptedHost;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>An operator's repair cannot make things worse.</summary>
[Collection(nameof(ScriptedHost))]
public sealed class SafeRepairTests(ScriptedHost host)
{
    private const string Hourly = "'timeoutSeconds':60,'retry':{'attempts':5,'delaySeconds':3600}";
    private const string Pivot = $"{{'name':'pay','class':'pivot','do':{{'url':'SERVICE/pay'}},{Once}}}";

    [Theory]
    [InlineData(null)]
    [InlineData("null")]
    [InlineData("17")]
    public async Task Mark_done_demands_a_result_that_a_later_step_can_read(string? result)
    {
        var saga = await host.StartAsync<Plain>("charge", (_, _) => throw new IOException("Down."));
        await ActAsync(saga, SagaVerb.Pause);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => MarkDoneAsync(saga, result));

        Assert.Contains("'charge'", refusal.Message, StringComparison.Ordinal);
        await MarkDoneAsync(saga, """{"id":"by-hand"}""");
        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Contains("ship-by-hand", host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task Mark_done_demands_a_result_that_a_placeholder_reads()
    {
        await using var till = await OpenAsync(
            host, $"{Pivot},{{'name':'mail','class':'retriable','do':{{'url':'SERVICE/mail/{{{{results.pay.id}}}}'}}}}");
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);

        await Assert.ThrowsAsync<ActorsException>(() => MarkDoneAsync(saga, result: null));

        Assert.Equal("pay", (await saga.DescribeAsync(Cancel)).Step);
    }

    [Fact]
    public async Task Mark_done_demands_the_result_of_a_step_with_a_handle()
    {
        await using var till = await OpenAsync(host);
        till.Answer((504, ""));
        var saga = await till.StartAsync<Unread>();
        await EndAsync(saga);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => MarkDoneAsync(saga, result: null));

        Assert.Contains("Receipt", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mark_done_does_not_ignore_a_result_and_skip_the_undo()
    {
        const string Calls = "'do':{'url':'SERVICE/pay'},'undo':{'url':'SERVICE/refund/{{results.pay.id}}'}";
        await using var till = await OpenAsync(host, $"{{'name':'pay',{Calls},{Once}}}");
        till.Answer((504, ""), (504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => MarkDoneAsync(saga, """{"id":"c1"}"""));

        Assert.Contains("skip the undo", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plain_retry_never_repeats_a_call_whose_receipt_has_expired()
    {
        await using var till = await OpenAsync(host, Pivot);
        till.Answer((504, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);
        await host.Node.AdvanceAsync(TimeSpan.FromDays(90));

        for (var i = 0; i < 2; i++)
        {
            await ActAsync(saga, SagaVerb.Retry);
            Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), await EndAsync(saga));
        }

        Assert.Equal(["/pay"], till.Paths);
    }

    [Fact]
    public async Task A_saga_that_is_about_to_retry_accepts_a_retry()
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var saga = await host.StartAsync<Slow>("charge", (call, _) => call.IsInDoubt ? gate.Task : throw new IOException("Down."));
        await Eventually.HoldsAsync(() => host.Methods.CallsOf(saga.Id).Length == 2);

        await ActAsync(saga, SagaVerb.Retry);

        gate.SetResult();
        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Equal(["charge", "charge"], host.Methods.CallsOf(saga.Id));
    }

    [Fact]
    public async Task A_retrying_step_gets_a_new_key_which_its_undo_names()
    {
        await using var till = await OpenAsync(
            host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},'undo':{{'url':'SERVICE/refund'}},{Hourly}}},{Ship}");
        till.Answer((500, ""), (200, "{}"), (409, ""));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        var running = await Assert.ThrowsAsync<ActorsException>(() => NewKeyAsync(saga, "pay"));
        Assert.Contains("Pause it", running.Message, StringComparison.Ordinal);

        await ActAsync(saga, SagaVerb.Pause);
        await NewKeyAsync(saga, "pay");

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["/pay", "/pay", "/ship", "/refund"], till.Paths);
        var keys = KeysOf(till);
        Assert.NotEqual(keys[0], keys[1]);
        Assert.Equal(keys[1], till.Service.Requests.Last().Headers["Actors-Undoes"]);
    }

    [Fact]
    public async Task An_undo_gets_a_new_key()
    {
        await using var till = await OpenAsync(
            host, $"{{'name':'pay','do':{{'url':'SERVICE/pay'}},'undo':{{'url':'SERVICE/refund'}},{Once}}},{Ship}");
        till.Answer((200, "{}"), (409, ""), (500, ""));
        var saga = await till.StartAsync();
        Assert.Equal(SagaStatus.Stuck, (await EndAsync(saga)).Status);

        await NewKeyAsync(saga, "pay");

        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        var keys = KeysOf(till);
        Assert.NotEqual(keys[2], keys[3]);
        Assert.Equal(keys[0], till.Service.Requests.Last().Headers["Actors-Undoes"]);
    }

    [Theory]
    [InlineData("'class':'pivot','do':{'url':'SERVICE/pay','headers':{'Idempotency-Key':'k-{{id}}'}}")]
    [InlineData("'forEach':'{{input.list}}','do':{'url':'SERVICE/pay'},'undo':{'url':'SERVICE/refund'}")]
    public async Task An_own_key_and_an_item_get_a_new_key_each_time(string step)
    {
        await using var till = await OpenAsync(host, $"{{'name':'pay',{step},{Hourly}}}");
        till.Answer((500, ""), (500, ""));
        var saga = await till.StartAsync(input: "{'list':[1]}");

        for (var i = 0; i < 2; i++)
        {
            await AsleepAsync(saga);
            await ActAsync(saga, SagaVerb.Pause);
            await NewKeyAsync(saga, "pay");
        }

        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Equal(3, KeysOf(till).Distinct().Count());
    }

    [Fact]
    public async Task A_new_key_needs_the_word_that_the_call_was_not_executed()
    {
        await using var till = await OpenAsync(host, Pivot);
        till.Answer((500, ""));
        var saga = await till.StartAsync();
        await EndAsync(saga);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => NewKeyAsync(saga, notExecuted: null));

        Assert.Contains("notExecuted", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_call_that_is_still_in_flight_cannot_be_confirmed_as_not_executed()
    {
        await using var till = await OpenAsync(host, Pivot);
        var gate = till.Hold();
        var saga = await till.StartAsync();
        await Eventually.HoldsAsync(() => till.Paths.Length == 1);
        await ActAsync(saga, SagaVerb.Pause);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => NewKeyAsync(saga, "pay"));

        gate.SetResult();
        Assert.Contains("in progress", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_retry_of_a_refused_pivot_is_decided_again()
    {
        var refusedKeys = new HashSet<string>();
        var saga = await host.StartAsync<Restocked>("ship", (call, _) =>
        {
            // The stock arrives after the first attempt, whose refusal stays with its key.
            if (refusedKeys.Count == 0 && call.IsRefusalFinal) refusedKeys.Add(call.IdempotencyKey);
            return refusedKeys.Contains(call.IdempotencyKey) ? throw new StepRefusedException("out-of-stock", "No.") : Task.CompletedTask;
        });

        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Equal(2, host.Methods.KeysOf(saga.Id, "ship").Distinct().Count());
    }

    [Fact]
    public async Task A_pivot_keeps_its_key_if_a_retried_refusal_follows_a_doubt()
    {
        var calls = 0;
        var saga = await host.StartAsync<Restocked>("ship", (_, _) => ++calls switch
        {
            1 => throw new IOException("The reply is lost."),
            2 => throw new StepRefusedException("out-of-stock", "No."),
            _ => Task.CompletedTask,
        });

        Assert.Equal(SagaStatus.Completed, (await EndAsync(saga)).Status);
        Assert.Single(host.Methods.KeysOf(saga.Id, "ship").Distinct());
    }

    private static string[] KeysOf(Till till) => [.. till.Service.Requests.Select(request => request.Headers["Idempotency-Key"])];

    private static Task<SagaDescription> MarkDoneAsync(SagaHandle saga, string? result)
        => saga.ActAsync(new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = $"{Guid.NewGuid()}", Result = result }, Cancel);

    private static Task<SagaDescription> NewKeyAsync(SagaHandle saga, string? notExecuted) => saga.ActAsync(
        new ActOnSaga { Verb = SagaVerb.Retry, RequestId = $"{Guid.NewGuid()}", NotExecuted = notExecuted, NewKey = true }, Cancel);
}
