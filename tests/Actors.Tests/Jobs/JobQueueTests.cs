using Actors.Jobs;
using Actors.Locks;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>How jobs wait on one silo. Each test needs limits of its own, and so a host.</summary>
public sealed class JobQueueTests : IAsyncDisposable
{
    private const int Backlog = 60;

    private readonly Errands _errands = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Theory]
    [InlineData("slot")]
    [InlineData("permit")]
    [InlineData("hold")]
    public async Task A_backlog_is_only_rows_and_drains_in_order_under_a_new_limit(string limit)
    {
        var perSecond = 1;
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => _ = limit switch
        {
            "slot" => job.Retry(1).ConcurrencyMax(1),
            "permit" => job.Retry(1).RateLimit("mail", perSecond).ConcurrencyMax(perSecond == 1 ? 20 : 1),
            _ => job.Retry(1).Hold(x => x.Input.Tenant),
        }));
        var ids = await Jobs.EnqueueManyAsync(new Mail(), "m", Backlog);

        // A permit whose job has not answered is free again after some seconds.
        var waiting = ids[20..];
        await Eventually.HoldsAsync(async () => !(await ActiveAsync(waiting)).Any());
        var before = await VersionsAsync(waiting);
        await _host.AdvanceAsync(TimeSpan.FromMinutes(30));

        Assert.Equal(before, await VersionsAsync(waiting));
        Assert.Empty(await ActiveAsync(waiting));

        perSecond = 1_000;
        _errands.EndAll();
        await _host.RestartAsync();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, Backlog);

        // A silo loads fast jobs together, and a restart can interrupt one. So only a Hold keeps the exact order.
        if (limit == "hold") Assert.Equal(ids, _errands.Begun.Distinct());
    }

    [Fact]
    public async Task A_free_slot_goes_to_the_oldest_job()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.ConcurrencyMax(1)));
        var ids = await Jobs.EnqueueManyAsync(new Mail(), "m", 8);
        await Jobs.UntilCountAsync(JobStatus.Scheduled, 7);

        foreach (var (index, id) in ids.Index())
        {
            await _errands.UntilBegunAsync(index + 1);
            Assert.Equal(id, _errands.Begun[index]);
            _errands.End(id);
        }
    }

    [Fact]
    public async Task The_backlog_of_one_key_delays_no_other_key()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Hold(x => x.Input.Tenant, permits: 2)));
        var later = new JobOptions { Delay = TimeSpan.FromHours(1) };
        var big = await Jobs.EnqueueManyAsync(new Mail("big"), "big", 150, later);
        var small = await Jobs.EnqueueManyAsync(new Mail("small"), "small", 3, later);

        await _host.AdvanceAsync(TimeSpan.FromHours(2));

        await _errands.UntilBegunAsync(4);
        await _errands.UntilBegunAsync((await Jobs.EnqueueAsync(new Mail("new"), cancellationToken: Cancel)).Id);
        Assert.Equal(big[..2].Concat(small[..2]).Order(), _errands.Begun[..4].Order());
        Assert.Equal(5, _errands.Begun.Count);
    }

    [Theory]
    [InlineData("silo")]
    [InlineData("permit")]
    [InlineData("hold")]
    public async Task Classes_that_share_a_limit_take_turns(string limit)
    {
        await StartAsync(
            actors => actors.AddJob<SendMail, Mail>(Limit).AddJob<SendReset, Reset>(Limit),
            siloMax: limit == "silo" ? 3 : null);
        await Jobs.EnqueueManyAsync(new Mail(), "m", Backlog);
        await _errands.UntilBegunAsync(1);
        if (limit == "silo") await Jobs.UntilCountAsync(JobStatus.Running, 3);
        var resets = await Jobs.EnqueueManyAsync(new Reset(), "r", 2);
        if (limit == "silo") await Jobs.UntilCountAsync(JobStatus.Running, 4);

        // The first reset keeps the one slot that its class always has.
        await Eventually.StepAsync(() => _errands.Begun.Contains(resets[1]), EndNextAsync);

        Assert.InRange(_errands.Begun.IndexOf(resets[1]), 2, Backlog / 2);

        void Limit<TInput>(JobBuilder<TInput> job)
            where TInput : class
        {
            if (limit == "permit") job.RateLimit("mail", perSecond: 2);
            if (limit == "hold") job.Hold(_ => "mail");
        }

        async Task EndNextAsync()
        {
            var begun = _errands.Begun;
            foreach (var id in limit == "silo" ? begun.Except(resets) : begun) _errands.End(id);
            await _errands.UntilBegunAsync(begun.Count + 1);
        }
    }

    [Fact]
    public async Task The_limit_of_a_silo_covers_all_classes_but_leaves_each_one_slot_or_what_it_declares()
    {
        await StartAsync(
            actors => actors.AddJob<SendMail>().AddJob<SendReset>().AddJob<SendReport, Report>(job => job.ConcurrencyMax(6)), siloMax: 4);

        await Jobs.EnqueueManyAsync(new Mail(), "mail", 8);
        await _errands.UntilBegunAsync(4);
        await Jobs.EnqueueManyAsync(new Reset(), "reset", 8);
        await Jobs.EnqueueManyAsync(new Report(), "report", 8);

        await Jobs.UntilCountAsync(JobStatus.Scheduled, 13);
        await _errands.UntilBegunAsync(11);
        Assert.Equal([4, 6, 1], _errands.Begun.CountBy(id => id.Split('-')[0]).OrderBy(count => count.Key).Select(count => count.Value));
    }

    [Fact]
    public async Task A_purged_backlog_leaves_its_rate_limit_to_the_next_job()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.RateLimit("mail", perSecond: 1)));
        _errands.EndAll();
        await Jobs.EnqueueManyAsync(new Mail(), "m", 200, new() { Tags = ["newsletter"] });
        var last = await Jobs.EnqueueAsync(new Mail("other"), cancellationToken: Cancel);
        var held = await last.DescribeAsync(Cancel);
        Assert.Equal((JobStatus.Scheduled, 0, SagaErrorCodes.HeldBack), (held.Status, held.Attempts, held.Error?.Code));

        await _host.Client.StopAndPurgeAsync("newsletter", cancellationToken: Cancel);

        await _errands.UntilBegunAsync(last.Id);
    }

    [Theory]
    [InlineData(2, 4)]
    [InlineData(1, 3)]
    public async Task A_deployment_raises_the_permits_of_a_Hold_that_is_never_idle(int before, int after)
    {
        var permits = before;
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(1).Hold(_ => "mail", permits)));
        var ids = await Jobs.EnqueueManyAsync(new Mail(), "m", 10);
        await _errands.UntilBegunAsync(before);

        permits = after;
        await _host.RestartAsync();

        // An exclusive lock becomes a semaphore only when it is free.
        if (before == 1) _errands.End(ids[0]);
        await Eventually.HoldsAsync(async () => (await _host.Client.Locks.DescribeAsync("mail", null, Cancel)).Holders.Length == after);
        _errands.EndAll();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, ids.Count);
    }

    [Fact]
    public async Task A_deployment_that_adds_a_Hold_sorts_the_backlog_into_lanes()
    {
        var hasHold = false;
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => _ = hasHold ? job.Hold(x => x.Input.Tenant) : job));
        await Jobs.EnqueueManyAsync(new Mail(), "m", 30, new() { Delay = TimeSpan.FromHours(1) });
        var other = await Jobs.EnqueueAsync(new Mail("other"), new() { Delay = TimeSpan.FromHours(1) }, Cancel);

        hasHold = true;
        await _host.RestartAsync();
        await _host.AdvanceAsync(TimeSpan.FromHours(2));

        await _errands.UntilBegunAsync(other.Id);
        await _errands.UntilBegunAsync(2);
        var found = await _host.Client.Locks.DescribeAsync("acme", null, Cancel);
        Assert.Equal((1, 0), (found.Holders.Length, found.Waiting));
    }

    [Fact]
    public async Task A_key_that_differs_each_time_does_not_keep_its_job_from_running()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Hold(_ => $"{Guid.NewGuid()}")));

        var job = await Jobs.EnqueueAsync(new Mail(), cancellationToken: Cancel);

        await _errands.UntilBegunAsync(job.Id);
        Assert.Equal(JobStatus.Running, (await job.DescribeAsync(Cancel)).Status);
    }

    [Fact]
    public async Task Only_the_first_job_of_a_lane_joins_the_line_of_a_lock_that_a_process_holds()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(1).Hold(_ => "mail")));
        var held = await _host.Client.Locks.AcquireAsync("mail", cancellationToken: Cancel);
        var ids = await Jobs.EnqueueManyAsync(new Mail(), "m", 5);
        await Eventually.HoldsAsync(async () => (await DescribeAsync()).Waiting > 0);
        await _host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal($"saga/mail/{ids[0]}", Assert.Single((await DescribeAsync()).Waiters).Claimant);

        _errands.EndAll();
        await held.DisposeAsync();
        await _host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(ids, _errands.Begun);

        Task<LockDescription> DescribeAsync() => _host.Client.Locks.DescribeAsync("mail", new DescribeLock(Waiters: true), Cancel);
    }

    [Fact]
    public async Task A_write_that_fails_while_a_job_waits_uses_no_attempt()
    {
        await StartAsync(actors => actors.AddJob<SendMail, Mail>(job => job.Retry(1).Hold(_ => "lock-of-mail")));
        _errands.EndAll();
        var job = await Jobs.EnqueueAsync(new Mail(), new() { Delay = TimeSpan.FromHours(1) }, Cancel);
        _host.LoseChange(job.Id);
        _host.LoseChange("lock-of-mail");

        await _host.AdvanceAsync(TimeSpan.FromHours(2));

        Assert.Equal(JobStatus.Succeeded, (await job.WaitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal([job.Id], _errands.Begun);
    }

    private async Task StartAsync(Action<ActorsBuilder> configure, int? siloMax = null) => _host = await ActorsTestHost.StartAsync(
        actors =>
        {
            _errands.AddTo(actors);
            configure(actors);
        },
        silo =>
        {
            if (siloMax is not null) silo.Configuration["Actors:Jobs:ConcurrencyMax"] = $"{siloMax}";
        });

    /// <summary>Returns those of the jobs for which a grain is in memory.</summary>
    private async Task<IEnumerable<string>> ActiveAsync(IEnumerable<string> ids)
    {
        var grains = await _host.Grains.GetGrain<IManagementGrain>(0).GetDetailedGrainStatistics(null, null, Cancel);
        return ids.Where(id => grains.Any(grain => $"{grain.GrainId.Key}".EndsWith(id, StringComparison.Ordinal)));
    }

    private Task<long[]> VersionsAsync(IEnumerable<string> ids) => Task.WhenAll(ids.Select(id => _host.RowVersionAsync("mail", id)));
}
