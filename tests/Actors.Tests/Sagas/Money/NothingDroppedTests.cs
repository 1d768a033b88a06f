using Actors.Sagas;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.Till;

namespace Actors.Tests.Sagas;

/// <summary>Waits, signals and results that a saga must not lose.</summary>
public sealed class NothingDroppedTests(MoneyHost host) : IClassFixture<MoneyHost>
{
    [Theory]
    [InlineData("{'name':'trial','delaySeconds':7200}")]
    [InlineData("{'name':'approval','signal':{},'timeoutSeconds':7200}")]
    public async Task A_pause_keeps_the_end_of_a_wait(string step)
    {
        await using var till = await OpenAsync(host, step);
        var saga = await till.StartAsync();
        var end = (await AsleepAsync(saga)).NextAttemptAt;
        await host.Node.AdvanceAsync(TimeSpan.FromHours(1));

        await ActAsync(saga, SagaVerb.Pause);

        Assert.Equal(end, (await ActAsync(saga, SagaVerb.Resume)).NextAttemptAt);
    }

    [Fact]
    public async Task A_signal_whose_start_has_other_input_reaches_the_saga_and_the_history_says_so()
    {
        await using var till = await OpenAsync(host, Approval);
        var saga = await till.StartAsync(input: "{'note':'a'}");

        var signalled = await saga.SignalOrStartAsync("approval", new { }, new { Note = "b" }, cancellationToken: Cancel);

        Assert.Equal(SagaStatus.Completed, signalled.Status);
        Assert.Contains("other input", Assert.Single(await saga.HistoryAsync(Cancel), entry => entry.Op == "signal").Detail);
    }

    [Fact]
    public async Task A_comparison_across_types_waits_for_an_operator_and_undoes_nothing()
    {
        const string Pay = "{'name':'pay','do':{'url':'SERVICE/pay'},'undo':{'url':'SERVICE/refund'}}";
        const string Check = "{'name':'ok','when':{'value':'{{results.pay.id}}','equals':false},'then':[" + Approval + "]}";
        await using var till = await OpenAsync(host, $"{Pay},{Check}");
        till.Answer();
        var saga = await till.StartAsync();
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DefinitionFailed), await EndAsync(saga));

        var decided = await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1", Result = "false" }, Cancel);

        Assert.Equal(SagaStatus.Completed, decided.Status);
    }

    [Fact]
    public async Task Every_attempt_is_counted()
    {
        await using var till = await OpenAsync(
            host, "{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay'},'timeoutSeconds':60,'retry':{'delaySeconds':0.001}}");
        var gate = till.Hold();
        var held = till.Service.Answer;
        till.Service.Answer = (request, http) => till.Paths.Length < 4 ? ServiceSaga.ReplyAsync(http, 500) : held(request, http);
        var saga = await till.StartAsync();

        await Eventually.HoldsAsync(() => till.Paths.Length == 4);
        var found = await saga.DescribeAsync(Cancel);
        gate.SetResult();

        Assert.Equal(3, found.Attempts);
    }

    [Fact]
    public async Task A_later_step_does_not_get_null_for_results_that_did_not_fit()
    {
        const string Loop = "{'name':'all','class':'retriable','forEach':'{{input.list}}','do':{'url':'SERVICE/item'}}";
        const string Report = "{'name':'report','class':'retriable','do':{'url':'SERVICE/report','body':'{{results.all}}'}}";
        await using var till = await OpenAsync(host, $"{Ship},{Loop},{Report}");
        till.Answer((200, "{}"), (200, $"'{new string('x', SagaState.DataBytesMax)}'"));
        var saga = await till.StartAsync(input: "{'list':[1]}");
        await EndAsync(saga);

        await ActAsync(saga, SagaVerb.MarkDone);

        var stuck = await ServiceSaga.RestAsync(saga);
        Assert.Equal((SagaStatus.Stuck, "report", SagaErrorCodes.TooLarge), (stuck.Status, stuck.Step, stuck.Error?.Code));
    }
}
