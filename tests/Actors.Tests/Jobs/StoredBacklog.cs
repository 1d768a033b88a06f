using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Jobs;

/// <summary>Runs a class of jobs behind each limit on one host, and notes each attempt that exceeds its limit.</summary>
/// <param name="mayEnd">How many jobs of a class can end before <see cref="Hurry"/>. So a backlog is left however slow the test is.</param>
internal sealed class StoredBacklog(int mayEnd)
{
    private const int JobsPerClass = 300;
    private const int Tenants = 6;
    private const int Slots = 3;
    private const int PerSecond = 60;

    private static readonly TimeSpan Duration = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan SlowDuration = TimeSpan.FromMilliseconds(500);
    private static readonly string[] Names = ["slotted", "rated", "held"];

    private readonly TaskCompletionSource _hurry = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<string, int> _begun = [];
    private readonly ConcurrentDictionary<string, int> _running = [];
    private readonly List<long> _ratedStarts = [];

    internal ConcurrentQueue<(string Name, string Id)> Ended { get; } = [];

    internal ConcurrentQueue<string> Violations { get; } = [];

    internal static async Task<List<JobHandle>> EnqueueAsync(JobClient jobs)
    {
        object[] inputs = [new Slotted(), new Rated(), new Held()];
        List<JobHandle> handles = [];
        for (var tenant = 0; tenant < Tenants; tenant++)
        {
            using var context = ActorsContext.Set("tenant", $"t{tenant}");
            var batch = Enumerable.Repeat(inputs, JobsPerClass / Tenants).SelectMany(three => three);
            handles.AddRange(await Task.WhenAll(batch.Select(input => jobs.EnqueueAsync(input, cancellationToken: Cancel))));
        }

        return handles;
    }

    /// <summary>Each job has one attempt, so it fails if a wait uses that.</summary>
    internal void AddTo(ActorsBuilder actors) => actors
        .AddJob<Worker, Slotted>(job => job.Retry(1).ConcurrencyMax(Slots))
        .AddJob<Worker, Rated>(job => job.Retry(1).RateLimit("rated", PerSecond))
        .AddJob<Worker, Held>(job => job.Retry(1).Hold(x => x.Context["tenant"]))
        .Services.AddSingleton(this).AddActorsFilter<EmptyFilter>();

    internal void Hurry() => _hurry.SetResult();

    internal Task UntilEachClassHasEndedAsync(int count) => Eventually.HoldsAsync(
        () => Names.All(name => Ended.Count(job => job.Name == name) >= count), $"{count} jobs of each class have ended");

    private async Task RunWithinAsync(string limit, int permits, string name, JobContext job, CancellationToken cancellationToken)
    {
        var running = _running.AddOrUpdate(limit, 1, (_, count) => count + 1);
        if (running > permits) Violations.Enqueue($"{running} jobs ran at once behind '{limit}'.");
        try
        {
            await RunAsync(name, job, cancellationToken);
        }
        finally
        {
            _running.AddOrUpdate(limit, 0, (_, count) => count - 1);
        }
    }

    private Task RunRatedAsync(JobContext job, CancellationToken cancellationToken)
    {
        lock (_ratedStarts)
        {
            var now = Stopwatch.GetTimestamp();
            _ratedStarts.RemoveAll(start => now - start >= Stopwatch.Frequency);
            _ratedStarts.Add(now);
            if (_ratedStarts.Count > PerSecond) Violations.Enqueue($"{_ratedStarts.Count} jobs began in one second.");
        }

        return RunAsync("rated", job, cancellationToken);
    }

    private async Task RunAsync(string name, JobContext job, CancellationToken cancellationToken)
    {
        var begun = _begun.AddOrUpdate(name, 1, (_, count) => count + 1);
        if (begun > mayEnd) await _hurry.Task.WaitAsync(cancellationToken);
        await Task.Delay(_hurry.Task.IsCompleted ? Duration : SlowDuration, cancellationToken);
        Ended.Enqueue((name, job.Id));
    }

    internal sealed record Slotted;

    internal sealed record Rated;

    internal sealed record Held;

    internal sealed class Worker(StoredBacklog backlog) : IJob<Slotted>, IJob<Rated>, IJob<Held>
    {
        public Task RunAsync(Slotted input, JobContext job, CancellationToken cancellationToken)
            => backlog.RunWithinAsync("slots", Slots, "slotted", job, cancellationToken);

        public Task RunAsync(Rated input, JobContext job, CancellationToken cancellationToken)
            => backlog.RunRatedAsync(job, cancellationToken);

        public Task RunAsync(Held input, JobContext job, CancellationToken cancellationToken)
            => backlog.RunWithinAsync(job.Context["tenant"], permits: 1, "held", job, cancellationToken);
    }
}
