using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Feed;
using Actors.Jobs;
using Actors.Tests.EntityFramework;
using Actors.Tests.Model.Builds;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>Each customer is a tenant with jobs. They fail while its handlers do, and have the tenant's lock and a rate limit.</summary>
internal sealed class Jobs : Feature
{
    private readonly List<Expected> _open = [];
    private readonly Runs _runs = new();

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<Export, Statement>(job => job
            .Hold(x => $"export-{x.Context["tenant"]}")
            .RateLimit("exports", perSecond: 5)
            .Retry(attempts: 3, TimeSpan.FromSeconds(10)));
        actors.AddEntity<Clerk>();
        actors.Services.AddSingleton(_runs).AddScoped<Tenant>().AddActorsFilter<TenantFilter>();
    }

    [Step(3)]
    internal async Task Enqueue(ModelAccount account, int choice)
    {
        using var tenant = ActorsContext.Set("tenant", account.Id);
        for (var rest = choice + 1; rest > 0; rest /= 7)
        {
            var delay = TimeSpan.FromHours(rest % 3 == 0 ? 20 : 0);
            var job = new Expected(World.NewName("job"), account.Id, World.Now + delay);
            _open.Add(job);
            if (rest % 4 == 0) World.Host.LoseReply(job.Id);
            var options = new JobOptions { Id = job.Id, Delay = delay > TimeSpan.Zero ? delay : null };
            if (rest % 5 == 0) await Client.Entities.Get<Clerk>("clerk").ExecuteAsync(new OrderStatement(job.Id, options.Delay));
            else if (rest % 2 == 0) await Client.Jobs.EnqueueAsync(new Statement(), options);
            else await SaveAsync(books => books.Enqueue(new Statement(), options));
        }
    }

    [Step]
    internal async Task CancelJob(ModelAccount account, int choice)
    {
        if (_open.Count == 0) return;
        var job = _open[choice % _open.Count];

        // The context of the canceller must not reach the job or its events.
        using var user = ActorsContext.Set("user", "operator");
        await SaveAsync(books => books.CancelJob<Statement>(job.Id));
        job.MayBeCancelled = true;
        await World.SettleAsync();
        job.MustNotRun |= World.Now + TimeSpan.FromHours(1) < job.DueAt;
    }

    internal override async Task<bool> RepairAsync()
    {
        if (await Client.Entities.ListTimersAsync("clerk", "clerk") is { Count: > 0 }) return true;

        var isUnderWay = false;
        foreach (var handle in _open.Select(job => Client.Jobs.Get<Statement>(job.Id)))
        {
            var job = await handle.DescribeAsync();
            if (job.Status == JobStatus.Failed) await handle.RetryAsync();
            isUnderWay |= !job.IsFinal && job.DueAt <= World.Now;
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        var events = await ReadAllEventsAsync(new ReadFeed { Kind = "saga/statement" });
        foreach (var job in _open.ToList())
        {
            var found = await Client.Jobs.Get<Statement>(job.Id).DescribeAsync();
            var runs = _runs.All.Where(run => run.Id == job.Id).ToList();
            var detail = $"{job.Id} is {found.Status}: {string.Join(", ", runs)}";
            var ofEvents = events.Where(one => one.Key == job.Id).Select(one => one.Context.Tenant);
            var tenants = runs.Select(run => run.Tenant).Concat(ofEvents);
            World.Require(tenants.All(tenant => tenant == job.Tenant), "A job and its events have its tenant", detail);
            World.Require(runs.DistinctBy(run => run.Key).Count() <= 1, "A job has one key", detail);
            World.Require(runs.TrueForAll(run => run.At >= job.DueAt - TimeSpan.FromSeconds(1)), "A job waits for its time", detail);
            World.Require(!runs.Exists(run => run.Overlaps), "A tenant runs one job at a time", detail);
            World.Require(!job.MustNotRun || runs.Count == 0, "A job that was cancelled in time does not run", detail);
            if (found.Status == JobStatus.Scheduled && found.DueAt > World.Now - TimeSpan.FromMinutes(1)) continue;

            var hasSucceeded = found.Status == JobStatus.Succeeded && runs.Exists(run => run.HasReturned);
            var isCancelled = found.Status == JobStatus.Cancelled && job.MayBeCancelled;
            World.Require(hasSucceeded || isCancelled, "A job runs unless cancelled", detail);
            _open.Remove(job);
        }
    }

    private async Task SaveAsync(Action<Books> add)
    {
        await using var books = World.Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();
        add(books);
        await books.SaveChangesAsync();
    }

    internal sealed record Statement;

    internal sealed record ClerkState;

    internal sealed record OrderStatement(string Id, TimeSpan? Delay) : ICommand<Clerk>;

    [Entity("clerk", Shared = true)]
    internal sealed class Clerk : Entity<ClerkState>, IHandle<OrderStatement>
    {
        public HandlerResult Handle(OrderStatement command)
            => Update(State).Enqueue(new Statement(), new JobOptions { Id = command.Id, Delay = command.Delay });
    }

    internal sealed record Run(string Id, string Key, string? Tenant, DateTimeOffset At, bool Overlaps, bool HasReturned);

    internal sealed class Runs
    {
        internal ConcurrentQueue<Run> All { get; } = [];

        internal ConcurrentDictionary<string, bool> Busy { get; } = [];
    }

    internal sealed class Tenant
    {
        internal string? Id { get; set; }
    }

    internal sealed class TenantFilter(Tenant tenant) : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
        {
            tenant.Id = call.Context.GetValueOrDefault("tenant");
            return proceed();
        }
    }

    internal sealed class Export(Runs runs, Tenant tenant, TimeProvider time) : IJob<Statement>
    {
        public async Task RunAsync(Statement input, JobContext job, CancellationToken cancellationToken)
        {
            var (startedAt, isAlone) = (time.GetUtcNow(), runs.Busy.TryAdd($"{tenant.Id}", true));
            job.ReportProgress(50);
            await Task.Delay(TimeSpan.FromMilliseconds(5), CancellationToken.None);
            var fails = Bugs.Has($"{tenant.Id}");
            runs.All.Enqueue(new Run(job.Id, job.IdempotencyKey, tenant.Id, startedAt, !isAlone, !fails));
            runs.Busy.TryRemove($"{tenant.Id}", out _);
            if (fails) throw new IOException("The export has failed.");
        }
    }

    private sealed record Expected(string Id, string Tenant, DateTimeOffset DueAt)
    {
        internal bool MayBeCancelled { get; set; }

        internal bool MustNotRun { get; set; }
    }
}
