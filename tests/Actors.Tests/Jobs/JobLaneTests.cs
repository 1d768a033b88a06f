using Actors.Jobs;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

/// <summary>What one key of a Hold can do to the others.</summary>
public sealed class JobLaneTests : IAsyncDisposable
{
    private readonly Errands _errands = new();
    private ActorsTestHost _host = null!;

    private JobClient Jobs => _host.Client.Jobs;

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task A_retry_does_not_keep_its_lock_while_it_waits_behind_the_backlog_of_other_keys()
    {
        const int Others = 40;
        await StartAsync(job => job.Hold(x => x.Input.Tenant).ConcurrencyMax(1).Retry(2, TimeSpan.FromSeconds(4)));
        var failing = await Jobs.EnqueueAsync(new Mail("failing"), cancellationToken: Cancel);
        await _errands.UntilBegunAsync(failing.Id);
        for (var tenant = 0; tenant < Others; tenant++) await Jobs.EnqueueAsync(new Mail($"t{tenant}"), cancellationToken: Cancel);
        await _host.PullJobsAsync();

        _errands.Fail(failing.Id);
        await _errands.UntilBegunAsync(2);
        await Eventually.HoldsAsync(async () => (await failing.DescribeAsync(Cancel)).Status == JobStatus.Retrying);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(10));
        await Eventually.StepAsync(IsLockFreeAsync, EndNextAsync);

        // Jobs that are pulled together race for their slots, so some can pass the retry.
        Assert.InRange(_errands.Begun.Count, 2, Others / 2);
        _errands.EndAll();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, Others + 1);

        async Task<bool> IsLockFreeAsync() => (await _host.Client.Locks.DescribeAsync("failing", null, Cancel)).Holders.IsEmpty;

        async Task EndNextAsync()
        {
            var begun = _errands.Begun;
            _errands.End(begun[^1]);
            await _errands.UntilBegunAsync(begun.Count + 1);
        }
    }

    [Fact]
    [SecondTier]
    public async Task Thousands_of_delayed_keys_do_not_hide_a_free_one_behind_a_backlog()
    {
        // The round over all lanes comes twice a period, and must not be what finds the jobs.
        await StartAsync(job => job.Hold(x => x.Input.Tenant), silo => silo.Configuration["Actors:Sweeping:Period"] = "00:01:00");
        var later = new JobOptions { Delay = TimeSpan.FromDays(1) };
        await Parallel.ForAsync(0, 5_000, Cancel, async (user, _) => await Jobs.EnqueueAsync(new Mail($"u{user}"), later, Cancel));
        var soon = new JobOptions { Delay = TimeSpan.FromHours(1) };
        await Jobs.EnqueueManyAsync(new Mail("big"), "big", 100, soon);
        for (var tenant = 0; tenant < 10; tenant++) await Jobs.EnqueueAsync(new Mail($"small-{tenant}"), soon, Cancel);
        await Jobs.PauseAsync("mail", cancellationToken: Cancel);
        await _host.AdvanceAsync(TimeSpan.FromHours(2));

        // A lock that is slow to answer serves the next poll, which is a minute away.
        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await Eventually.StepAsync(() => _errands.Begun.Count >= 11, _host.PullJobsAsync);
        Assert.Single(_errands.Begun, id => id.StartsWith("big", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Behind_a_blocked_backlog_a_free_key_is_found_before_the_newer_jobs_of_many_others()
    {
        // No job ends. The slots suffice for the older keys, and for a third of the newer ones, which can win a race.
        await StartAsync(job => job.Hold(x => x.Input.Tenant).ConcurrencyMax(200));
        await Jobs.EnqueueManyAsync(new Mail("blocked"), "blocked", 60, InMinutes(1));
        await EnqueueRoundAsync("older", InMinutes(2));
        var free = await Jobs.EnqueueAsync(new Mail("free"), InMinutes(3), Cancel);
        await EnqueueRoundAsync("newer", InMinutes(4));

        await _host.AdvanceAsync(TimeSpan.FromMinutes(10));

        await _errands.UntilBegunAsync(200);
        Assert.Contains(free.Id, _errands.Begun);

        static JobOptions InMinutes(int minutes) => new() { Delay = TimeSpan.FromMinutes(minutes) };

        Task EnqueueRoundAsync(string round, JobOptions options) => Parallel.ForAsync(
            0, 150, Cancel, async (tenant, _) => await Jobs.EnqueueAsync(new Mail($"{round}-{tenant}"), options, Cancel));
    }

    [Fact]
    public async Task Locks_that_do_not_answer_stop_no_other_key()
    {
        var answer = new TaskCompletionSource();
        await StartAsync(job => job.Hold(x => x.Input.Tenant), silo => silo.AddIncomingGrainCallFilter(HangAsync));
        for (var tenant = 0; tenant < 60; tenant++) await Jobs.EnqueueAsync(new Mail($"hanging-{tenant}"), cancellationToken: Cancel);
        _errands.EndAll();

        await Jobs.EnqueueManyAsync(new Mail("sound"), "sound", 5);

        await _errands.UntilBegunAsync(5);
        Assert.All(_errands.Begun, id => Assert.StartsWith("sound", id, StringComparison.Ordinal));
        answer.SetResult();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 65);

        async Task HangAsync(IIncomingGrainCallContext call)
        {
            if (call.Grain is ILockGrain && $"{call.TargetId.Key}".StartsWith("hanging", StringComparison.Ordinal)) await answer.Task;
            await call.Invoke();
        }
    }

    private async Task StartAsync(Action<JobBuilder<Mail>> limit, Action<ISiloBuilder>? silo = null)
        => _host = await ActorsTestHost.StartAsync(actors => _errands.AddTo(actors.AddJob<SendMail, Mail>(limit)), silo);
}
