using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>A delay below 5 s may be awaited in the memory of the job's silo.</summary>
[SecondTier]
public sealed class ShortDelayTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(4);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_job_waits_for_a_short_delay_although_its_silo_ends(bool crash)
    {
        ConcurrentQueue<DateTimeOffset> begun = [];
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            actors.AddJob<FailsOnce, Parcel>(job => job.Retry([Delay]));
            actors.Services.AddSingleton(begun);
        });
        var job = await host.Client.Jobs.EnqueueAsync(new Parcel(), cancellationToken: Cancel);
        await Eventually.ReadAsync(() => job.DescribeAsync(Cancel), found => found.Status == JobStatus.Retrying);

        await host.RestartAsync(crash);

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.InRange(begun.Last() - begun.First(), Delay - TimeSpan.FromMilliseconds(100), TimeSpan.MaxValue);
    }

    internal sealed record Parcel;

    internal sealed class FailsOnce(ConcurrentQueue<DateTimeOffset> begun, TimeProvider time) : IJob<Parcel>
    {
        public Task RunAsync(Parcel input, JobContext job, CancellationToken cancellationToken)
        {
            begun.Enqueue(time.GetUtcNow());
            return job.Attempt == 1 ? throw new IOException("Nobody is at home.") : Task.CompletedTask;
        }
    }
}
