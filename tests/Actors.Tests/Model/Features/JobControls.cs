using System.Collections.Concurrent;
using Actors.Jobs;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>
/// A class that is paused, with a list of delays and a short retention. Its jobs ask to be tried again, and then need up to all of their
/// attempts, so a wait that uses one fails the job.
/// </summary>
internal sealed class JobControls : Feature
{
    private const string Name = "delivery";

    private static readonly TimeSpan[] Delays = [TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(7)];
    private static readonly TimeSpan Postponement = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    /// <summary>Between the clock of a node and that of its database.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(500);

    private readonly List<string> _kept = [];
    private readonly Log _log = new();

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<Courier, Delivery>(job => job.Retry(Delays).Retention(Retention).Hold(x => $"courier-{x.Input.Tenant}"));
        actors.Services.AddSingleton(_log);
    }

    [Step(2)]
    internal async Task EnqueueDelivery(ModelAccount account, int choice)
    {
        var id = World.NewName(Name);
        _kept.Add(id);
        if (choice % 5 == 0) World.Host.LoseReply(id);
        var readyAt = World.Now + (choice % 2 == 0 ? TimeSpan.FromMinutes(8) : TimeSpan.Zero);
        await Client.Jobs.EnqueueAsync(new Delivery(account.Id, readyAt, Failures: choice % (Delays.Length + 1)), new() { Id = id });
    }

    [Step]
    internal async Task PauseOrResume(ModelAccount account, int choice)
    {
        if (choice % 3 == 0) World.Host.LoseReply(Name);
        if (_log.IsPaused)
        {
            await ResumeAsync();
            return;
        }

        await Client.Jobs.PauseAsync(Name);
        _log.IsPaused = true;
        await EnqueueDelivery(account, choice);
    }

    internal override async Task<bool> RepairAsync()
    {
        if (_log.IsPaused) await ResumeAsync();

        var isUnderWay = false;
        foreach (var id in _kept) isUnderWay |= await FindAsync(id) is { IsFinal: false, Status: not JobStatus.Failed };
        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var id in _kept.ToList())
        {
            var found = await FindAsync(id);
            var runs = _log.Runs.Where(run => run.Id == id).ToList();
            var detail = $"{id} is {found?.Status} ({found?.Error}) at {World.Now:O}: {string.Join(", ", runs)}";
            World.Require(!runs.Exists(run => run.WasPaused), "No attempt begins during a pause", detail);
            World.Require(runs.Zip(runs.Skip(1)).All(KeepsDelay), "A job waits for the delay that its list has", detail);

            var returned = runs.Find(run => run.Outcome == Outcome.Returned);
            var hasSucceeded = returned is not null && found is null or { Status: JobStatus.Succeeded };
            World.Require(hasSucceeded, "A pause and a postponement use no attempt", detail);

            var isDeletedEarly = found is null && World.Now < returned?.At + Retention - Tolerance;
            var isKeptLong = World.Now > found?.UpdatedAt + Retention + TimeSpan.FromHours(1);
            World.Require(!isDeletedEarly && !isKeptLong, "A job is kept for the retention of its class", detail);
            if (found is null || !hasSucceeded) _kept.Remove(id);
        }
    }

    /// <summary>A crash can lose the outcome of an attempt. Its repeat has the same number, and waits for nothing.</summary>
    private static bool KeepsDelay((Run Earlier, Run Later) runs)
    {
        var (earlier, later) = runs;
        if (later.Attempt == earlier.Attempt) return true;
        return earlier.Outcome == Outcome.Threw && later.At >= earlier.At + Delays[earlier.Attempt - 1] - Tolerance;
    }

    private async Task ResumeAsync()
    {
        _log.IsPaused = false;
        await Client.Jobs.ResumeAsync(Name);
    }

    private async Task<JobDescription?> FindAsync(string id)
    {
        try
        {
            return await Client.Jobs.Get(Name, id).DescribeAsync();
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.NotFound)
        {
            return null;
        }
    }

    internal enum Outcome
    {
        Postponed,
        Threw,
        Returned,
    }

    internal sealed record Delivery(string Tenant, DateTimeOffset ReadyAt, int Failures);

    internal sealed record Run(string Id, int Attempt, DateTimeOffset At, Outcome Outcome, bool WasPaused);

    internal sealed class Log
    {
        private volatile bool _isPaused;

        internal ConcurrentQueue<Run> Runs { get; } = [];

        /// <summary>From the return of a pause until the call that ends it.</summary>
        internal bool IsPaused { get => _isPaused; set => _isPaused = value; }
    }

    internal sealed class Courier(Log log, TimeProvider time) : IJob<Delivery>
    {
        public Task RunAsync(Delivery input, JobContext job, CancellationToken cancellationToken)
        {
            var now = time.GetUtcNow();
            var outcome = job.Attempt <= input.Failures ? Outcome.Threw : Outcome.Returned;
            if (now < input.ReadyAt) outcome = Outcome.Postponed;
            log.Runs.Enqueue(new Run(job.Id, job.Attempt, now, outcome, log.IsPaused));

            if (outcome == Outcome.Postponed) job.TryAgainIn(Postponement);
            return outcome == Outcome.Threw ? throw new IOException("Nobody is at home.") : Task.CompletedTask;
        }
    }
}
