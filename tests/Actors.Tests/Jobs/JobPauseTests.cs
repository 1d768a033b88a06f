using Actors.Jobs;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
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

    [Fact]
    public async Task A_pause_lets_an_attempt_finish_and_stops_all_others_until_its_end_also_across_a_crash()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(1).ConcurrencyMax(1)).AddJob<SendReset>());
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
        await _errands.UntilBegunAsync("other");

        Assert.Equal(["running", "other"], _errands.Begun);

        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(2));
        await Jobs.UntilCountAsync("mail", JobStatus.Succeeded, 5);
    }

    [Fact]
    public async Task A_retry_with_a_short_delay_does_not_begin_and_gives_up_its_lock()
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
    public async Task A_job_that_has_got_its_lock_and_waits_for_a_slot_gives_it_back_after_a_pause()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.ConcurrencyMax(1).Hold(x => x.Input.Tenant)));
        var held = await _host.Client.Locks.AcquireAsync("acme", cancellationToken: Cancel);
        await EnqueueAsync("m");
        await Eventually.HoldsAsync(async () => (await DescribeLockAsync("acme")).Waiting > 0);
        await Jobs.EnqueueAsync(new Mail("other"), new() { Id = "slow" }, Cancel);
        await _errands.UntilBegunAsync("slow");
        await held.DisposeAsync();
        await Eventually.HoldsAsync(async () => (await DescribeLockAsync("acme")).Waiting == 0);

        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        _errands.EndAll();
        await _host.AdvanceAsync(TimeSpan.FromSeconds(30));

        await UntilFreeAsync("acme");
        Assert.Equal(["slow"], _errands.Begun);
    }

    [Fact]
    public async Task Paused_jobs_say_why_they_wait_cost_no_writes_and_can_be_cancelled()
    {
        await StartAsync(actors => actors.AddJob<SendMail>());
        var earlier = await Jobs.EnqueueAsync(new Mail(), new() { Id = "earlier", Delay = TimeSpan.FromMinutes(1) }, Cancel);
        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        var later = await EnqueueAsync("later");
        var version = await _host.RowVersionAsync("mail", "later");

        await _host.AdvanceAsync(TimeSpan.FromMinutes(30));

        JobDescription[] seen = [.. (await Jobs.ListAsync(new(), Cancel)).Items, await earlier.DescribeAsync(Cancel)];
        Assert.All(seen, job => Assert.Equal((JobStatus.Scheduled, 0, "held-back"), (job.Status, job.Attempts, job.Error?.Code)));
        Assert.All(seen, job => Assert.Contains("class is paused", job.Error!.Detail, StringComparison.Ordinal));
        Assert.Equal(version, await _host.RowVersionAsync("mail", "later"));
        Assert.Equal(JobStatus.Cancelled, (await later.CancelAsync(cancellationToken: Cancel)).Status);
    }

    [Fact]
    public async Task A_job_waits_without_using_an_attempt_while_its_pause_cannot_be_read()
    {
        var outage = new Outage { IsOn = true };
        await StartAsync(actors => AddDatabases(actors, 1, outage).AddJob<SendMail, Mail>(job => job.Retry(1)));
        _errands.EndAll();

        var job = await EnqueueAsync("m");
        await Eventually.HoldsAsync(async () => (await job.DescribeAsync(Cancel)).Error?.Code == SagaErrorCodes.HeldBack);
        Assert.Empty(_errands.Begun);

        outage.IsOn = false;
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 1);
    }

    [Fact]
    public async Task One_of_several_databases_that_is_down_neither_stops_a_class_nor_ends_its_pause()
    {
        var outage = new Outage();
        await StartAsync(actors => AddDatabases(actors, 2, outage).AddJob<SendMail>().AddJob<SendReset>());
        var pauses = _host.Services.GetRequiredService<JobPauses>();
        await Jobs.PauseAsync("reset", cancellationToken: Cancel);
        ClassMode[] before = [await pauses.ReadAsync("mail"), await pauses.ReadAsync("reset")];

        outage.IsOn = true;
        await Eventually.HoldsAsync(async () =>
        {
            Assert.Equal(before, await Task.WhenAll(pauses.ReadAsync("mail"), pauses.ReadAsync("reset")));
            return outage.Refused >= 4;
        });

        Assert.Equal([ClassMode.Running, ClassMode.Paused], before);
    }

    private static ActorsBuilder AddDatabases(ActorsBuilder actors, int count, Outage outage)
    {
        for (var index = 0; index < count; index++)
        {
            actors.Services.AddSingleton<IRecordDatabase>(
                services => new WithoutPauses(new MemoryDatabase(services.GetRequiredService<TimeProvider>()), outage));
        }

        return actors;
    }

    private Task<JobHandle> EnqueueAsync(string id) => Jobs.EnqueueAsync(new Mail(), new() { Id = id }, Cancel);

    private Task<LockDescription> DescribeLockAsync(string name) => _host.Client.Locks.DescribeAsync(name, new DescribeLock(), Cancel);

    private Task UntilFreeAsync(string name)
        => Eventually.HoldsAsync(async () => await DescribeLockAsync(name) is { Holders.IsEmpty: true, Waiting: 0 }, "the lock is free");

    private async Task StartAsync(Action<ActorsBuilder> configure) => _host = await ActorsTestHost.StartAsync(actors =>
    {
        _errands.AddTo(actors);
        configure(actors);
    });

    private sealed class Outage
    {
        private volatile bool _isOn;
        private int _refused;

        internal bool IsOn { get => _isOn; set => _isOn = value; }

        internal int Refused => Volatile.Read(ref _refused);

        internal void Check(IReadOnlyList<RecordKey> keys)
        {
            if (!IsOn || keys.All(key => key.Kind != GrainTypes.JobClass)) return;
            Interlocked.Increment(ref _refused);
            throw new IOException("The database is down.");
        }
    }

    private sealed class WithoutPauses(IRecordDatabase inner, Outage outage) : DatabaseDecorator(inner)
    {
        public override Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            outage.Check(keys);
            return base.ReadAsync(keys, cancellationToken);
        }
    }
}
