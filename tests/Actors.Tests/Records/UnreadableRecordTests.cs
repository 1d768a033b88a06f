using Actors.Jobs;
using Actors.Sagas;
using Actors.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobHost;
using static Actors.Tests.Records.BadRecordHost;

namespace Actors.Tests.Records;

/// <summary>Scans and queues pass over a row that cannot be read, a finding names it, and an operator can remove it.</summary>
public sealed class UnreadableRecordTests(BadRecordHost node) : IClassFixture<BadRecordHost>
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(Damaged)]
    [InlineData("{}")]
    [InlineData(Undecryptable)]
    public async Task A_job_leaves_the_front_of_the_queue_and_can_be_cancelled(string state)
    {
        var bad = await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Delay = Hour });
        var behind = await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Delay = Hour });
        await node.DamageAsync("saga/solo", bad.Id, state);

        await node.Host.AdvanceAsync(Hour);

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(behind)).Status);
        await Eventually.HoldsAsync(async () => (await node.Store.Queue.CountAsync(0, "saga/solo", Cancel)).Ready == 0);
        await node.UntilReportedAsync(bad.Id);
        Assert.Equal(JobStatus.Cancelled, (await bad.CancelAsync(cancellationToken: Cancel)).Status);
        await node.UntilReportedAsync(bad.Id, isReported: false);
    }

    [Fact]
    public async Task A_job_that_was_passed_over_runs_once_it_can_be_read()
    {
        var job = await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Delay = Hour });
        var intact = (await node.Store.ReadAsync(RecordKey.Create("saga/solo", job.Id), Cancel)).Record!.State;
        await node.DamageAsync("saga/solo", job.Id, Damaged);
        await node.Host.AdvanceAsync(Hour);
        await node.UntilReportedAsync(job.Id);

        await node.DamageAsync("saga/solo", job.Id, intact);
        await node.Host.AdvanceAsync(Hour);

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(job)).Status);
        await node.UntilReportedAsync(job.Id, isReported: false);
    }

    [Fact]
    public async Task A_job_that_is_damaged_while_it_runs_holds_no_other_back()
    {
        node.Script.Work["running"] = (_, _, _) => node.DamageAsync("saga/solo", "running", Undecryptable);
        var bad = await node.Client.Jobs.EnqueueAsync(new Solo(), new() { Id = "running" }, Cancel);
        await node.UntilReportedAsync("solo/running");

        Assert.Equal(JobStatus.Succeeded, (await StopAsync(await node.EnqueueAsync(new Solo(), () => { }))).Status);
        await bad.CancelAsync(cancellationToken: Cancel);
    }

    [Fact]
    public async Task A_tenant_cannot_cancel_a_job_whose_owner_cannot_be_read()
    {
        var bad = await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Delay = Hour });
        await node.DamageAsync("saga/solo", bad.Id, Damaged);

        using (ActorsContext.SetTenant("acme")) await Assert.ThrowsAsync<ActorsException>(() => bad.CancelAsync(null, Cancel));

        Assert.Equal(Damaged, (await node.Store.ReadAsync(RecordKey.Create("saga/solo", bad.Id), Cancel)).Record!.State);
        await bad.CancelAsync(cancellationToken: Cancel);
    }

    [Theory]
    [InlineData("saga/solo", "job-succeeded", true, "POST", "sagas/solo/{0}/purge")]
    [InlineData("saga/solo", "job-failed", false, "POST", "jobs/solo/{0}/actions/cancel")]
    [InlineData("saga/quoting", "running", true, "POST", "sagas/quoting/{0}/purge")]
    [InlineData("entity/box", "present", true, "POST", "entities/box/{0}/purge")]
    [InlineData("schedule", "failing", true, "DELETE", "schedules/{0}")]
    [InlineData("subscription", "active", false, "DELETE", "subscriptions/{0}")]
    [InlineData("job-class", "", false, "POST", "job-classes/{0}/actions/resume")]
    public async Task A_record_is_reported_until_an_operator_removes_it(string kind, string status, bool isDue, string method, string route)
    {
        var id = $"a{NewId()}";
        await node.PutAsync(kind, id, Damaged, status, isDue ? DueChange.In(TimeSpan.Zero) : DueChange.Never);
        await node.UntilReportedAsync(id);

        var path = route.Replace("{0}", id, StringComparison.Ordinal);
        var (code, answer) = await node.Host.Http.RequestJsonAsync(new HttpMethod(method), $"/v1/{path}");

        Assert.True(code < 300, $"{answer}");
        await node.UntilReportedAsync(id, isReported: false);
    }

    [Theory]
    [InlineData("lock", "", "locks")]
    [InlineData("role", "free", "roles")]
    [InlineData("session", "open", "sessions")]
    [InlineData("job-class", "", "job-classes")]
    [InlineData("entity/box", "present", "entities/box")]
    [InlineData("schedule", "", "schedules")]
    [InlineData("subscription", "active", "subscriptions")]
    [InlineData("saga/quoting", "completed", "sagas")]
    [InlineData("saga/quoting", "completed", "sagas?order=started-last&view=summary")]
    [InlineData("saga/fragile", "job-succeeded", "jobs?name=fragile")]
    public async Task A_list_leaves_the_record_out_and_a_finding_names_it(string kind, string status, string route)
    {
        string[] ids = [NewId(), NewId()];
        await node.PutAsync(kind, ids[0], Damaged, status);
        await node.PutAsync(kind, ids[1], Undecryptable, status);

        var (code, answer) = await node.Host.Http.RequestJsonAsync(HttpMethod.Get, $"/v1/{route}");

        Assert.True(code == 200, $"{answer}");
        foreach (var id in ids) await node.UntilReportedAsync(id);
    }

    [Fact]
    public async Task A_sweeper_wakes_the_records_behind_it()
    {
        await node.PutAsync("saga/quoting", NewId(), Damaged, "running", DueChange.In(TimeSpan.Zero));
        var finished = await node.EnqueueAsync(new Solo(), () => { });
        await StopAsync(finished);

        await node.Host.AdvanceAsync(JobRules.Retention + Hour);

        await Eventually.StepAsync(
            async () => (await node.Store.ReadAsync(RecordKey.Create("saga/solo", finished.Id), Cancel)).Record is null,
            () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public async Task A_purge_by_tag_ends_and_counts_the_saga_that_it_cannot_read()
    {
        await node.PutAsync("saga/quoting", NewId(), Damaged, "running", tags: ["tag:ada"]);
        await StopAsync(await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Tags = ["ada"] }));

        var result = await node.Client.StopAndPurgeAsync("ada", cancellationToken: Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal((1, 1), (result.Purged, result.Unfinished));
    }

    [Fact]
    public async Task A_purge_by_filter_counts_the_records_that_it_cannot_read()
    {
        await node.PutAsync("saga/quoting", NewId(), Undecryptable, "completed", tags: ["tag:bob"]);
        await node.PutAsync("saga/solo", NewId(), Damaged, "job-succeeded", tags: ["tag:bob"]);
        await StopAsync(await node.EnqueueAsync(new Solo(), () => { }, new JobOptions { Tags = ["bob"] }));

        var purging = node.Client.Sagas.PurgeAsync(new ListSagas { Tag = "bob" }, cancellationToken: Cancel);

        var result = await purging.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((1, 2), (result.Purged, result.Unfinished));
    }
}
