using Actors.Jobs;
using Actors.Locks;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Restores;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>Each way in which a job can begin, while its class is paused. Each test needs limits of its own, and so a host.</summary>
public sealed class JobPauseTests : IAsyncDisposable
{
    private readonly Errands _errands = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_pause_lets_an_attempt_finish_and_stops_all_others_until_its_end_also_across_a_crash(bool hasIndex)
    {
        MemoryDatabase? database = null;
        await StartAsync(actors =>
        {
            if (!hasIndex) actors.Services.AddSingleton<IRecordDatabase>(WithoutIndex);
            actors.AddJob<SendMail, Mail>(job => job.Retry(1).ConcurrencyMax(1)).AddJob<SendReset>();
        });
        var running = await EnqueueAsync("running");
        await _errands.UntilBegunAsync("running");
        await EnqueueAsync("behind");
        await Jobs.EnqueueAsync(new Mail(), new() { Id = "delayed", Delay = TimeSpan.FromMinutes(5) }, Cancel);

        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        _errands.EndAll();
        await EnqueueAsync("fresh");
        await running.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        await _host.SettleAsync(cancellationToken: Cancel);
        await _host.RestartAsync(crash: true);
        await EnqueueAsync("restarted");
        await Jobs.EnqueueAsync(new Reset(), new() { Id = "other" }, Cancel);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(6));

        Assert.Equal(["running", "other"], _errands.Begun);

        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(2));
        await Jobs.UntilCountAsync("mail", JobStatus.Succeeded, 5);

        IRecordDatabase WithoutIndex(IServiceProvider services)
            => new DatabaseWrapper(database ??= new MemoryDatabase(services.GetRequiredService<TimeProvider>()));
    }

    [Fact]
    public async Task A_retry_that_waits_in_memory_does_not_begin_and_gives_up_its_lock()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(2, TimeSpan.FromSeconds(4.9)).Hold(_ => "mail")));
        var job = await EnqueueAsync("m");
        await _errands.UntilBegunAsync("m");
        _errands.Fail("m");
        await Jobs.UntilCountAsync(JobStatus.Retrying, 1);

        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));

        var paused = await job.DescribeAsync(Cancel);
        Assert.Equal((1, 1, SagaErrorCodes.CallFailed), (_errands.Begun.Count, paused.Attempts, paused.Error!.Code));
        Assert.Matches("class is paused.*No mail server", paused.Error.Detail);
        await UntilFreeAsync("mail");
    }

    [Fact]
    public async Task A_job_that_gets_its_lock_during_a_pause_gives_it_back()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(1).Hold(_ => "mail")));
        var held = await _host.Client.Locks.AcquireAsync("mail", cancellationToken: Cancel);
        await EnqueueAsync("m");
        await Eventually.HoldsAsync(async () => (await DescribeLockAsync("mail")).Waiting > 0);

        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        await held.DisposeAsync();
        await _host.SettleAsync(cancellationToken: Cancel);

        await UntilFreeAsync("mail");
        Assert.Empty(_errands.Begun);

        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await _errands.UntilBegunAsync("m");
        _errands.EndAll();
    }

    [Fact]
    public async Task Paused_jobs_say_why_they_wait_cost_no_writes_and_can_be_cancelled()
    {
        await StartAsync(actors => actors.AddJob<SendMail>());
        var earlier = await Jobs.EnqueueAsync(new Mail(), new() { Id = "earlier", Delay = TimeSpan.FromMinutes(1) }, Cancel);
        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        var later = await EnqueueAsync("later");
        var version = await VersionAsync("later");

        await _host.AdvanceAsync(TimeSpan.FromMinutes(30));

        JobDescription[] seen = [.. (await Jobs.ListAsync(new(), Cancel)).Items, await earlier.DescribeAsync(Cancel)];
        Assert.All(seen, job => Assert.Equal((JobStatus.Scheduled, 0, "held-back"), (job.Status, job.Attempts, job.Error?.Code)));
        Assert.All(seen, job => Assert.Contains("class is paused", job.Error!.Detail, StringComparison.Ordinal));
        Assert.Equal(version, await VersionAsync("later"));
        Assert.Equal(JobStatus.Cancelled, (await later.CancelAsync(cancellationToken: Cancel)).Status);
    }

    private Task<JobHandle> EnqueueAsync(string id) => Jobs.EnqueueAsync(new Mail(), new() { Id = id }, Cancel);

    private Task<LockDescription> DescribeLockAsync(string name) => _host.Client.Locks.DescribeAsync(name, new DescribeLock(), Cancel);

    private Task UntilFreeAsync(string name)
        => Eventually.HoldsAsync(async () => await DescribeLockAsync(name) is { Holders.IsEmpty: true, Waiting: 0 }, "the lock is free");

    private async Task<long> VersionAsync(string id)
        => (await _host.Services.GetRequiredService<IRecordStore>().ReadAsync(RecordKey.Create("saga/mail", id), Cancel)).Record!.Version;

    private async Task StartAsync(Action<ActorsBuilder> configure) => _host = await ActorsTestHost.StartAsync(actors =>
    {
        _errands.AddTo(actors);
        configure(actors);
    });
}
