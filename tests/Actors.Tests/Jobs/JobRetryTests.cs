using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

/// <summary>What a job decides about its retries and its remains. The tests move the clock, so each waits for its own jobs only.</summary>
public sealed class JobRetryTests(JobRetryTests.Node node) : IClassFixture<JobRetryTests.Node>
{
    private static readonly TimeSpan HalfMinute = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan[] Delays = [HalfMinute, TimeSpan.FromHours(1), TimeSpan.FromMinutes(2)];

    private ActorsTestHost Host => node.Host;

    [Fact]
    public async Task A_job_waits_for_each_delay_of_its_list_and_then_fails()
    {
        var job = await EnqueueAsync(new Fragile(), (_, _, _) => throw new IOException());

        foreach (var (index, delay) in Delays.Index())
        {
            var retrying = await UntilAsync(job, job => job.Attempts == index + 1);
            var planned = retrying.NextAttemptAt!.Value - retrying.FailedAttempts[^1].At;
            Assert.InRange(planned, delay, delay + TimeSpan.FromSeconds(10));
            await Host.AdvanceAsync(planned);
        }

        var failed = await StopAsync(job);
        Assert.Equal((JobStatus.Failed, 4), (failed.Status, failed.Attempts));
    }

    [Theory]
    [InlineData("passes")]
    [InlineData("swallows")]
    [InlineData("wraps")]
    public async Task A_postponed_job_uses_no_attempt_and_makes_way_whatever_it_does_with_the_exception(string handling)
    {
        var (key, calls) = (NewId(), new ConcurrentQueue<JobContext>());
        var job = await EnqueueAsync(new Limited(key), PostponeTwice);

        for (var round = 1; round <= 2; round++)
        {
            var waiting = await UntilAsync(job, job => job.NextAttemptAt is not null && calls.Count == round);
            Assert.Equal((JobStatus.Scheduled, "postponed", 0), (waiting.Status, waiting.Error!.Code, waiting.FailedAttempts.Length));
            var other = await EnqueueAsync(new Limited(key), (_, _, _) => Task.CompletedTask);
            Assert.Equal(JobStatus.Succeeded, (await StopAsync(other)).Status);
            await Host.AdvanceAsync(TimeSpan.FromMinutes(11));
        }

        var ended = await StopAsync(job);
        Assert.Equal((JobStatus.Succeeded, null, 3), (ended.Status, ended.Error, calls.Count));
        Assert.Equal(1, Assert.Single(calls.Select(call => (call.Attempt, call.IdempotencyKey)).Distinct()).Attempt);

        Task PostponeTwice(JobContext context, Tenant tenant, CancellationToken token)
        {
            calls.Enqueue(context);
            try
            {
                if (calls.Count <= 2) context.TryAgainIn(TimeSpan.FromMinutes(10));
            }
            catch (Exception exception) when (handling != "passes")
            {
                if (handling == "wraps") throw new JobFailedException("Unexpected.", exception);
            }

            return Task.CompletedTask;
        }
    }

    [Fact]
    public async Task A_cancellation_wins_over_a_postponement()
    {
        var begun = new TaskCompletionSource();
        var job = await EnqueueAsync(new Limited(NewId()), async (context, _, token) =>
        {
            begun.SetResult();
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            context.TryAgainIn(HalfMinute);
        });
        await begun.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        await job.CancelAsync(cancellationToken: Cancel);

        Assert.Equal(JobStatus.Cancelled, (await StopAsync(job)).Status);
    }

    [Fact]
    public async Task A_job_that_postpones_itself_fails_before_its_receipt_expires()
    {
        var job = await EnqueueAsync(new Limited(NewId()), (context, _, _) => Postpone(context, TimeSpan.FromDays(30)));
        await UntilAsync(job, job => job.NextAttemptAt is not null);

        for (var month = 0; month < 3; month++)
        {
            await Host.AdvanceAsync(TimeSpan.FromDays(30) + HalfMinute);
            await Host.SettleAsync(cancellationToken: Cancel);
        }

        var failed = await StopAsync(job);
        Assert.Equal((SagaErrorCodes.DoubtExpired, 3), (failed.Error!.Code, node.Script.CallsOf(job.Id).Length));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(31 * 86_400)]
    public void A_postponement_out_of_range_is_refused(int seconds)
    {
        var job = new JobContext { Id = "a", IdempotencyKey = "k" };

        var refusal = Assert.Throws<ArgumentOutOfRangeException>(() => job.TryAgainIn(TimeSpan.FromSeconds(seconds)));

        Assert.Contains("Use 0 s to 30 days", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(HalfMinute, Assert.Throws<JobPostponedException>(() => job.TryAgainIn(HalfMinute)).Delay);
    }

    [Fact]
    public async Task A_job_that_has_ended_is_deleted_after_the_retention_of_its_class_and_a_failed_one_is_kept()
    {
        var succeeded = await EnqueueAsync(new Letter(), (_, _, _) => Task.CompletedTask);
        var failed = await EnqueueAsync(new Letter(), (_, _, _) => throw new JobFailedException("No."));
        await Task.WhenAll(StopAsync(succeeded), StopAsync(failed));

        await Host.AdvanceAsync(TimeSpan.FromHours(47));
        await Host.Client.Jobs.EnqueueAsync(new Letter(), new() { Id = succeeded.Id }, Cancel);
        await Host.AdvanceAsync(TimeSpan.FromHours(2));
        await Host.SettleAsync(cancellationToken: Cancel);

        Assert.Single(node.Script.CallsOf(succeeded.Id));
        Assert.Equal(ActorsErrorCode.NotFound, (await Assert.ThrowsAsync<ActorsException>(() => succeeded.DescribeAsync(Cancel))).Code);
        Assert.Equal(JobStatus.Failed, (await failed.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Each_input_has_its_own_outside_key_and_all_share_the_key_of_the_receipt()
    {
        var calls = new ConcurrentQueue<JobContext>();
        var job = await EnqueueAsync(new Letter("first"), (context, _, _) =>
        {
            calls.Enqueue(context);
            throw new JobFailedException("No.");
        });

        foreach (var text in (string?[])["first", "second", null, "third", "first"])
        {
            await StopAsync(job);
            var input = text is null ? null : $$"""{"text":"{{text}}"}""";
            await Host.RetryWithInputAsync(job, input);
        }

        await StopAsync(job);
        var keys = calls.Select(call => call.IdempotencyKey).ToList();
        Assert.Equal([0, 0, 2, 2, 4, 0], keys.Select(key => keys.IndexOf(key)));
        Assert.Equal([keys[0]], calls.Select(call => call.Invocation.IdempotencyKey).Distinct());
    }

    private static Task Postpone(JobContext job, TimeSpan delay)
    {
        job.TryAgainIn(delay);
        return Task.CompletedTask;
    }

    private Task<JobHandle> EnqueueAsync(object input, Work work)
    {
        var id = NewId();
        node.Script.Work[id] = work;
        return Host.Client.Jobs.EnqueueAsync(input, new() { Id = id }, Cancel);
    }

    public sealed class Node : SharedHost
    {
        internal Scripts Script { get; } = new();

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<Scripted, Fragile>(job => job.Retry(Delays));
            actors.AddJob<Scripted, Limited>(job => job.Hold(x => x.Input.Key).ConcurrencyMax(1).Retry(attempts: 1));
            actors.AddJob<Scripted, Letter>(job => job.Retention(TimeSpan.FromDays(2)));
            actors.Services.AddSingleton(Script).AddScoped<Tenant>();
        });
    }
}
