using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>Bursts of jobs wait in the queue behind each limit. They have one attempt, so a wait that uses it fails the job.</summary>
internal sealed class JobBacklogs : Feature
{
    private const int Slots = 2;

    private readonly List<Expected> _open = [];
    private readonly Log _log = new();

    internal override bool MayBeRunning => _open.Exists(job => job.DueAt <= World.Now);

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<Worker, Flyer>(job => job.Retry(attempts: 1).ConcurrencyMax(Slots));
        actors.AddJob<Worker, Notice>(job => job.Retry(attempts: 1).RateLimit("notices", perSecond: 200));
        actors.AddJob<Worker, Entry>(job => job.Retry(attempts: 1).Hold(x => $"ledger-{x.Input.Tenant}"));
        actors.Services.AddSingleton(_log);
    }

    [Step(2)]
    internal async Task EnqueueBacklog(ModelAccount account, int choice)
    {
        // With a key of their own, they wait for no job of an earlier step.
        var checksOrder = choice % 12 == 11;
        var entry = new Entry(checksOrder ? World.NewName("tenant") : account.Id);
        (string Name, object Input)[] classes = [("flyer", new Flyer()), ("notice", new Notice()), ("entry", entry)];
        var (name, input) = classes[choice % classes.Length];

        // Jobs that wait for the same time are a backlog when it comes, however fast they are.
        TimeSpan? delay = choice % 2 == 0 ? TimeSpan.FromHours(3) : null;
        var count = 4 + (choice % 11);
        for (var index = 0; index < count; index++)
        {
            var job = new Expected(name, World.NewName("queued"), account.Id, World.Now + (delay ?? TimeSpan.Zero));
            _open.Add(job);

            // A lost reply also hits the other writes of its commit. If one of them starts a job, that job is passed.
            if (!checksOrder && index == choice % 7) World.Host.LoseReply(job.Id);
            await Client.Jobs.EnqueueAsync(input, new JobOptions { Id = job.Id, Delay = delay });
        }

        if (checksOrder) await CheckOrderAsync([.. _open.TakeLast(count).Select(job => job.Id)]);
    }

    [Step]
    internal async Task CancelQueued(ModelAccount account, int choice)
    {
        var waiting = _open.FindAll(job => job.Tenant == account.Id && job.DueAt > World.Now + TimeSpan.FromMinutes(1));
        if (waiting.Count == 0) return;

        var job = waiting[choice % waiting.Count];
        await Client.Jobs.Get(job.Name, job.Id).CancelAsync();
        job.IsCancelled = true;
    }

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = false;
        foreach (var job in _open.Where(job => job.DueAt <= World.Now))
        {
            var found = await Client.Jobs.Get(job.Name, job.Id).DescribeAsync();
            isUnderWay |= found.Status is JobStatus.Scheduled or JobStatus.Running;
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        World.Require(_log.Excesses.IsEmpty, "A backlog exceeds no limit", string.Join(", ", _log.Excesses));
        foreach (var job in _open.ToList())
        {
            var found = await Client.Jobs.Get(job.Name, job.Id).DescribeAsync();
            var hasRun = _log.Begun.Contains(job.Id);
            var detail = $"{job.Id} is {found.Status} ({found.Error}), and has run: {hasRun}";
            if (found.Status == JobStatus.Scheduled && found.DueAt > World.Now - TimeSpan.FromMinutes(1))
            {
                World.Require(!hasRun, "A job in the queue waits for its time", detail);
                continue;
            }

            var expected = job.IsCancelled ? JobStatus.Cancelled : JobStatus.Succeeded;
            var isRight = found.Status == expected && hasRun != job.IsCancelled;
            World.Require(isRight, "A job leaves the queue, and runs unless cancelled", detail);
            _open.Remove(job);
        }
    }

    /// <summary>A job that loses its lease as it starts can be passed. So this waits before the clock jumps or the node restarts.</summary>
    private async Task CheckOrderAsync(List<string> lane)
    {
        await Eventually.HoldsAsync(() => lane.TrueForAll(_log.Begun.Contains), "the jobs of the key have begun");
        List<string> order = [.. _log.Begun.Distinct().Where(lane.Contains)];
        World.Require(order.SequenceEqual(lane), "The jobs of one key begin in order", string.Join(' ', order));
    }

    internal sealed record Flyer;

    internal sealed record Notice;

    internal sealed record Entry(string Tenant);

    internal sealed class Log
    {
        internal ConcurrentQueue<string> Begun { get; } = [];

        internal ConcurrentQueue<string> Excesses { get; } = [];

        /// <summary>By node, because a crash cannot end a method of the one before.</summary>
        internal ConcurrentDictionary<(SiloAddress Node, string Limit), int> Running { get; } = [];
    }

    internal sealed class Worker(Log log, ILocalSiloDetails node) : IJob<Flyer>, IJob<Notice>, IJob<Entry>
    {
        public Task RunAsync(Flyer input, JobContext job, CancellationToken cancellationToken) => RunAsync(job, "flyers", Slots);

        public Task RunAsync(Notice input, JobContext job, CancellationToken cancellationToken) => RunAsync(job, "notices", limit: 20);

        public Task RunAsync(Entry input, JobContext job, CancellationToken cancellationToken) => RunAsync(job, input.Tenant, limit: 1);

        private async Task RunAsync(JobContext job, string name, int limit)
        {
            var key = (node.SiloAddress, name);
            log.Begun.Enqueue(job.Id);
            if (log.Running.AddOrUpdate(key, 1, (_, running) => running + 1) > limit) log.Excesses.Enqueue($"{job.Id} in {name}");
            await Task.Delay(TimeSpan.FromMilliseconds(5), CancellationToken.None);
            log.Running.AddOrUpdate(key, 0, (_, running) => running - 1);
        }
    }

    private sealed record Expected(string Name, string Id, string Tenant, DateTimeOffset DueAt)
    {
        internal bool IsCancelled { get; set; }
    }
}
