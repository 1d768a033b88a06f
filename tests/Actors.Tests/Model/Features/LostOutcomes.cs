using System.Collections.Concurrent;
using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Model.Features;

/// <summary>The write that stores the outcome of a job fails, before or after its commit.</summary>
internal sealed class LostOutcomes : Feature
{
    private readonly Log _log = new();

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<Courier>();
        actors.Services.AddSingleton(_log);
    }

    [Step(2)]
    internal async Task LoseOutcome(ModelAccount account, int choice)
    {
        var options = new JobOptions { Id = World.NewName("parcel") };
        var job = await Client.Jobs.EnqueueAsync(new Parcel(IsCommitted: choice % 4 == 0), options);

        // A later step can crash the node, and that may repeat the job.
        await Eventually.HoldsAsync(async () => (await job.DescribeAsync()).Status == JobStatus.Succeeded, "the job has succeeded");
        var runs = _log.Begun.Count(id => id == job.Id);
        World.Require(runs == 1, "A failed write repeats no job", $"{job.Id} has run {runs} times");
    }

    internal sealed record Parcel(bool IsCommitted);

    internal sealed class Log
    {
        internal ConcurrentQueue<string> Begun { get; } = [];
    }

    internal sealed class Courier(Log log, World world) : IJob<Parcel>
    {
        public Task RunAsync(Parcel input, JobContext job, CancellationToken cancellationToken)
        {
            var isRepeat = log.Begun.Contains(job.Id);
            log.Begun.Enqueue(job.Id);
            if (isRepeat) return Task.CompletedTask;

            if (input.IsCommitted) world.Host.LoseReply(job.Id);
            else world.Host.LoseChange(job.Id);
            return Task.CompletedTask;
        }
    }
}
