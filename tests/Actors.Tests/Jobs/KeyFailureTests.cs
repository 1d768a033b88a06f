using System.Net.Http.Json;
using Actors.Feed;
using Actors.Jobs;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Jobs.KeyHost;

namespace Actors.Tests.Jobs;

/// <summary>What operators do to the runs of a key, and see of them. Each test has its own node, because it counts the class.</summary>
public sealed class KeyFailureTests : IAsyncLifetime
{
    private const string Key = "key";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly Syncs _runs = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(_runs.AddTo);

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_method_whose_lock_was_broken_does_not_decide_the_next_run()
    {
        var job = await EnqueueAsync(new HeldSync("hang on", "lock"));
        var running = await _runs.UntilAsync(Key, 1);
        var token = (await _host.Client.Locks.DescribeAsync("lock", null, Cancel)).Holders[0].FencingToken;
        await _host.Client.Locks.BreakAsync("lock", token, "It hangs.", Cancel);

        await EnqueueAsync(new HeldSync("second", "lock"));
        running.Ended.SetResult();

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        Assert.Equal(["hang on", "second"], _runs.TextsOf(Key));
    }

    [Fact]
    public async Task A_key_that_always_throws_fails_although_it_is_enqueued_again_and_again()
    {
        for (var attempt = 1; attempt <= 3; attempt++)
        {
            await UntilAsync(await EnqueueAsync(new Sync("throw")), job => job.FailedAttempts.Length == attempt);
        }

        Assert.Equal(JobStatus.Failed, (await Jobs.Get<Sync>(Key).DescribeAsync(Cancel)).Status);
        var events = await _host.Client.Events.ReadAsync(new ReadFeed { Kind = "saga/sync", After = "" }, Cancel);
        Assert.Single(events.Events, one => one.Type == "saga-stuck");
    }

    [Fact]
    public async Task Neither_a_wait_nor_the_cancellation_of_all_failed_jobs_takes_the_next_run_for_the_failed_one()
    {
        await StopAsync(await EnqueueAsync(new Sync("fail")));
        var waiting = StopAsync(await EnqueueAsync(new Sync("mended"), Hour));

        using var reply = await _host.Http.PostAsJsonAsync("/v1/jobs/actions/cancel?name=sync&status=failed", new { }, Cancel);
        await _host.AdvanceAsync(Hour);

        Assert.Contains("Another run of its key follows", await reply.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        Assert.Equal(JobStatus.Succeeded, (await waiting).Status);
    }

    [Fact]
    public async Task A_run_with_other_tags_is_scheduled_and_has_none_of_the_former_errors()
    {
        var job = await Jobs.EnqueueAsync(new Sync("throw"), new() { Key = Key, Tags = ["customer:ada"] }, Cancel);
        await UntilAsync(job, found => found.Status == JobStatus.Retrying);

        await EnqueueAsync(new Sync("later"), Hour);

        var next = await job.DescribeAsync(Cancel);
        Assert.Equal((JobStatus.Scheduled, 1, null, null), (next.Status, next.Attempts, next.Error, next.StackTrace));
        Assert.Empty(next.FailedAttempts);
    }

    [Fact]
    public async Task A_caller_without_a_tenant_runs_the_key_of_a_tenant_again()
    {
        using (ActorsContext.Set("tenant", "acme")) await StopAsync(await EnqueueAsync(new Sync("fail")));

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(await EnqueueAsync(new Sync("mended")))).Status);
    }

    [Fact]
    public async Task The_rate_counts_a_run_that_another_follows()
    {
        await EnqueueAsync(new Sync("hang"));
        var running = await _runs.UntilAsync(Key, 1);
        var job = await EnqueueAsync(new Sync("next"));
        running.Ended.SetResult();
        await StopAsync(job);

        await Eventually.HoldsAsync(async () => (await DescribeClassAsync("sync")).SucceededPerMinute.Sum() == 2, "both are counted");
    }

    [Fact]
    public async Task A_job_that_is_retried_has_waited_only_since_then()
    {
        var failed = await Jobs.EnqueueAsync(new HeldSync("fail", "lock"), cancellationToken: Cancel);
        await StopAsync(failed);
        await _host.SettleAsync(cancellationToken: Cancel);
        await _host.AdvanceAsync(5 * Hour);
        await Jobs.PauseAsync("held-sync", cancellationToken: Cancel);

        await failed.RetryAsync(cancellationToken: Cancel);

        var jobs = await Eventually.ReadAsync(() => DescribeClassAsync("held-sync"), found => found.Waiting == 1, "it waits");
        Assert.InRange(jobs.Age!.Value, TimeSpan.Zero, Hour);
    }

    [Fact]
    public async Task A_replacement_leaves_a_job_its_place_in_the_line_of_its_lock()
    {
        var request = new AcquireLock { RequestId = "other", Owner = "other", Ttl = Hour };
        var lease = await _host.Client.Locks.AcquireLeaseAsync("lock", request, TimeSpan.Zero, Cancel);
        var job = await EnqueueAsync(new HeldSync("old", "lock"));
        await Eventually.HoldsAsync(IsInLineAsync, "the job is in the line");
        await _host.SettleAsync(cancellationToken: Cancel);

        await EnqueueAsync(new HeldSync("new", "lock"));
        Assert.True(await IsInLineAsync());
        await _host.Client.Locks.ReleaseLeaseAsync("lock", lease.LeaseId, Cancel);
        await StopAsync(job);

        Assert.Equal(["new"], _runs.TextsOf(Key));

        async Task<bool> IsInLineAsync() => (await _host.Client.Locks.DescribeAsync("lock", null, Cancel)).Waiting == 1;
    }

    private async Task<JobStatistics> DescribeClassAsync(string name)
        => (await _host.Client.JobStatistics.ListAsync(Cancel)).Single(one => one.Name == name);

    private Task<JobHandle> EnqueueAsync(object input, TimeSpan? delay = null)
        => Jobs.EnqueueAsync(input, new() { Key = Key, Replace = true, Delay = delay }, Cancel);
}
