using Actors.Jobs;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.EntityFramework;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>Work has a tenant, but its process has no filter that would give it to the services.</summary>
public sealed class MissingFilterTests
{
    [Fact]
    public async Task A_job_and_a_subscriber_wait_for_a_build_with_a_filter()
    {
        var calls = new Calls();
        using var log = new WarningLog();
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Journal>().AddJob<Reporter>().Services
                .AddSingleton(calls)
                .AddSubscriber<Reporter>("unfiltered", options => options.On<Journal, Appended>().FromOldest()),
            silo: log.AddTo);
        using var tenant = ActorsContext.Set("tenant", "acme");

        await host.Client.Entities.Get<Journal>("a").ExecuteAsync(new Append("a"), cancellationToken: Cancel);
        var job = await host.Client.Jobs.EnqueueAsync(new Report(), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () => calls.HasAny || (await job.DescribeAsync(Cancel)).Error is not null);
        await Eventually.HoldsAsync(() => Task.FromResult(calls.HasAny || log.With("'unfiltered'").Count > 0));

        Assert.False(calls.HasAny);
        var waiting = await job.DescribeAsync(Cancel);
        Assert.NotEqual(JobStatus.Failed, waiting.Status);
        Assert.Contains("AddActorsFilter", waiting.Error!.Detail, StringComparison.Ordinal);
    }

    private sealed record Report;

    private sealed class Calls
    {
        internal bool HasAny { get; set; }
    }

    private sealed class Reporter(Calls calls) : IJob<Report>, ISubscriber
    {
        public Task RunAsync(Report input, JobContext job, CancellationToken cancellationToken) => Task.FromResult(calls.HasAny = true);

        public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => Task.FromResult(calls.HasAny = true);
    }
}
