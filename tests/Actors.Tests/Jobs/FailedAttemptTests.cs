using Actors.Jobs;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

[Collection(nameof(JobHost))]
public sealed class FailedAttemptTests(JobHost host)
{
    [Fact]
    public async Task A_job_keeps_its_last_five_failed_attempts_until_it_succeeds()
    {
        var calls = 0;
        var job = await host.EnqueueAsync(
            new Fragile(), (_, _, _) => ++calls <= 6 ? throw new IOException($"{calls}") : Task.CompletedTask);
        var failed = await StopAsync(job);
        for (var retry = 0; retry < 2; retry++)
        {
            await job.RetryAsync(cancellationToken: Cancel);
            failed = await StopAsync(job);
        }

        await job.RetryAsync(cancellationToken: Cancel);
        var succeeded = await StopAsync(job);

        Assert.Equal([2, 1, 2, 1, 2], failed.FailedAttempts.Select(attempt => attempt.Number));
        Assert.Equal("23456", string.Concat(failed.FailedAttempts.Select(attempt => attempt.Detail[^1])));
        Assert.StartsWith("System.IO.IOException: 6", failed.StackTrace, StringComparison.Ordinal);
        Assert.Equal((JobStatus.Succeeded, 0, null), (succeeded.Status, succeeded.FailedAttempts.Length, succeeded.StackTrace));
    }

    [Fact]
    public async Task A_huge_exception_keeps_its_first_frame_and_its_cause()
    {
        var job = await host.EnqueueAsync(new Letter(), (_, _, _) => Descend(300));

        var trace = (await StopAsync(job)).StackTrace!;

        Assert.InRange(trace.Length, 1_000, 6_000);
        Assert.Matches("(?s)JobFailedException.*Descend.*Caused by System.IO.IOException: Disk", trace);
        Assert.DoesNotContain('\uFFFD', trace);

        static Task Descend(int depth) => depth > 0
            ? Task.WhenAll(Descend(depth - 1))
            : throw new JobFailedException(string.Concat(Enumerable.Repeat("😀", 500_000)), new IOException("Disk"));
    }

    [Fact]
    public async Task The_time_of_a_retry_is_known_also_if_it_is_only_a_moment_away()
    {
        var job = await host.EnqueueAsync(
            new Fragile(), (job, _, token) => job.Attempt == 1 ? throw new IOException() : Task.Delay(Timeout.Infinite, token));

        var retrying = await UntilAsync(job, job => job.Status == JobStatus.Retrying);

        Assert.True(retrying.NextAttemptAt >= retrying.FailedAttempts.Single().At);
        await job.CancelAsync(cancellationToken: Cancel);
        Assert.Null((await StopAsync(job)).NextAttemptAt);
    }

    [Fact]
    public async Task A_purge_erases_the_attempts_of_a_cancelled_job()
    {
        var job = await host.EnqueueAsync(new Letter(), (_, _, _) => throw new JobFailedException("ada@example.com"));
        await StopAsync(job);
        Assert.NotEmpty((await job.CancelAsync(cancellationToken: Cancel)).FailedAttempts);

        await host.Host.PurgeJobAsync(job);

        var purged = await job.DescribeAsync(Cancel);
        Assert.Equal((0, null), (purged.FailedAttempts.Length, purged.StackTrace));
    }
}
