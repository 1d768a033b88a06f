using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.Chores;

namespace Actors.Tests.Jobs;

/// <summary>An attempt lasts as long as its method, also after its timeout.</summary>
public sealed class AttemptTests : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly Chores _chores = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _chores.Running) run.Return();
        await _host.DisposeAsync();
    }

    [Theory]
    [InlineData("slot", 1)]
    [InlineData("hold", 1)]
    [InlineData("hold", 5)]
    public async Task A_job_keeps_its_limit_past_its_timeout_until_its_method_ends_and_no_longer(string limit, int attempts)
    {
        await StartAsync(job => (limit == "slot" ? job.ConcurrencyMax(1) : job.Hold(x => x.Input.Key))
            .Retry(attempts, TimeSpan.FromHours(1)));
        var job = await EnqueueAsync("slow");
        var slow = await _chores.UntilBegunAsync("slow");
        await EnqueueAsync("next");

        await _host.AdvanceAsync(Timeout);
        await slow.UntilSignalledAsync();
        var shown = await JobHost.UntilAsync(job, now => now.Error is not null);
        await _host.AdvanceAsync(Timeout);

        Assert.Equal((JobStatus.Running, SagaErrorCodes.Timeout), (shown.Status, shown.Error!.Code));
        Assert.Equal(["slow"], _chores.Begun);
        await _chores.UntilLoggedAsync("'chore/slow' still runs");

        slow.Throw();

        await _chores.UntilBegunAsync("next");
        await Jobs.UntilCountAsync(attempts == 1 ? JobStatus.Failed : JobStatus.Retrying, 1);
    }

    [Fact]
    public async Task A_job_that_returns_after_its_timeout_has_failed_and_is_not_repeated_by_itself()
    {
        await StartAsync(job => job);
        var job = await EnqueueAsync("half");
        var half = await _chores.UntilBegunAsync("half");

        await _host.AdvanceAsync(Timeout);
        await half.UntilSignalledAsync();
        half.Return();

        var ended = await JobHost.StopAsync(job);
        Assert.Equal((JobStatus.Failed, SagaErrorCodes.Timeout), (ended.Status, ended.Error?.Code));
        Assert.Equal(["half"], _chores.Begun);

        await job.RetryAsync(cancellationToken: Cancel);
        (await _chores.UntilBegunAsync("half", attempt: 2)).Return();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 1);
    }

    [Fact]
    public async Task A_job_can_run_for_many_hours()
    {
        await StartAsync(job => job.Timeout(TimeSpan.FromHours(12)));
        await EnqueueAsync("export");
        var export = await _chores.UntilBegunAsync("export");

        for (var hour = 0; hour < 11; hour++) await _host.AdvanceAsync(TimeSpan.FromHours(1));
        export.Return();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 1);

        Assert.Equal(["export"], _chores.Begun);
    }

    [Fact]
    public async Task A_step_keeps_its_slot_past_its_timeout()
    {
        await StartAsync(job => job);
        await _host.Client.Sagas.StartAsync("slow", new NarrowInput(), cancellationToken: Cancel);
        var slow = await _chores.UntilBegunAsync("slow");
        _chores.Hurry("slow", "next");

        await _host.AdvanceAsync(Timeout);
        await slow.UntilSignalledAsync();
        var next = await _host.Client.Sagas.StartAsync("next", new NarrowInput(), cancellationToken: Cancel);
        await Task.Delay(TimeSpan.FromMilliseconds(300), Cancel);
        var begun = _chores.Begun;
        slow.Return();

        Assert.Equal(["slow"], begun);
        Assert.Equal(SagaStatus.Completed, (await next.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
    }

    private Task<JobHandle> EnqueueAsync(string id) => Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = id }, Cancel);

    private async Task StartAsync(Func<JobBuilder<Chore>, JobBuilder<Chore>> configure) => _host = await ActorsTestHost.StartAsync(actors =>
    {
        _chores.AddTo(actors);
        actors.AddJob<Worker, Chore>(job => configure(job.Timeout(Timeout)));
    });
}
