using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Actors.Entities.Counters;
using Actors.Feed;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Testing;
using Actors.Tests.Cli;
using Actors.Tests.Support;
using Actors.Tests.Timers;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Schedules;

public sealed class ScheduleTests : IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Schedule Counting = new(ScheduleTarget.Send("runs", new Counter.Add(1))) { Interval = Hour };
    private static readonly Schedule Waiting = new(ScheduleTarget.Start<Job>()) { Interval = Hour };

    private ActorsTestHost _host = null!;
    private bool _lacksJob;

    private ScheduleClient Schedules => _host.Client.Schedules;

    public async ValueTask InitializeAsync() => _host = SchemaHandler.Watch(
        await ActorsTestHost.StartAsync(actors => _ = _lacksJob ? actors.AddEntity<Alarm>() : actors.AddEntity<Alarm>().AddSaga<Job>()));

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task An_expression_that_Quartz_reads_differently_is_refused_until_it_has_a_dialect()
    {
        var weekdays = Counting with { Interval = null, Cron = "0 30 19 ? * 2-6" };

        var refused = await Assert.ThrowsAsync<ActorsException>(() => Schedules.PutAsync("evening", weekdays, Cancel));

        Assert.Contains("Set the dialect to 'quartz'", refused.Message, StringComparison.Ordinal);
        Assert.Null(await Schedules.DescribeAsync("evening", Cancel));
        var stored = await Schedules.PutAsync("evening", weekdays with { Dialect = CronDialect.Quartz }, Cancel);
        Assert.Contains("Monday to Friday", stored.Meaning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_registered_expression_that_Quartz_reads_differently_stops_the_start()
    {
        var weekdays = Counting with { Interval = null, Cron = "0 30 19 ? * 2-6" };

        var refused = await Assert.ThrowsAnyAsync<Exception>(
            () => ActorsTestHost.StartAsync(actors => actors.AddSchedule("evening", weekdays)));

        Assert.Contains("Set the dialect to 'quartz'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task Each_occurrence_sends_its_command_once_through_crashes_and_lost_commits()
    {
        await Schedules.PutAsync("count", Counting, Cancel);
        Func<Task>[] faults =
        [
            () => _host.RestartAsync(crash: true),
            () => Lose(() => _host.LoseReply("count")),
            () => Lose(() => _host.LoseChange("count")),
            () => Lose(() => _host.LoseReply("runs")),
            () => Lose(() => _host.LoseChange("runs")),
        ];
        foreach (var fault in faults)
        {
            await fault();
            await _host.AdvanceAsync(Hour);
            await _host.SettleAsync(cancellationToken: Cancel);
        }

        Assert.Equal((5, 5), (await CountAsync(), (await RunsAsync("count")).Count));

        static Task Lose(Action lose)
        {
            lose();
            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task After_downtime_it_runs_once_and_counts_what_it_has_missed()
    {
        var created = await Schedules.PutAsync("count", Counting, Cancel);

        await _host.AdvanceAsync(Hour * 4);

        var run = Assert.Single(await RunsAsync("count"));
        Assert.Equal((created.Next[3], 3, 1), (run.DueAt, run.Missed, await CountAsync()));
        Assert.Equal(["schedule-created", "schedule-runs-missed"], await EventsAsync());
    }

    [Fact]
    public async Task An_occurrence_is_skipped_until_the_last_saga_has_ended()
    {
        await Schedules.PutAsync("job", Waiting, Cancel);
        for (var hour = 0; hour < 3; hour++) await _host.AdvanceAsync(Hour);
        var busy = await Assert.ThrowsAsync<ActorsException>(() => ActAsync("job", ScheduleVerb.Run));
        Assert.Equal(ActorsErrorCode.ScheduleBusy, busy.Code);
        Assert.Equal("schedule-busy", Assert.Single((await _host.Client.GetOverviewAsync(Cancel)).ScheduleProblems).Code);

        var first = (await RunsAsync("job"))[^1];
        var saga = _host.Client.Sagas.Get<Job>(first.Id);
        await saga.SignalAsync("go", new Go(), Cancel);
        Assert.Equal(new Occurrence("job", first.DueAt), ActorsJson.Read<Occurrence>((await saga.ResultAsync(Cancel)).Input));
        await _host.AdvanceAsync(Hour);

        Assert.Equal("Done Skipped Skipped Done", string.Join(' ', (await RunsAsync("job")).Select(run => run.Status)));
        Assert.Equal(2, await _host.Client.Sagas.CountAsync(new ListSagas { Tag = "schedule:job" }, Cancel));
    }

    [Fact]
    public async Task A_schedule_that_allows_it_overlaps()
    {
        await Schedules.PutAsync("job", Waiting with { AllowsOverlap = true }, Cancel);
        for (var hour = 0; hour < 3; hour++) await _host.AdvanceAsync(Hour);
        Assert.Equal(3, await _host.Client.Sagas.CountAsync(new ListSagas { Tag = "schedule:job" }, Cancel));
    }

    [Fact]
    public async Task A_pause_leaves_occurrences_out_and_outlasts_a_replacement()
    {
        await Schedules.PutAsync("count", Counting, Cancel);
        await ActAsync("count", ScheduleVerb.Pause);
        Assert.Empty((await Schedules.PutAsync("count", Counting with { Interval = Hour * 2 }, Cancel)).Next);
        await _host.AdvanceAsync(Hour * 5);

        await ActAsync("count", ScheduleVerb.Resume);
        await _host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(0, await CountAsync());

        await _host.AdvanceAsync(Hour);
        Assert.Equal((1, 0), (await CountAsync(), (await RunsAsync("count"))[0].Missed));
    }

    [Fact]
    public async Task A_request_to_run_now_runs_once_and_keeps_the_next_occurrence()
    {
        var created = await Schedules.PutAsync("count", Counting, Cancel);
        var run = new ActOnSchedule(ScheduleVerb.Run) { RequestId = "now" };
        _host.LoseReply("count");

        await Schedules.ActAsync("count", run, Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);
        var repeated = await Schedules.ActAsync("count", run, Cancel);

        Assert.Equal((1, 1, created.Next[0]), (await CountAsync(), repeated.Runs.Length, repeated.Next[0]));
    }

    [Fact]
    public async Task A_refused_command_is_a_failed_run_and_the_schedule_continues()
    {
        await Schedules.PutAsync("ring", Counting with { Target = ScheduleTarget.Send("bell", new Ring("a", "refuse")) }, Cancel);
        for (var hour = 0; hour < 2; hour++) await _host.AdvanceAsync(Hour);

        Assert.Equal(["Failed silent", "Failed silent"], (await RunsAsync("ring")).Select(run => $"{run.Status} {run.Code}"));
        Assert.Equal(["schedule-created", "schedule-run-failed", "schedule-run-failed"], await EventsAsync());
    }

    [Fact]
    [SecondTier]
    public async Task A_run_waits_for_a_build_that_has_its_saga()
    {
        await Schedules.PutAsync("job", Waiting, Cancel);
        _lacksJob = true;
        await _host.RestartAsync();
        await _host.AdvanceAsync(Hour);
        var pending = Assert.Single(await RunsAsync("job"));
        Assert.Equal((ScheduleRunStatus.Pending, "unknown-saga-definition"), (pending.Status, pending.Code));

        _lacksJob = false;
        await _host.RestartAsync();
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(pending with { Status = ScheduleRunStatus.Done, Code = null, Detail = null }, Assert.Single(await RunsAsync("job")));
    }

    [Fact]
    public async Task A_deleted_schedule_runs_no_more()
    {
        await Schedules.PutAsync("count", Counting, Cancel);
        Assert.True(await Schedules.DeleteAsync("count", Cancel));
        await _host.AdvanceAsync(Hour);
        Assert.Equal((0, null), (await CountAsync(), await Schedules.DescribeAsync("count", Cancel)));
    }

    [Fact]
    public async Task Bad_input_is_refused_with_its_code_and_stores_nothing()
    {
        const string count = "'to':{'command':{'type':'counter','id':'c','name':'add','body':{'amount':1}}}";
        (string Body, string Code)[] cases =
        [
            ($"'cron':'0 0 30 2 *',{count}", "invalid-schedule"),
            ($"'cron':'0 2 * * *','timeZone':'Berlin',{count}", "invalid-schedule"),
            ($"'intervalSeconds':1e300,{count}", "invalid-schedule"),
            ($"'intervalSeconds':5,'dialect':'quartz',{count}", "invalid-schedule"),
            ($"'intervalSeconds':5,'endsAt':'01.02.2030 08:00',{count}", "invalid-schedule"),
            ($"'cron':'0 2 * * *','timeZone':'Europe/Berlin','endsAt':'2030-02-01',{count}", "invalid-schedule"),
            ($"'cron':'TZ=Asia/Tokyo 0 2 * * *','startsAt':'2030-02-01 08:00',{count}", "invalid-schedule"),
            ($"'cron':'0 2 * * *','dialect':'jenkins',{count}", "invalid-request"),
            ("'intervalSeconds':5,'to':{}", "invalid-schedule"),
            ("'intervalSeconds':5", "invalid-request"),
            ("'intervalSeconds':5,'to':{'saga':{'definition':'nothing'}}", "unknown-saga-definition"),
            ("'intervalSeconds':5,'to':{'saga':{'definition':'job','input':{'other':1}}}", "invalid-request"),
            ("'intervalSeconds':5,'to':{'command':{'type':'counter','id':'c','name':'add'}}", "invalid-command"),
            ("'intervalSeconds':5,'to':{'command':{'type':'counter','id':'a/b','name':'get'}}", "invalid-key"),
            ("'intervalSeconds':5,'to':{'command':{'type':'access-token','id':'c','name':'revoke'}}", "unknown-entity-type"),
        ];
        foreach (var (body, code) in cases) Assert.Equal((body, code), (body, (string?)(await PutAsync($"{{{body}}}")).Body["code"]));
        Assert.Empty((await Schedules.ListAsync(new ListSchedules(), Cancel)).Items);
    }

    [Fact]
    public async Task Over_HTTP_a_repeat_changes_nothing_and_secrets_are_hidden()
    {
        const string body = "{'cron':'@daily','to':{'command':{'type':'alarm','id':'a','name':'ring','body':{'note':'n','pin':'s3cret'}}}}";
        var (created, repeated) = (await PutAsync(body), await PutAsync(body));

        Assert.Equal((201, 200), (created.Status, repeated.Status));
        Assert.True(JsonNode.DeepEquals(created.Body, repeated.Body));
        var listed = await _host.Http.GetFromJsonAsync<JsonNode>("/v1/schedules", Cancel);
        Assert.Equal("***", (string?)listed!["items"]![0]!["to"]!["command"]!["body"]!["pin"]);
    }

    [Fact]
    public async Task A_schedule_of_another_dialect_runs_from_its_start_to_its_end_and_says_what_it_means()
    {
        var first = (await Schedules.PutAsync("probe", Counting with { Interval = null, Cron = "0 0 * * *" }, Cancel)).Next[1];
        await Schedules.DeleteAsync("probe", Cancel);
        var bounds = $"'startsAt':'{first:O}','endsAt':'{first.AddDays(1).ToOffset(Hour * 8):O}'";
        const string count = "'to':{'command':{'type':'counter','id':'runs','name':'add','body':{'amount':1}}}";

        var (_, created) = await PutAsync($"{{'cron':'0 8 ? * 1-7 *','dialect':'aws','timeZone':'China Standard Time',{bounds},{count}}}");
        for (var day = 0; day < 4; day++) await _host.AdvanceAsync(Hour * 24);

        var ended = await _host.Http.GetFromJsonAsync<JsonNode>("/v1/schedules/one", Cancel);
        Assert.StartsWith("At 08:00 every day (", (string?)created["meaning"], StringComparison.Ordinal);
        Assert.Equal(("active", "ended", 2), ((string?)created["status"], (string?)ended!["status"], await CountAsync()));
    }

    [Fact]
    [SecondTier]
    public async Task The_command_shows_the_meaning_and_the_doctor_names_a_schedule_that_has_ended_before_it_was_set()
    {
        var weekdays = Counting with { Interval = null, Cron = "0 30 19 ? * 2-6" };
        await Schedules.PutAsync("past", Counting with { EndsAt = DateTimeOffset.UnixEpoch.AddYears(50) }, Cancel);
        await Schedules.PutAsync("named", weekdays with { Dialect = CronDialect.Quartz }, Cancel);
        using var script = new Script();

        var output = await script.RunAsync(_host.Http.BaseAddress!, "actors schedule list; actors doctor | grep schedule");

        Assert.Matches(@"\nnamed .*At 19:30 on Monday to Friday \(UTC\)\n", output);
        Assert.Matches("problem +The schedule past may not run.*no occurrence left", output);
        Assert.DoesNotContain("schedule named", output, StringComparison.Ordinal);
    }

    [Fact]
    [SecondTier]
    public async Task A_registered_schedule_is_created_once_and_stays_paused_over_a_restart()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddSchedule<Job>("0 2 * * *", "Europe/Berlin"));
        await host.AdvanceAsync(Hour * 25);
        var paused = await host.Client.Schedules.ActAsync("job", new ActOnSchedule(ScheduleVerb.Pause), Cancel);

        await host.RestartAsync();

        var after = await host.Client.Schedules.DescribeAsync("job", Cancel);
        Assert.Equal((true, paused.Version, ScheduleRunStatus.Done), (after!.IsPaused, after.Version, after.Runs.Single().Status));
    }

    [Fact]
    public async Task A_silo_does_not_start_with_schedules_that_cannot_run()
    {
        var exception = await Assert.ThrowsAsync<OptionsValidationException>(() => ActorsTestHost.StartAsync(actors => actors
            .AddSchedule<Job>("0 0 30 2 *")
            .AddSchedule("ring", Counting with { Target = ScheduleTarget.Send("a", new Ring("a")) })
            .AddSchedule("input", Waiting with { Target = ScheduleTarget.Start<Job>(new Ring("a")) })
            .AddSchedule("twice", Counting)
            .AddSchedule("twice", Waiting)));

        string[] hints = ["never occurs", "Add the entity type 'alarm'", "'input' cannot run", "2 schedules are named 'twice'"];
        Assert.All(hints, hint => Assert.Contains(hint, exception.Message, StringComparison.Ordinal));
    }

    private Task<ScheduleDescription> ActAsync(string name, ScheduleVerb verb) => Schedules.ActAsync(name, new ActOnSchedule(verb), Cancel);

    private async Task<IReadOnlyList<ScheduleRun>> RunsAsync(string name) => (await Schedules.DescribeAsync(name, Cancel))!.Runs;

    private async Task<long> CountAsync() => (await _host.Client.Entities.Get<Counter>("runs").DescribeAsync(Cancel))?.State.Value ?? 0;

    private async Task<IEnumerable<string>> EventsAsync()
        => (await _host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = "schedule" }, Cancel)).Events.Select(one => one.Type);

    private async Task<(int Status, JsonNode Body)> PutAsync(string json)
    {
        using var content = new StringContent(json.Replace('\'', '"'), Encoding.UTF8, "application/json");
        using var response = await _host.Http.PutAsync(new Uri("/v1/schedules/one", UriKind.Relative), content, Cancel);
        return ((int)response.StatusCode, (await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))!);
    }

    public sealed record Go;

    [Saga("job")]
    public sealed class Job : SagaDefinition<Occurrence>
    {
        protected override void Build(SagaBuilder<Occurrence> saga) => saga.WaitFor<Go>("go", TimeSpan.FromDays(30));
    }
}
