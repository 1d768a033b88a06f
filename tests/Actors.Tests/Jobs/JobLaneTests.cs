using Actors.Jobs;
using Actors.Locks;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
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
    public async Task A_job_that_keeps_its_lock_for_a_retry_does_not_wait_behind_the_backlog_of_other_keys()
    {
        await StartAsync(job => job.Hold(x => x.Input.Tenant).ConcurrencyMax(1).Retry(2, TimeSpan.FromSeconds(4)));
        var failing = await Jobs.EnqueueAsync(new Mail("failing"), cancellationToken: Cancel);
        await _errands.UntilBegunAsync(failing.Id);
        for (var tenant = 0; tenant < 8; tenant++) await Jobs.EnqueueAsync(new Mail($"t{tenant}"), cancellationToken: Cancel);
        await _host.Services.GetRequiredService<JobPuller>().CatchUpAsync().WaitAsync(Cancel);

        _errands.Fail(failing.Id);
        await _errands.UntilBegunAsync(2);
        await Eventually.HoldsAsync(async () => (await failing.DescribeAsync(Cancel)).Status == JobStatus.Retrying);
        await _host.AdvanceAsync(TimeSpan.FromSeconds(10));

        await Eventually.HoldsAsync(IsFirstOfSeveralAsync, "the retry is the first of the jobs that wait");
        _errands.EndAll();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 9);

        // Jobs that are pulled together race for their slots, so only the queue shows their order.
        async Task<bool> IsFirstOfSeveralAsync()
        {
            var heads = await NewFinder(failing.Name).ReadHeadsAsync(perLane: 1, isFull: _ => false, Cancel);
            return heads.Count > 1 && heads.MinBy(job => job.At)!.Id == failing.Id;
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

        var heads = await NewFinder("mail").ReadHeadsAsync(perLane: 1, isFull: name => name == "big", Cancel);
        Assert.Equal(11, heads.Count);

        // A lock that is slow to answer serves the next poll, which is a minute away.
        await Jobs.ResumeAsync("mail", cancellationToken: Cancel);
        await Eventually.StepAsync(() => _errands.Begun.Count >= 11, _host.Services.GetRequiredService<JobPuller>().CatchUpAsync);
        Assert.Single(_errands.Begun, id => id.StartsWith("big", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Behind_a_blocked_backlog_a_free_key_is_found_before_the_newer_jobs_of_many_others()
    {
        // Jobs that are pulled together race for their slots. So the only slot stays in use, and the test takes the jobs itself.
        await StartAsync(job => job.Hold(x => x.Input.Tenant).ConcurrencyMax(1));
        await Jobs.EnqueueManyAsync(new Mail("blocked"), "blocked", 60);
        await _errands.UntilBegunAsync(1);
        await EnqueueRoundAsync("older");
        var free = await Jobs.EnqueueAsync(new Mail("free"), cancellationToken: Cancel);
        await EnqueueRoundAsync("newer");
        var finder = NewFinder(free.Name);
        List<string> taken = [];

        await Eventually.StepAsync(() => taken.Contains(free.Id), TakeOldestAsync);

        Assert.DoesNotContain(taken[..taken.IndexOf(free.Id)], id => id.StartsWith("newer", StringComparison.Ordinal));

        Task EnqueueRoundAsync(string round) => Parallel.ForAsync(0, 150, Cancel, async (tenant, _) =>
            await Jobs.EnqueueAsync(new Mail($"t{tenant}"), new JobOptions { Id = $"{round}-{tenant}" }, Cancel));

        async Task TakeOldestAsync()
        {
            var heads = await finder.ReadHeadsAsync(perLane: 3, isFull: name => name == "blocked", Cancel);
            List<string> oldest = [.. heads.Where(job => job.Lock != "blocked").OrderBy(job => job.At).Take(40).Select(job => job.Id)];
            taken.AddRange(oldest);
            await Task.WhenAll(oldest.Select(id => Jobs.Get(free.Name, id).CancelAsync(cancellationToken: Cancel)));
        }
    }

    [Fact]
    public async Task Locks_that_do_not_answer_stop_no_other_key()
    {
        var answer = new TaskCompletionSource();
        await StartAsync(job => job.Hold(x => x.Input.Tenant), silo => silo.AddIncomingGrainCallFilter(HangAsync));
        for (var tenant = 0; tenant < 300; tenant++) await Jobs.EnqueueAsync(new Mail($"hanging-{tenant}"), cancellationToken: Cancel);
        _errands.EndAll();

        await Jobs.EnqueueManyAsync(new Mail("sound"), "sound", 5);

        await _errands.UntilBegunAsync(5);
        Assert.All(_errands.Begun, id => Assert.StartsWith("sound", id, StringComparison.Ordinal));
        answer.SetResult();
        await Jobs.UntilCountAsync(JobStatus.Succeeded, 305);

        async Task HangAsync(IIncomingGrainCallContext call)
        {
            if (call.Grain is ILockGrain && $"{call.TargetId.Key}".StartsWith("hanging", StringComparison.Ordinal)) await answer.Task;
            await call.Invoke();
        }
    }

    private LaneFinder NewFinder(string name)
        => new(name, new QueueReader(_host.Services.GetRequiredService<StoreListings>(), NullLogger.Instance), TimeSpan.FromMinutes(1));

    private async Task StartAsync(Action<JobBuilder<Mail>> limit, Action<ISiloBuilder>? silo = null)
        => _host = await ActorsTestHost.StartAsync(actors => _errands.AddTo(actors.AddJob<SendMail, Mail>(limit)), silo);
}
