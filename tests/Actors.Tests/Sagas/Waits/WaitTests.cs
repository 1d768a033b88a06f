using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Sagas.WaitHost;

namespace Actors.Tests.Sagas;

/// <summary>Times from data, the first of several signals, failures, events, and the signals of handlers.</summary>
[SecondTier]
public sealed class WaitTests(WaitHost node) : IClassFixture<WaitHost>
{
    private const string Document = """
        {'input':{'wait':'string?','at':'string?','card':'secret?'},'steps':[
          {'name':'answer','signals':{'accepted':{'at':'string'},'rejected':{'reason':'string?'}},'timeoutSeconds':'{{input.wait}}'},
          {'name':'no','when':{'value':'{{results.rejected}}','notEquals':null},'then':[
            {'name':'give-up','fail':'rejected','detail':'No: {{results.rejected.reason}}'}]},
          {'name':'tell','emit':'cooking','body':{'at':'{{results.accepted.at}}','card':'{{input.card}}'}},
          {'name':'cook','delayUntil':'{{results.accepted.at}}'}],
         'deadlineAt':'{{input.at}}'}
        """;

    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task Each_event_is_in_the_commit_of_the_step_before_it_once_also_if_its_reply_is_lost()
    {
        var saga = await StartAsync("told", new MealOrder(Card: "4242", Does: "hot"));
        Host.LoseReply("told");
        await saga.SignalAsync(Meal.Accepted, new Yes(node.Now.AddMinutes(20)), Cancel);
        await Host.AdvanceAsync(TimeSpan.FromMinutes(21));
        await node.RestAsync(saga);

        var commits = (await node.EventsAsync("told")).GroupBy(one => one.Version).Select(one => string.Join(' ', one.Select(e => e.Type)));
        Assert.Equal(["saga-started placed", "saga-signalled cooking", "served saga-completed"], commits);
        await Eventually.HoldsAsync(() => Task.FromResult(node.Received.Any(cooking => cooking.Note == "hot")));
        Assert.Contains(SecretJson.Member, Assert.Single(await node.EventsAsync("told", "cooking")).Data);

        await saga.PurgeAsync(cancellationToken: Cancel);
        Assert.DoesNotContain(await node.EventsAsync("told"), one => one.Data.Contains("hot", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Events_follow_groups_loops_conditions_delays_and_children()
    {
        var saga = await Host.Client.Sagas.StartAsync<Banquet>("courses", new Placed(), cancellationToken: Cancel);
        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);

        var courses = (await node.EventsAsync("courses", "course")).Select(one => ActorsJson.ReadStored<Course>(one.Data).After);
        Assert.Equal(["group", "loop", "then", "delay", "child: rejected"], courses);
    }

    [Theory]
    [InlineData("throw", "emit-cooking", "definition-failed")]
    [InlineData("large", "emit-cooking", "too-large")]
    [InlineData("null", "emit-served", "definition-failed")]
    public async Task An_event_that_cannot_be_made_fails_its_step(string does, string step, string code)
    {
        var saga = await StartAsync($"broken-{does}", new MealOrder(Does: does));
        await saga.SignalAsync(Meal.Accepted, new Yes(node.Now), Cancel);

        var end = await node.RestAsync(saga);
        Assert.Equal((SagaStatus.Stuck, step, code), (end.Status, end.Error?.Step, end.Error?.Code));
        Assert.Empty(end.Calls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("wait")]
    public async Task The_first_signal_wins_also_before_its_step_and_the_saga_fails_itself(string does)
    {
        var saga = await StartAsync($"first-{does}", new MealOrder(Does: does));
        await saga.SignalAsync(Meal.Rejected, new No("Closed."), Cancel);

        var lost = await Assert.ThrowsAsync<ActorsException>(() => saga.SignalAsync(Meal.Accepted, new Yes(node.Now), Cancel));
        await saga.SignalAsync(Meal.Rejected, new No("Closed."), Cancel);
        if (does == "wait") await saga.SignalAsync(Meal.Open, new Placed(), Cancel);

        Assert.Equal(ActorsErrorCode.SagaActionConflict, lost.Code);
        Assert.Equal(new SagaError("fail-rejected", "rejected", "Closed."), (await node.RestAsync(saga)).Error);
        Assert.Equal("booked freed", (await Host.Client.Entities.Get<Diner>(saga.Id).DescribeAsync(Cancel))?.State.Notes);
    }

    [Fact]
    public async Task A_computed_wait_keeps_its_end_over_a_pause()
    {
        var saga = await StartAsync("kept", new MealOrder { Minutes = 10 });
        var waiting = await saga.DescribeAsync(Cancel);
        await node.OkAsync("POST sagas/meal/kept/actions/pause", "{}");
        await Host.AdvanceAsync(TimeSpan.FromMinutes(9));
        var resumed = await saga.ActAsync(new ActOnSaga { Verb = SagaVerb.Resume, RequestId = "resume" }, Cancel);
        await Host.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal<string>(["accepted", "rejected"], waiting.AwaitedSignals!.Value);
        Assert.Equal(waiting.NextAttemptAt!.Value, resumed.NextAttemptAt!.Value, TimeSpan.FromMinutes(1));
        var error = (await node.RestAsync(saga)).Error;
        Assert.Equal(("no-signal", "The signal 'accepted' or 'rejected' did not arrive within 00:10:00."), (error?.Code, error?.Detail));
    }

    [Theory]
    [InlineData(-1, SagaStatus.Completed, "time-passed")]
    [InlineData(-400, SagaStatus.Stuck, "invalid-time")]
    [InlineData(100_000, SagaStatus.Stuck, "invalid-time")]
    public async Task A_date_that_has_passed_is_no_wait_and_an_impossible_one_fails_its_step(int days, SagaStatus status, string code)
    {
        var saga = await StartAsync($"date{days}", new MealOrder());
        await saga.SignalAsync(Meal.Accepted, new Yes(node.Now.AddDays(days)), Cancel);

        Assert.Equal(status, (await node.RestAsync(saga)).Status);
        Assert.Contains(await saga.HistoryAsync(Cancel), entry => entry.Step == "cook" && entry.Code == code);
    }

    [Theory]
    [InlineData("meal", "'minutes':-1", "0 s to 365 days")]
    [InlineData("meal", "'minutes':1e300", "OverflowException")]
    [InlineData("meal", "'deadline':'0001-01-01T00:00:00Z'", "before the saga's start")]
    [InlineData("meal", "'deadline':'2999-01-01T00:00:00Z'", "a year ahead")]
    [InlineData("meal", "'deadline':'2027-01-01T00:00:00'", "$.deadline has no offset")]
    [InlineData("supper", "'wait':'-5s','at':'NOW'", "cannot be negative")]
    [InlineData("supper", "'wait':'400d','at':'NOW'", "0 s to 365 days")]
    [InlineData("supper", "'at':'NOW'", "no duration")]
    [InlineData("supper", "'wait':'1h','at':'soon'", "is no date")]
    [InlineData("supper", "'wait':'1h','at':'Jan 5 12:00 GMT'", "is no date")]
    [InlineData("supper", "'wait':'1h','at':'2027-01-01 12:00'", "has no offset")]
    public async Task An_input_that_gives_an_impossible_time_is_refused(string definition, string input, string advice)
    {
        await node.OkAsync("PUT saga-definitions/supper/versions/1", Document);

        var body = $"{{'input':{{{input.Replace("NOW", $"{node.Now:O}")}}}}}";
        var (status, problem) = await node.SendAsync($"PUT sagas/{definition}/never", body);

        Assert.Equal(400, status);
        Assert.Contains(advice, (string?)problem!["detail"]);
    }

    [Theory]
    [InlineData(-5)]
    [InlineData(5)]
    public async Task A_deadline_comes_from_the_input(int minutes)
    {
        var saga = await StartAsync($"late{minutes}", new MealOrder { Deadline = node.Now.AddMinutes(minutes) });
        Assert.Equal(minutes < 0, (await saga.DescribeAsync(Cancel)).IsFinal);

        await Host.AdvanceAsync(TimeSpan.FromMinutes(6));

        Assert.Equal("deadline", (await node.RestAsync(saga)).Error?.Code);
    }

    [Fact]
    public async Task An_operator_who_marks_a_wait_for_several_signals_as_done_names_one()
    {
        const string MarkDone = "POST sagas/meal/marked/actions/mark-done";
        var saga = await StartAsync("marked", new MealOrder());
        await node.OkAsync("POST sagas/meal/marked/actions/pause", "{}");

        Assert.Equal(409, (await node.SendAsync(MarkDone, "{}")).Status);
        Assert.Equal(400, (await node.SendAsync(MarkDone, "{'result':{'open':{}}}")).Status);
        Assert.Equal(400, (await node.SendAsync(MarkDone, "{'result':{'accepted':{}}}")).Status);
        await node.OkAsync(MarkDone, $"{{'result':{{'accepted':{{'readyAt':'{node.Now:O}'}}}}}}");

        Assert.Contains("\"answer\":\"accepted\"", (await node.RestAsync(saga)).Result);
        Assert.Single(await node.EventsAsync("marked", "cooking"));
    }

    [Fact]
    public async Task A_definition_in_JSON_waits_emits_and_fails()
    {
        var (yes, no) = (await StartSupperAsync("supper-yes"), await StartSupperAsync("supper-no"));
        await node.OkAsync("POST sagas/supper/supper-yes/signals/accepted", $"{{'payload':{{'at':'{node.Now.AddMinutes(5):O}'}}}}");
        await node.OkAsync("POST sagas/supper/supper-no/signals/rejected", "{'payload':{}}");
        Assert.Equal("cook", (await node.RestAsync(yes)).Step);
        await Host.AdvanceAsync(TimeSpan.FromMinutes(6));

        Assert.Equal(SagaStatus.Completed, (await node.RestAsync(yes)).Status);
        Assert.Contains(SecretJson.Member, Assert.Single(await node.EventsAsync("supper-", "cooking")).Data);
        Assert.Equal("rejected", (await no.DescribeAsync(Cancel)).Error?.Code);
    }

    [Fact]
    public async Task A_handlers_signal_follows_its_start_and_a_second_one_fails_visibly()
    {
        Host.LoseReply("signalled");
        await RefuseAsync("host", new Refuses("signalled", Starts: true));
        await Host.AdvanceAsync(TimeSpan.FromMinutes(2));
        var saga = Host.Client.Sagas.Get<Meal>("signalled");
        Assert.Equal("rejected", (await node.RestAsync(saga)).Error?.Code);
        Assert.Null(await FailureAsync("host"));

        await RefuseAsync("host", new Refuses("signalled"));

        Assert.Equal("signal-refused", await FailureAsync("host"));
        Assert.Equal("entity/diner/host", Assert.Single(await node.EventsAsync("signalled", "saga-signalled")).By);
    }

    [Fact]
    public async Task A_handlers_signal_waits_for_its_saga_and_its_repeat_is_no_second_one()
    {
        await RefuseAsync("early", new Refuses("later", Definition: "supper"));
        Assert.NotNull(await FailureAsync("early"));
        var saga = await StartSupperAsync("later");

        Host.LoseChange("early");
        await Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await Host.AdvanceAsync(TimeSpan.FromMinutes(2));

        Assert.Equal("No: full", (await node.RestAsync(saga)).Error?.Detail);
        Assert.Empty((await Host.Client.Entities.ListTimersAsync("diner", "early", Cancel))!);
    }

    [Theory]
    [InlineData("unknown", "Use one of")]
    [InlineData("accepted", "payload")]
    public async Task A_signal_that_no_saga_could_take_refuses_the_handlers_command(string signal, string advice)
    {
        var refused = await Assert.ThrowsAnyAsync<ActorsException>(() => RefuseAsync("wrong", new Refuses("any", Signal: signal)));

        Assert.Contains(advice, refused.Message);
    }

    private async Task<SagaHandle> StartAsync(string id, MealOrder order)
    {
        var saga = await Host.Client.Sagas.StartAsync<Meal>(id, order, cancellationToken: Cancel);
        await node.RestAsync(saga);
        return saga;
    }

    private async Task<SagaHandle> StartSupperAsync(string id)
    {
        await node.OkAsync("PUT saga-definitions/supper/versions/1", Document);
        await node.OkAsync($"PUT sagas/supper/{id}", $"{{'input':{{'wait':'PT1H','at':'{node.Now.AddDays(1):O}','card':'4242'}}}}");
        return Host.Client.Sagas.Get("supper", id);
    }

    private Task RefuseAsync(string id, Refuses command)
        => Host.Client.Entities.Get<Diner>(id).ExecuteAsync(command, cancellationToken: Cancel);

    private async Task<string?> FailureAsync(string id)
    {
        await Host.SettleAsync(cancellationToken: Cancel);
        return (await Host.Client.Entities.ListTimersAsync("diner", id, Cancel))!.SingleOrDefault()?.Failure?.Code;
    }
}
