using System.Collections.Concurrent;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Model.Features;

/// <summary>Stops the node while a job runs, beside whatever else is under way.</summary>
internal sealed class Stops : Feature
{
    private readonly List<string> _open = [];
    private readonly Mailbox _mailbox = new();

    internal override void AddTo(ActorsBuilder actors)
    {
        actors.AddJob<SlowMail>();
        actors.Services.AddSingleton(_mailbox);
    }

    [Step]
    internal async Task StopDuringJob(ModelAccount account, int choice)
    {
        var id = World.NewName("mail");
        _open.Add(id);
        await Client.Jobs.EnqueueAsync(new Farewell(), new JobOptions { Id = id });
        await Eventually.HoldsAsync(() => _mailbox.Begun.Contains(id), "the job has begun");

        World.Host.Services.GetRequiredService<IOptions<ShutdownLimit>>().Value.WorkTime = Eventually.DefaultTimeout;
        await World.Host.RestartAsync();
    }

    internal override async Task CheckAsync()
    {
        foreach (var id in _open)
        {
            var job = await Client.Jobs.Get<Farewell>(id).DescribeAsync();
            var runs = _mailbox.Begun.Count(begun => begun == id);
            World.Require(runs == 1 && job.Status == JobStatus.Succeeded, "A stop repeats no job", $"{id} is {job.Status} after {runs}");
        }

        _open.Clear();
    }

    internal sealed record Farewell;

    internal sealed class Mailbox
    {
        internal ConcurrentQueue<string> Begun { get; } = [];
    }

    /// <summary>Ends a moment after its node has begun to stop. A repeat ends at once.</summary>
    internal sealed class SlowMail(Mailbox mailbox, IHostApplicationLifetime lifetime) : IJob<Farewell>
    {
        public async Task RunAsync(Farewell input, JobContext job, CancellationToken cancellationToken)
        {
            var isRepeat = mailbox.Begun.Contains(job.Id);
            mailbox.Begun.Enqueue(job.Id);
            if (isRepeat) return;

            await Task.Delay(Eventually.DefaultTimeout, lifetime.ApplicationStopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(TimeSpan.FromMilliseconds(100), CancellationToken.None);
        }
    }
}
