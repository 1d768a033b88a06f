using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

public sealed class JobCountTests
{
    private const int Backlog = 1000;

    [Fact]
    public async Task A_job_that_changes_its_status_during_a_count_is_counted_once()
    {
        var errands = new Errands();
        errands.EndAll();
        await using var host = await ActorsTestHost.StartAsync(actors => errands.AddTo(actors.AddJob<SendMail>()));
        var jobs = host.Client.Jobs;
        var later = new JobOptions { Delay = TimeSpan.FromHours(1) };
        await Task.WhenAll(Enumerable.Range(0, Backlog).Select(_ => jobs.EnqueueAsync(new Mail(), later, Cancel)));

        var advancing = host.AdvanceAsync(TimeSpan.FromHours(1));
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        for (long succeeded = 0; succeeded < Backlog;)
        {
            var counts = await jobs.CountByStatusAsync(new ListJobs(), deadline.Token);
            Assert.Equal(Backlog, counts.Values.Sum());
            succeeded = counts[JobStatus.Succeeded];
        }

        await advancing.WaitAsync(deadline.Token);
    }
}
