using Actors.Jobs;

namespace Actors.Benchmarks.Apps;

internal sealed class PingJob : IJob<Ping>
{
    public Task RunAsync(Ping input, JobContext job, CancellationToken cancellationToken) => JobLoad.ArriveAsync(input.Id);
}

internal sealed record Ping(Guid Id);
