using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>A restored saga does not know what it has done in the lost time.</summary>
public sealed class RestoredSagaTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    private const string Charge = "{'name':'charge','do':{'url':'SERVICE/charge'},'undo':{'url':'SERVICE/refund'}}";
    private const string Invoice = "{'name':'pay','class':'pivot','until':{'name':'paid','signal':{}}," + Daily
        + ",'do':{'url':'SERVICE/pay','keyLifetimeSeconds':86400,'refusedStatuses':[402]}}";

    private static readonly (SagaStatus, string?) Restored = (SagaStatus.Stuck, SagaErrorCodes.Restored);

    [Theory]
    [InlineData($"{Approval},{Charge},{Ship}", "")]
    [InlineData($"{Charge},{Approval},{Ship}", "/charge")]
    [InlineData($"{Approval},{Ship}", "")]
    public async Task Its_deadline_does_not_turn_it_back(string steps, string sent)
    {
        await using var till = await OpenAsync(host, steps, ",'deadlineSeconds':3600");
        var saga = await till.StartAsync();
        await AsleepAsync(saga);

        await host.RestoreAsync(TimeSpan.FromHours(2));

        Assert.Equal(Restored, await EndAsync(saga));
        Assert.Equal(sent, string.Concat(till.Paths));
        await ActAsync(saga, SagaVerb.Retry);
        await saga.SignalAsync("approval", new { }, Cancel);
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
    }

    [Fact]
    public async Task It_does_not_ship_what_it_may_have_refunded_and_only_an_operator_turns_it_back()
    {
        await using var till = await OpenAsync(host, $"{Charge},{Approval},{Ship}");
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        await host.RestoreAsync();

        Assert.Contains("restored", (await Assert.ThrowsAsync<ActorsException>(() => ActAsync(saga, SagaVerb.Cancel))).Message);
        await saga.SignalAsync("approval", new { }, Cancel);
        Assert.Equal(Restored, await EndAsync(saga));

        await ActAsync(saga, SagaVerb.Compensate);
        Assert.Equal(SagaStatus.Compensated, (await EndAsync(saga)).Status);
        Assert.Equal(["/charge", "/refund"], till.Paths);
    }

    [Theory]
    [InlineData(1, SagaStatus.Completed, null, 2)]
    [InlineData(25, SagaStatus.Completed, null, 2)]
    [InlineData(47, SagaStatus.Stuck, SagaErrorCodes.DoubtExpired, 1)]
    [InlineData(49, SagaStatus.Stuck, SagaErrorCodes.Restored, 1)]
    public async Task It_asks_while_the_key_is_remembered(int hoursLost, SagaStatus status, string? code, int requests)
    {
        await using var till = await OpenAsync(host, Invoice);
        till.Answer((402, Declined));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);

        await host.RestoreAsync(TimeSpan.FromHours(hoursLost));
        if (hoursLost < 24) await host.Node.AdvanceAsync(TimeSpan.FromDays(5));

        Assert.Equal((status, code), await EndAsync(saga));
        Assert.Equal(requests, till.Paths.Length);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(25, true)]
    public async Task A_signal_does_not_end_a_step_that_may_have_run(int hoursLost, bool mayHaveRun)
    {
        await using var till = await OpenAsync(host, Invoice);
        till.Answer((402, Declined));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        await ActAsync(saga, SagaVerb.Pause);
        await host.RestoreAsync(TimeSpan.FromHours(hoursLost));

        await saga.SignalAsync("paid", new { }, Cancel);
        await ActAsync(saga, SagaVerb.Resume);

        Assert.Equal(mayHaveRun ? Restored : (SagaStatus.Completed, null), await EndAsync(saga));
        if (mayHaveRun) await ActAsync(saga, SagaVerb.Retry, notExecuted: "pay");
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
        Assert.Single(till.Paths);
    }

    [Fact]
    public async Task It_does_not_ask_a_query_again_and_send_what_follows_from_another_answer()
    {
        const string Quote = "{'name':'quote','class':'query','do':{'url':'SERVICE/quote'}}";
        await using var till = await OpenAsync(host, $"{Approval},{Quote},{Ship}");
        var saga = await till.StartAsync();
        await host.RestoreAsync();

        await saga.SignalAsync("approval", new { }, Cancel);

        Assert.Equal(Restored, await EndAsync(saga));
        Assert.Empty(till.Paths);
    }

    [Fact]
    public async Task A_step_that_was_not_executed_says_nothing_about_those_after_its_signal()
    {
        const string Payout = "{'name':'payout','class':'retriable','do':{'url':'SERVICE/payout','keyLifetimeSeconds':3600}}";
        await using var till = await OpenAsync(host, $"{Invoice},{Payout}");
        till.Answer((402, Declined));
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        await host.RestoreAsync(TimeSpan.FromHours(25));
        await saga.SignalAsync("paid", new { }, Cancel);

        await ActAsync(saga, SagaVerb.Retry);
        await ActAsync(saga, SagaVerb.Retry, notExecuted: "pay");

        var stuck = await ServiceSaga.RestAsync(saga);
        Assert.Equal(("payout", SagaErrorCodes.DoubtExpired), (stuck.Step, stuck.Error?.Code));
        Assert.Equal(["/pay"], till.Paths);
    }

    [Fact]
    public async Task To_name_its_current_step_does_not_vouch_that_nothing_was_refunded()
    {
        await using var till = await OpenAsync(host, $"{Charge},{Approval},{Ship}");
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        await host.RestoreAsync();
        await saga.SignalAsync("approval", new { }, Cancel);

        await ActAsync(saga, SagaVerb.MarkDone);
        Assert.Equal(Restored, await EndAsync(saga));
        await ActAsync(saga, SagaVerb.Retry, notExecuted: "ship");
        Assert.Equal(Restored, await EndAsync(saga));

        await ActAsync(saga, SagaVerb.Retry);
        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
    }

    [Fact]
    public async Task Mark_done_does_not_complete_a_saga_that_may_have_refunded()
    {
        await using var till = await OpenAsync(host, $"{Charge},{Approval}");
        var saga = await till.StartAsync();
        await AsleepAsync(saga);
        await host.RestoreAsync();
        await saga.SignalAsync("approval", new { }, Cancel);

        var refusal = await Assert.ThrowsAsync<ActorsException>(() => ActAsync(saga, SagaVerb.MarkDone));

        Assert.Contains("undone", refusal.Message);
    }

    [Fact]
    public async Task A_second_restore_knows_that_an_operator_has_ended_the_delay()
    {
        await using var till = await OpenAsync(host, $"{{'name':'trial','delaySeconds':2592000}},{Approval},{Ship}");
        var saga = await till.StartAsync();
        await host.RestoreAsync();
        await ActAsync(saga, SagaVerb.Pause);
        await ActAsync(saga, SagaVerb.MarkDone);

        await host.RestoreAsync();
        await saga.SignalAsync("approval", new { }, Cancel);

        Assert.Equal(Restored, await EndAsync(saga));
    }

    [Fact]
    public async Task A_retry_waits_again_for_a_signal_that_the_restore_may_have_lost()
    {
        await using var till = await OpenAsync(host, $"{{'name':'approval','signal':{{}},'timeoutSeconds':3600}},{Ship}");
        var saga = await till.StartAsync();
        await host.RestoreAsync(TimeSpan.FromHours(2));
        Assert.Equal(Restored, await EndAsync(saga));

        var waiting = await ActAsync(saga, SagaVerb.Retry);

        Assert.True(waiting.NextAttemptAt > waiting.UpdatedAt);
    }

    [Theory]
    [InlineData("refused", "declined", false)]
    [InlineData("failed", SagaErrorCodes.HeldBack, true)]
    public void A_request_that_was_held_back_is_past_the_delay_after_its_refusal(string outcome, string code, bool mayHaveRun)
    {
        var day = TimeSpan.FromDays(1);
        var plan = SagaRows.Plan.With(SagaRows.Pay, step => step with { Retry = new SagaRetry { Delay = day, DelayMax = day } });
        var now = Epochs.TimeOf(100);
        var saga = SagaRows.Calling(SagaRows.Pay).WithRefusals("pay", new StepRefusals(1, Code: null)) with
        {
            Version = 1,
            Driver = null,
            CallSince = now,
            LastError = new SagaError("pay", code, ""),
            History = [new SagaHistoryEntry { At = now, Op = "do", Outcome = outcome, Code = code }],
        };

        var restored = SagaRecovery.Notice(new RecordImage<SagaState>(saga, Version: 1, Epoch: 100), plan).State!;

        Assert.Equal(mayHaveRun, SagaLostTime.MayHaveSentRound(restored, plan));
    }

    [Fact]
    public async Task A_saga_whose_delay_outlasts_the_lost_time_goes_on_as_before()
    {
        await using var till = await OpenAsync(host, $"{{'name':'trial','delaySeconds':2592000}},{Charge},{Invoice}");
        var saga = await till.StartAsync();
        await AsleepAsync(saga);

        await host.RestoreAsync(TimeSpan.FromDays(2));
        await host.Node.AdvanceAsync(TimeSpan.FromDays(29));

        Assert.Equal((SagaStatus.Completed, null), await EndAsync(saga));
    }

    [Fact]
    public async Task A_saga_that_calls_only_entities_compensates_for_its_deadline()
    {
        const string Add = "{'name':'add','class':'pivot','do':{'entity':'counter','id':'c','command':'add','body':{'amount':1}}}";
        await using var till = await OpenAsync(host, $"{Approval},{Add}", ",'deadlineSeconds':3600");
        var saga = await till.StartAsync();

        await host.RestoreAsync(TimeSpan.FromHours(2));

        Assert.Equal((SagaStatus.Compensated, SagaErrorCodes.Deadline), await EndAsync(saga));
    }
}
