using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>Sound jobs that run for long, in a process that crashes three times for other reasons.</summary>
public sealed class LongSuspectTests : IAsyncLifetime
{
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private readonly Errands _errands = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(actors => _errands.AddTo(actors
        .AddJob<SendReport, Report>(job => job.Timeout(Week))
        .AddJob<SendMail, Mail>(job => job.Timeout(Week).Hold(x => x.Input.Tenant))));

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_long_suspect_stops_neither_the_suspects_nor_the_other_jobs_of_another_class()
    {
        await Jobs.EnqueueAsync(new Report(), new() { Id = "report" }, Cancel);
        await CrashDuringAsync(("report", 1));
        await Jobs.EnqueueAsync(new Mail(), new() { Id = "suspect" }, Cancel);
        await CrashDuringAsync(("report", 2), ("suspect", 1));

        // The pause lets the report begin first after the last crash.
        await UntilAttemptAsync("suspect", 2);
        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        await CrashDuringAsync(("report", 3));
        await UntilAttemptAsync("report", 4);
        await Jobs.EnqueueAsync(new Mail(), new() { Id = "sound" }, Cancel);
        _errands.End("suspect");
        _errands.End("sound");
        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await AdvanceAsync(TimeSpan.FromMinutes(3));

        await Jobs.UntilCountAsync("mail", JobStatus.Succeeded, 2);
        Assert.Equal(JobStatus.Running, (await Jobs.Get<Report>("report").DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task A_suspect_that_is_set_aside_keeps_no_Hold()
    {
        string[] tenants = ["a", "b"];
        foreach (var tenant in tenants) await Jobs.EnqueueAsync(new Mail(tenant), new() { Id = tenant }, Cancel);
        for (var attempt = 1; attempt <= 3; attempt++) await CrashDuringAsync(("a", attempt), ("b", attempt));
        await _errands.UntilBegunAsync(7);
        var setAside = tenants.Single(id => id != _errands.Begun[6]);

        await Jobs.EnqueueAsync(new Mail(setAside), new() { Id = "sound" }, Cancel);

        await _errands.UntilBegunAsync("sound");
    }

    private async Task CrashDuringAsync(params (string Id, int Number)[] attempts)
    {
        foreach (var (id, number) in attempts) await UntilAttemptAsync(id, number);
        await _host.RestartAsync(crash: true);
        await AdvanceAsync(TimeSpan.FromSeconds(45));
    }

    /// <summary>Moves the clock, because jobs with two crashes start a minute apart.</summary>
    private Task UntilAttemptAsync(string id, int number) => Eventually.StepAsync(
        () => _errands.Begun.Count(begun => begun == id) >= number, () => AdvanceAsync(TimeSpan.FromSeconds(10)));

    /// <summary>The host's own method would wait until nothing is due, which a job that is set aside can remain.</summary>
    private Task AdvanceAsync(TimeSpan time)
    {
        ((TestClock)_host.Services.GetRequiredService<TimeProvider>()).Advance(time);
        return _host.PullJobsAsync();
    }
}
