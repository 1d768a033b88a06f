using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Tests.EntityFramework;
using Actors.Tests.Model.Builds;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>Each customer has a key under which its profile is synchronized. The job fails while the customer's handlers do.</summary>
internal sealed class JobKeys : Feature
{
    private readonly Dictionary<string, Profile> _last = [];
    private readonly Syncs _syncs = new();
    private int _number;

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<SyncProfile, Profile>(job => job.Retry(attempts: 3, TimeSpan.FromSeconds(10)));
        actors.Services.AddSingleton(_syncs);
    }

    [Step(2)]
    internal async Task EnqueueByKey(ModelAccount account, int choice)
    {
        // A direct call would overtake a message, so each key has one way.
        var isSaved = choice % 2 == 0;
        var key = $"{(isSaved ? "saved" : "called")}-{account.Id}";
        for (var rest = choice + 1; rest > 0; rest /= 5)
        {
            var profile = _last[key] = new Profile(account.Id, ++_number);
            var options = new JobOptions { Key = key, Replace = true, Delay = rest % 3 == 0 ? TimeSpan.FromHours(5) : null };
            if (isSaved) await SaveAsync(profile, options);
            else await CallAsync(profile, options, losesReply: rest % 4 == 1);
        }
    }

    internal override async Task<bool> RepairAsync()
    {
        var isUnderWay = false;
        foreach (var key in _last.Keys)
        {
            var handle = Client.Jobs.Get<Profile>(key);
            var job = await handle.DescribeAsync();
            if (job.Status == JobStatus.Failed) await handle.RetryAsync();
            isUnderWay |= !job.IsFinal && job.DueAt <= World.Now;
        }

        return isUnderWay;
    }

    internal override async Task CheckAsync()
    {
        foreach (var (key, last) in _last.ToList())
        {
            var job = await Client.Jobs.Get<Profile>(key).DescribeAsync();
            var runs = _syncs.All.Where(run => run.Key == key).ToList();
            var numbers = runs.ConvertAll(run => run.Number);
            var detail = $"{key} is {job.Status}, and its last input is {last.Number}: {string.Join(", ", runs)}";
            World.Require(!runs.Exists(run => run.Overlaps), "A key runs once at a time", detail);
            World.Require(numbers.SequenceEqual(numbers.Order()), "A key never goes back to an earlier input", detail);
            var runsOfInputs = runs.DistinctBy(run => run.IdempotencyKey).Count();
            World.Require(runsOfInputs == numbers.Distinct().Count(), "Each input of a key has one idempotency key", detail);
            if (job.Status == JobStatus.Scheduled && job.DueAt > World.Now - TimeSpan.FromMinutes(1)) continue;

            var hasRun = job.Status == JobStatus.Succeeded && runs.Exists(run => run.Number == last.Number && run.HasReturned);
            World.Require(hasRun, "The last input of a key runs", detail);
            _last.Remove(key);
        }
    }

    private async Task CallAsync(Profile profile, JobOptions options, bool losesReply)
    {
        if (losesReply) World.Host.LoseReply(options.Key!);
        await Client.Jobs.EnqueueAsync(profile, options);
    }

    private async Task SaveAsync(Profile profile, JobOptions options)
    {
        await using var books = World.Host.Services.GetRequiredService<IDbContextFactory<Books>>().CreateDbContext();
        books.Enqueue(profile, options);
        await books.SaveChangesAsync();
    }

    internal sealed record Profile(string Customer, int Number);

    internal sealed record Run(string Key, int Number, string IdempotencyKey, bool Overlaps, bool HasReturned);

    internal sealed class Syncs
    {
        internal ConcurrentQueue<Run> All { get; } = [];

        internal ConcurrentDictionary<string, bool> Busy { get; } = [];
    }

    internal sealed class SyncProfile(Syncs syncs) : IJob<Profile>
    {
        public async Task RunAsync(Profile input, JobContext job, CancellationToken cancellationToken)
        {
            var isAlone = syncs.Busy.TryAdd(job.Id, true);
            await Task.Delay(TimeSpan.FromMilliseconds(5), CancellationToken.None);
            var fails = Bugs.Has(input.Customer);
            syncs.All.Enqueue(new Run(job.Id, input.Number, job.IdempotencyKey, !isAlone, !fails));
            syncs.Busy.TryRemove(job.Id, out _);
            if (fails) throw new IOException("The profile service has failed.");
        }
    }
}
