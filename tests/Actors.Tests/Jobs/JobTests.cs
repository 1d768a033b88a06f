using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

[Collection(nameof(JobHost))]
public sealed class JobTests(JobHost host)
{
    private static readonly Work Succeeds = (_, _, _) => Task.CompletedTask;
    private static readonly Work Throws = (_, _, _) => throw new IOException("No mail server.", new FormatException("Bad greeting."));

    public static TheoryData<object, JobOptions?, string> BadJobs => new()
    {
        { new Unregistered(), null, "Unknown job 'unregistered'. The jobs of this silo are: fragile, hasty, letter, limited, solo." },
        { new Scripted(new Scripts(), new Tenant()), null, "Scripted is the class of a job" },
        { new[] { new Letter() }, null, "The type Letter[] cannot name a job" },
        { new LikeSaga(), null, "Unknown job 'onboard'" },
        { new Letter(new string('x', 300_000)), null, "store large data elsewhere" },
        { new Letter(), new() { At = DateTimeOffset.MaxValue }, "a year ahead" },
        { new Letter(), new() { At = DateTimeOffset.MaxValue }, "at most a year ahead" },
        { new Letter(), new() { Delay = TimeSpan.FromSeconds(-1) }, "Use 0 s to 365 days" },
        { new Letter(), new() { Delay = TimeSpan.MaxValue }, "Use 0 s to 365 days" },
        { new Letter(), new() { Delay = TimeSpan.Zero, At = DateTimeOffset.UnixEpoch }, "Set only one" },
        { new Letter(), new() { Id = "a/b" }, "Invalid job id" },
    };

    [Fact]
    public async Task A_job_is_retried_with_one_key_until_it_succeeds()
    {
        ConcurrentQueue<JobContext> attempts = [];
        var job = await host.EnqueueAsync(new Fragile(), (attempt, _, _) =>
        {
            attempts.Enqueue(attempt);
            return attempt.Attempt == 1 ? throw new IOException() : Task.CompletedTask;
        });

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        Assert.Equal([1, 2], attempts.Select(attempt => attempt.Attempt));
        Assert.Single(attempts.Select(attempt => attempt.IdempotencyKey).Distinct());
    }

    [Fact]
    public async Task A_job_that_keeps_failing_waits_with_its_exception_and_can_be_retried_days_later()
    {
        var job = await host.EnqueueAsync(new Fragile(), Throws);

        var failed = await StopAsync(job);
        Assert.Equal((JobStatus.Failed, 2), (failed.Status, failed.Attempts));
        Assert.Equal("IOException: No mail server. ---> FormatException: Bad greeting.", failed.Error!.Detail);
        await Eventually.HoldsAsync(
            () => host.Log.Entries.Any(entry => entry.Exception is IOException && job.Id.Equals(entry.Scope.GetValueOrDefault("JobId"))));

        await host.Host.AdvanceAsync(TimeSpan.FromDays(3));
        host.Script.Work[job.Id] = Succeeds;
        await job.RetryAsync(cancellationToken: Cancel);
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_job_that_gives_up_fails_at_once_and_is_not_compensated(bool refuses)
    {
        Exception bounced = refuses ? new StepRefusedException("bounced", "It bounced.") : new JobFailedException("It bounced.");
        var job = await host.EnqueueAsync(new Letter(), (_, _, _) => throw bounced);

        var failed = await StopAsync(job);

        Assert.Equal((JobStatus.Failed, 1, "It bounced."), (failed.Status, failed.Attempts, failed.Error!.Detail));
    }

    [Fact]
    public async Task A_failed_job_can_be_retried_with_a_corrected_input()
    {
        var job = await host.EnqueueAsync(new Fragile("wrong"), Throws);
        await StopAsync(job);
        host.Script.Work[job.Id] = Succeeds;

        await host.Host.RetryWithInputAsync(job, """{"text":"right"}""");

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        Assert.Equal(["wrong", "wrong", "right"], host.Script.CallsOf(job.Id));
    }

    [Fact]
    public async Task A_delayed_job_runs_at_its_time_and_knows_it()
    {
        DateTimeOffset? dueAt = null;
        var job = await host.EnqueueAsync(
            new Letter(), (run, _, _) => Task.FromResult(dueAt = run.DueAt), new() { Delay = TimeSpan.FromDays(2) });

        await host.Host.AdvanceAsync(TimeSpan.FromHours(47));
        var scheduled = await job.DescribeAsync(Cancel);
        Assert.Equal(JobStatus.Scheduled, scheduled.Status);

        await host.Host.AdvanceAsync(TimeSpan.FromHours(2));
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        Assert.Equal(scheduled.DueAt, dueAt);
    }

    [Fact]
    public async Task A_retry_runs_a_scheduled_job_now()
    {
        var job = await host.EnqueueAsync(new Letter(), Succeeds, new() { Delay = TimeSpan.FromDays(300) });

        await job.RetryAsync(cancellationToken: Cancel);

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
    }

    [Fact]
    public async Task A_cancelled_job_never_runs_and_its_id_cannot_be_used_in_silence()
    {
        var options = new JobOptions { Id = NewId(), Delay = TimeSpan.FromHours(1) };
        var job = await host.EnqueueAsync(new Letter(), Succeeds, options);

        Assert.Equal(JobStatus.Cancelled, (await job.CancelAsync(cancellationToken: Cancel)).Status);
        await host.Host.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Empty(host.Script.CallsOf(job.Id));
        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(new Letter(), options, Cancel));
        Assert.Contains("was cancelled", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancellation_signals_the_token_of_a_running_job()
    {
        var job = await host.EnqueueAsync(new Letter(), (_, _, token) => Task.Delay(Timeout.Infinite, token));
        await Eventually.HoldsAsync(() => host.Script.CallsOf(job.Id).Length == 1);

        await job.CancelAsync("No longer needed.", Cancel);

        var ended = await StopAsync(job);
        Assert.Equal((JobStatus.Cancelled, "No longer needed."), (ended.Status, ended.Error!.Detail));
        Assert.Single(host.Script.CallsOf(job.Id));
    }

    [Fact]
    public async Task A_job_that_ignores_its_cancellation_keeps_its_place_and_is_shown_as_succeeded()
    {
        var (key, finish) = (NewId(), new TaskCompletionSource());
        var job = await host.EnqueueAsync(new Limited(key), (_, _, _) => finish.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(job.Id).Length == 1);
        var next = await host.EnqueueAsync(
            new Limited(key), (_, _, _) => finish.Task.IsCompleted ? finish.Task : throw new JobFailedException(""));

        Assert.Equal(JobStatus.Running, (await job.CancelAsync(cancellationToken: Cancel)).Status);
        await UntilAsync(next, waiting => waiting.Status == JobStatus.Scheduled);
        finish.SetResult();

        var ended = await StopAsync(job);
        Assert.Equal((JobStatus.Succeeded, SagaErrorCodes.Cancelled), (ended.Status, ended.Error!.Code));
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(next)).Status);
    }

    [Fact]
    public async Task A_second_cancellation_of_a_running_job_changes_nothing()
    {
        var finish = new TaskCompletionSource();
        var job = await host.EnqueueAsync(new Limited(NewId()), (_, _, _) => finish.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(job.Id).Length == 1);

        await job.CancelAsync("first", Cancel);
        await job.CancelAsync("second", Cancel);
        finish.SetCanceled(Cancel);

        var ended = await StopAsync(job);
        Assert.Equal(JobStatus.Cancelled, ended.Status);
        Assert.Contains("first", ended.Error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_that_ignores_its_timeout_is_not_run_beside_itself_and_says_so()
    {
        var finish = new TaskCompletionSource();
        var job = await host.EnqueueAsync(new Hasty(), (_, _, _) => finish.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(job.Id).Length == 1);

        // No read is under way while the clock jumps, or it would time out.
        await Eventually.StepAsync(
            async () => (await job.DescribeAsync(Cancel)).Error is not null, () => host.Host.AdvanceAsync(TimeSpan.FromMinutes(1)));
        var shown = await job.DescribeAsync(Cancel);
        finish.SetResult();
        await StopAsync(job);

        Assert.Contains("still runs", shown.Error!.Detail, StringComparison.Ordinal);
        Assert.Single(host.Script.CallsOf(job.Id));
    }

    [Fact]
    public async Task A_job_that_retries_or_has_failed_lets_others_pass_and_still_runs_out_of_attempts()
    {
        var (key, finish) = (NewId(), new TaskCompletionSource());
        var failing = await host.EnqueueAsync(new Limited(key), Throws);
        await UntilAsync(failing, job => job.Status == JobStatus.Retrying);
        var second = await host.EnqueueAsync(new Limited(key), (_, _, _) => finish.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(second.Id).Length == 1);

        // Its next attempt must wait for the lock.
        await host.Host.AdvanceAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(JobStatus.Retrying, (await failing.DescribeAsync(Cancel)).Status);
        Assert.Single(host.Script.CallsOf(failing.Id));
        finish.SetResult();

        Assert.Equal(JobStatus.Failed, (await StopAsync(failing)).Status);
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(await host.EnqueueAsync(new Limited(key), Succeeds))).Status);
    }

    [Fact]
    public async Task A_job_that_waits_for_a_slot_is_scheduled_and_runs_when_it_has_one()
    {
        var (first, second) = (new TaskCompletionSource(), new TaskCompletionSource());
        var running = await host.EnqueueAsync(new Solo(), (_, _, _) => first.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(running.Id).Length == 1);
        var waiting = await host.EnqueueAsync(new Solo(), (_, _, _) => second.Task);

        await UntilAsync(waiting, job => job.Status == JobStatus.Scheduled);
        first.SetResult();
        await Eventually.HoldsAsync(() => host.Script.CallsOf(waiting.Id).Length == 1);

        Assert.Equal(JobStatus.Running, (await waiting.DescribeAsync(Cancel)).Status);
        second.SetResult();
        await StopAsync(waiting);
    }

    [Fact]
    public async Task A_method_keeps_its_slot_although_a_write_of_its_job_is_lost()
    {
        var finish = new TaskCompletionSource();
        var running = await host.EnqueueAsync(new Solo(), (_, _, _) => finish.Task);
        await Eventually.HoldsAsync(() => host.Script.CallsOf(running.Id).Length == 1);
        var next = await host.EnqueueAsync(
            new Solo(), (_, _, _) => finish.Task.IsCompleted ? finish.Task : throw new JobFailedException(""));
        await UntilAsync(next, job => job.Status == JobStatus.Scheduled);

        // The silo notes regularly that it still runs the job.
        host.Host.LoseChange(running.Id);
        await host.Host.AdvanceAsync(TimeSpan.FromSeconds(10));
        await host.Host.AdvanceAsync(TimeSpan.FromMinutes(1));
        finish.SetResult();

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(next)).Status);
        Assert.Equal(JobStatus.Succeeded, (await StopAsync(running)).Status);
    }

    [Fact]
    public async Task A_schedule_that_another_context_replaces_is_reported()
    {
        var name = $"digest-{NewId()}";
        var digest = new Schedule(ScheduleTarget.Enqueue(new Letter())) { Cron = "0 0 29 2 *" };
        foreach (var company in new[] { "acme", "acme", "globex" })
        {
            using (ActorsContext.Set("company", company)) await host.Host.Client.Schedules.PutAsync(name, digest, Cancel);
        }

        Assert.Single(host.Log.Entries, entry => entry.Text.Contains($"'{name}' had the context", StringComparison.Ordinal));
        await host.Host.Client.Schedules.DeleteAsync(name, Cancel);
    }

    [Fact]
    public async Task Observers_see_progress_and_the_last_report_stays()
    {
        var seen = new TaskCompletionSource();
        var job = await host.EnqueueAsync(new Letter(), async (run, _, _) =>
        {
            run.ReportProgress(40, "Reading");
            await seen.Task;
            for (var percent = 41; percent <= 101; percent++) run.ReportProgress(percent);
        });

        var running = await UntilAsync(job, one => one.Progress is not null);
        seen.SetResult();

        Assert.Equal((JobStatus.Running, new JobProgress(40, "Reading")), (running.Status, running.Progress));
        Assert.Equal(new JobProgress(100, null), (await StopAsync(job)).Progress);
    }

    [Fact]
    public async Task A_repeat_finds_the_first_job_unless_it_asks_for_something_else()
    {
        var options = new JobOptions { Id = NewId() };
        await StopAsync(await host.EnqueueAsync(new Letter(), Succeeds, options));

        await host.Jobs.EnqueueAsync(new Letter(), options, Cancel);
        await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(new Letter("other"), options, Cancel));
        var later = options with { At = (await host.Jobs.Get<Letter>(options.Id).DescribeAsync(Cancel)).DueAt.AddDays(1) };
        await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(new Letter(), later, Cancel));
        using var tenant = ActorsContext.Set("tenant", "other");
        await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(new Letter(), options, Cancel));

        Assert.Single(host.Script.CallsOf(options.Id));
    }

    [Theory]
    [MemberData(nameof(BadJobs), DisableDiscoveryEnumeration = true)]
    public async Task A_job_that_cannot_run_is_refused(object input, JobOptions? options, string message)
    {
        var refused = await Assert.ThrowsAsync<ActorsException>(() => host.Jobs.EnqueueAsync(input, options, Cancel));

        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }
}
