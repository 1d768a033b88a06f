using Actors.Jobs;

namespace Actors.Benchmarks.Apps;

internal sealed class PingJob : IJob<Ping>
{
    public Task RunAsync(Ping input, JobContext job, CancellationToken cancellationToken)
    {
        JobLoad.Arrive(input.Id);
        return Task.CompletedTask;
    }
}

internal sealed record Ping(Guid Id);
