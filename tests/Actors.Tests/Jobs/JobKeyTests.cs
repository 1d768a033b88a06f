using Actors.Feed;
using Actors.Jobs;
using Actors.Schedules;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Jobs.KeyHost;

namespace Actors.Tests.Jobs;

/// <summary>Jobs that are enqueued once while they wait.</summary>
public sealed class JobKeyTests(KeyHost node) : IClassFixture<KeyHost>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string _key = NewId();

    private static Schedule OtherSchedule => new(ScheduleTarget.Enqueue(new OtherModule.Sync("other"))) { Cron = "@yearly" };

    private JobHandle Job => node.Jobs.Get<Sync>(_key);

    private DateTimeOffset Now => node.Host.Services.GetRequiredService<TimeProvider>().GetUtcNow();

    private List<string> Texts => node.Runs.TextsOf(_key);

    [Fact]
    public async Task A_job_that_waits_is_kept_with_its_input_and_its_time()
    {
        var first = await KeepAsync("first", Hour);
        var second = await KeepAsync("second");
        await node.Host.SettleAsync(cancellationToken: Cancel);
        Assert.Empty(Texts);

        await AdvanceAsync(Hour);

        Assert.Equal((true, false), (first.IsCreated, second.IsCreated));
        Assert.Equal(["first"], Texts);
    }

    [Fact]
    public async Task A_replacement_moves_the_job_and_gives_it_its_input_and_tags()
    {
        await node.Jobs.EnqueueAsync(new Sync("first"), new() { Key = _key, Delay = Hour, Tags = [$"old-{_key}"] }, Cancel);
        var options = new JobOptions { Key = _key, Replace = true, Delay = 3 * Hour, Tags = [$"new-{_key}"] };
        Assert.False((await node.Jobs.EnqueueAsync(new Sync("second"), options, Cancel)).IsCreated);

        await AdvanceAsync(2 * Hour);
        Assert.Empty(Texts);
        Assert.Equal((0, 1), (await CountAsync($"old-{_key}"), await CountAsync($"new-{_key}")));
        await AdvanceAsync(Hour);
        Assert.Equal(["second"], Texts);
    }

    [Fact]
    public async Task A_replacement_without_a_time_runs_now()
    {
        await KeepAsync("later", Hour);

        await StopAsync(await ReplaceAsync("now"));

        Assert.Equal(["now"], Texts);
    }

    [Theory]
    [InlineData(false, "second")]
    [InlineData(true, "third")]
    public async Task Enqueues_while_the_job_runs_give_one_more_run(bool replaces, string expected)
    {
        await KeepAsync("hang");
        var running = await node.Runs.UntilAsync(_key, 1);

        var second = await EnqueueAsync("second", replaces, delay: null);
        var third = await EnqueueAsync("third", replaces, delay: null);
        var waiting = StopAsync(third);
        Assert.NotNull((await Job.DescribeAsync(Cancel)).NextRunAt);
        Assert.Equal(["hang"], Texts);
        running.Ended.SetResult();

        var ended = await waiting;
        Assert.Equal((JobStatus.Succeeded, _key, null), (ended.Status, ended.Key, ended.NextRunAt));
        Assert.Equal((true, false), (second.IsCreated, third.IsCreated));
        Assert.Equal(["hang", expected], Texts);
    }

    [Fact]
    public async Task A_key_runs_again_after_its_end_with_another_idempotency_key()
    {
        for (var run = 0; run < 3; run++)
        {
            var job = await KeepAsync("same");
            Assert.True(job.IsCreated);
            Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        }

        Assert.Equal(3, node.Runs.Of(_key).DistinctBy(run => run.IdempotencyKey).Count());
    }

    [Theory]
    [InlineData("throw", JobStatus.Retrying, "call-failed")]
    [InlineData("fail", JobStatus.Failed, "job-failed")]
    [InlineData("postpone", JobStatus.Scheduled, "postponed")]
    public async Task A_run_that_is_due_takes_the_place_of_one_that_has_not_succeeded(string text, JobStatus status, string code)
    {
        await UntilAsync(await KeepAsync(text), job => job.Status == status && job.Error?.Code == code);

        var mended = await KeepAsync("mended");

        Assert.True(mended.IsCreated);
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(mended)).Status);
        Assert.Equal([text, "mended"], Texts);
        var warning = $"{_key}' has not succeeded ({code})";
        Assert.Contains(node.Runs.Log.Entries, entry => entry.Text.Contains(warning, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_job_keeps_its_retries_and_stays_failed_until_the_next_run_is_due()
    {
        await UntilAsync(await KeepAsync("throw"), job => job.Status == JobStatus.Retrying);
        await KeepAsync("tomorrow", 24 * Hour);

        for (var retry = 0; retry < 2; retry++) await AdvanceAsync(Hour);
        Assert.Equal(JobStatus.Failed, (await Job.DescribeAsync(Cancel)).Status);
        await AdvanceAsync(22 * Hour);

        Assert.Equal(JobStatus.Succeeded, (await UntilAsync(Job, job => job.IsFinal)).Status);
        Assert.Equal(["throw", "throw", "throw", "tomorrow"], Texts);
    }

    [Theory]
    [InlineData("throw")]
    [InlineData("postpone")]
    public async Task A_replacement_moves_a_job_that_waits_for_another_attempt(string text)
    {
        await UntilAsync(await KeepAsync(text), job => job.NextAttemptAt is not null);
        await ReplaceAsync("moved", 48 * Hour);

        await AdvanceAsync(30 * Hour);
        Assert.Equal([text], Texts);
        await AdvanceAsync(18 * Hour);

        Assert.Equal([text, "moved"], Texts);
    }

    [Fact]
    public async Task A_cancellation_drops_the_run_that_follows_but_not_a_later_one()
    {
        await KeepAsync("hang on");
        var running = await node.Runs.UntilAsync(_key, 1);
        await KeepAsync("dropped");
        await Job.CancelAsync(cancellationToken: Cancel);
        await KeepAsync("dropped too");
        await Job.CancelAsync(cancellationToken: Cancel);

        await KeepAsync("later");
        running.Ended.SetCanceled(Cancel);

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(Job)).Status);
        Assert.Equal(["hang on", "later"], Texts);
    }

    [Fact]
    public async Task The_repeat_of_a_cancellation_that_came_too_late_spares_the_next_run()
    {
        await StopAsync(await KeepAsync("first"));
        var cancel = $"jobs/sync/{_key}/actions/cancel";
        Assert.Equal(409, (await node.Host.PostAsync(cancel, json: null, requestId: "once")).Status);
        await KeepAsync("second", Hour);

        await node.Host.PostOkAsync(cancel, requestId: "once");

        Assert.Equal(JobStatus.Scheduled, (await Job.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task A_late_repeat_brings_back_no_input_and_adds_no_run()
    {
        const string Request = """{"input":{"text":"old"},"replace":true,"delaySeconds":3600}""";
        await node.Host.PostOkAsync($"jobs/sync/{_key}/runs", Request, requestId: "once");
        await StopAsync(await ReplaceAsync("new"));

        var repeat = await node.Host.PostOkAsync($"jobs/sync/{_key}/runs", Request, requestId: "once");
        await AdvanceAsync(Hour);

        Assert.True((bool)repeat!["created"]!);
        Assert.Equal(["new"], Texts);
    }

    [Fact]
    public async Task An_enqueue_whose_reply_is_lost_has_still_created_its_one_run()
    {
        await StopAsync(await KeepAsync("first"));
        node.Host.LoseReply(_key);

        var second = await KeepAsync("second");
        await node.Host.SettleAsync(cancellationToken: Cancel);

        Assert.True(second.IsCreated);
        Assert.Equal(["first", "second"], Texts);
    }

    [Fact]
    public async Task The_users_of_a_tenant_share_a_key()
    {
        using var tenant = ActorsContext.Set("tenant", "acme");
        using (ActorsContext.Set("user", "ada")) await KeepAsync("hang");
        var running = await node.Runs.UntilAsync(_key, 1);
        using (ActorsContext.Set("user", "ada")) await KeepAsync("of ada");
        using (ActorsContext.Set("user", "bob")) await ReplaceAsync("of bob");

        running.Ended.SetResult();
        await StopAsync(Job);

        using var asOperator = ActorsContext.Leave();
        Assert.Equal(["hang", "of bob"], Texts);
        var events = await node.Host.Client.Events.ReadAsync(new ReadFeed { Kind = "saga/sync", Prefix = _key, After = "" }, Cancel);
        Assert.Equal(
            ["saga-started ada", "saga-completed ada", "saga-started bob", "saga-completed bob"],
            events.Events.Select(one => $"{one.Type} {one.Context["user"]}"));
    }

    [Fact]
    public async Task Contexts_without_a_tenant_share_a_key_with_a_warning()
    {
        using (ActorsContext.Set("company", "acme")) await KeepAsync("of acme", Hour);
        using (ActorsContext.Set("company", "bolt")) await StopAsync(await ReplaceAsync("of bolt"));

        Assert.Equal(["of bolt"], Texts);
        Assert.Contains(node.Runs.Log.Entries, entry => entry.Text.Contains("in two contexts (company)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_key_takes_over_an_id_only_after_its_job_has_ended()
    {
        var first = await node.Jobs.EnqueueAsync(new Sync("by id"), new() { Id = _key, Delay = Hour }, Cancel);
        var refused = await Assert.ThrowsAsync<ActorsException>(() => ReplaceAsync("too early"));
        await AdvanceAsync(Hour);
        var repeat = await node.Jobs.EnqueueAsync(new Sync("by id"), new() { Id = _key }, Cancel);

        await StopAsync(await KeepAsync("by key"));

        Assert.Equal((true, false, ActorsErrorCode.SagaInputDiffers), (first.IsCreated, repeat.IsCreated, refused.Code));
        Assert.Equal(["by id", "by key"], Texts);
    }

    [Fact]
    public async Task The_next_run_frees_the_lock_of_the_former_and_waits_for_its_own()
    {
        var (own, busy) = (NewId(), NewId());
        var other = await node.Jobs.EnqueueAsync(new HeldSync("hang", busy), cancellationToken: Cancel);
        var job = await node.Jobs.EnqueueAsync(new HeldSync("hang", own), new() { Key = _key }, Cancel);
        var (blocking, running) = (await node.Runs.UntilAsync(other.Id, 1), await node.Runs.UntilAsync(_key, 1));
        await node.Jobs.EnqueueAsync(new HeldSync("next", busy), new() { Key = _key }, Cancel);

        running.Ended.SetResult();
        await StopAsync(await node.Jobs.EnqueueAsync(new HeldSync("free", own), cancellationToken: Cancel));
        Assert.Equal(["hang"], Texts);
        blocking.Ended.SetResult();

        await StopAsync(job);
        Assert.Equal(["hang", "next"], Texts);
    }

    [Fact]
    public async Task A_run_that_follows_survives_a_crash_behind_the_one_that_is_repeated()
    {
        await KeepAsync("hang");
        await node.Runs.UntilAsync(_key, 1);
        await KeepAsync("next");

        await node.Host.RestartAsync(crash: true);
        var advancing = node.Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        (await node.Runs.UntilAsync(_key, 2)).Ended.SetResult();
        await advancing;

        await StopAsync(Job);
        Assert.Equal(["hang", "hang", "next"], Texts);
    }

    [Fact]
    public async Task A_handler_enqueues_under_a_key()
    {
        var desk = node.Host.Client.Entities.Get<Desk>(_key);
        await desk.ExecuteAsync(new AskForSync(_key, "first"), cancellationToken: Cancel);
        await desk.ExecuteAsync(new AskForSync(_key, "second"), cancellationToken: Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);

        await AdvanceAsync(Hour);

        Assert.Equal(["second"], Texts);
    }

    [Fact]
    public async Task A_purge_finds_the_run_that_follows_by_its_tag()
    {
        await KeepAsync("hang");
        await node.Runs.UntilAsync(_key, 1);
        await node.Jobs.EnqueueAsync(new Sync("next"), new() { Key = _key, Tags = [_key] }, Cancel);

        Assert.Equal(1, await CountAsync(_key));
        await Job.CancelAsync(cancellationToken: Cancel);
        await StopAsync(Job);
    }

    [Theory]
    [InlineData("both", "both a key and an id")]
    [InlineData("no key", "Only a job with a key")]
    [InlineData("long", "job key")]
    [InlineData("empty", "job key")]
    [InlineData("slash", "job key")]
    [InlineData("negative", "Use 0 s to 365 days")]
    public async Task Wrong_options_are_refused(string mistake, string expected)
    {
        var options = mistake switch
        {
            "both" => new JobOptions { Key = _key, Id = _key },
            "no key" => new JobOptions { Id = _key, Replace = true },
            "long" => new JobOptions { Key = new string('k', 513) },
            "empty" => new JobOptions { Key = "" },
            "slash" => new JobOptions { Key = "a/b" },
            _ => new JobOptions { Key = _key, Delay = -Hour },
        };

        var refused = await Assert.ThrowsAsync<ActorsException>(() => node.Jobs.EnqueueAsync(new Sync("never"), options, Cancel));

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_input_of_another_type_with_the_same_name_runs_and_replaces_nothing()
    {
        await KeepAsync("own", Hour);
        Func<Task>[] ways =
        [
            () => node.Jobs.EnqueueAsync(new OtherModule.Sync("other"), cancellationToken: Cancel),
            () => node.Jobs.EnqueueAsync(new OtherModule.Sync("other"), new() { Key = _key, Replace = true }, Cancel),
            () => node.Host.Client.Entities.Get<Desk>(_key).ExecuteAsync(new AskForOtherSync(), cancellationToken: Cancel),
            () => node.Host.Client.Schedules.PutAsync("other", OtherSchedule, cancellationToken: Cancel),
        ];

        foreach (var way in ways)
        {
            var refused = await Assert.ThrowsAnyAsync<ActorsException>(way);
            Assert.Matches(@"takes \S*KeyHost.Sync, and not \S*OtherModule.Sync", refused.Message);
        }

        await AdvanceAsync(Hour);
        Assert.Equal(["own"], Texts);
        Assert.DoesNotContain(node.Runs.All, run => run.Text == "other");
    }

    [Fact]
    public async Task A_moved_or_copied_input_runs_the_job_unless_it_has_other_members()
    {
        var (request, _) = JobRequest.Read(new Sync("moved"), new() { Id = _key }, Now);
        var moved = request with { InputType = "Web.Sync, Web" };

        await Assert.ThrowsAsync<ActorsException>(() => node.Jobs.EnqueueAsync(moved with { Input = """{"feed":7}""" }, at: null, Cancel));
        await node.Jobs.EnqueueAsync(moved, at: null, Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["moved"], Texts);
    }

    [Fact]
    public async Task A_time_that_has_passed_means_now_also_in_a_repeat()
    {
        var options = new JobOptions { Id = _key, At = Now - 3 * Hour };

        var job = await StopAsync(await node.Jobs.EnqueueAsync(new Sync("late"), options, Cancel));

        Assert.Equal((JobStatus.Succeeded, job.EnqueuedAt), (job.Status, job.DueAt));
        Assert.False((await node.Jobs.EnqueueAsync(new Sync("late"), options, Cancel)).IsCreated);
    }

    private async Task AdvanceAsync(TimeSpan time)
    {
        await node.Host.AdvanceAsync(time);
        await node.Host.SettleAsync(cancellationToken: Cancel);
    }

    private Task<long> CountAsync(string tag) => node.Jobs.CountAsync(new ListJobs { Tag = tag }, Cancel);

    private Task<JobHandle> KeepAsync(string text, TimeSpan? delay = null) => EnqueueAsync(text, replaces: false, delay);

    private Task<JobHandle> ReplaceAsync(string text, TimeSpan? delay = null) => EnqueueAsync(text, replaces: true, delay);

    private Task<JobHandle> EnqueueAsync(string text, bool replaces, TimeSpan? delay)
        => node.Jobs.EnqueueAsync(new Sync(text), new() { Key = _key, Replace = replaces, Delay = delay }, Cancel);
}
