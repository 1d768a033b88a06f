using Actors.Jobs;
using Actors.Tests.Jobs;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.JobDesk;

namespace Actors.Tests.Overview;

/// <summary>Healthy work can fill the rows that every reading examines.</summary>
public sealed class HiddenFindingTests(JobDesk desk) : IClassFixture<JobDesk>
{
    [Fact]
    public async Task Jobs_that_wait_for_their_time_do_not_hide_one_that_is_retried()
    {
        var later = Enumerable.Range(0, 120).Select(i => new JobOptions { Id = $"a-{i}", Delay = TimeSpan.FromDays(1) });
        await Task.WhenAll(later.Select(options => desk.Jobs.EnqueueAsync(new Chore(), options, Cancel)));

        await desk.AddAsync(new Chore("throw"), JobStatus.Retrying, new() { Id = "z" });

        await Eventually.ReadAsync(
            () => desk.Api.OkAsync("GET findings"),
            findings => findings["items"]!.AsArray().Any(finding => $"{finding!["code"]}" == "jobs-delayed"));
    }
}
