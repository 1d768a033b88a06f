using Quartz;

namespace Actors.Benchmarks.Apps;

/// <summary>One stored job serves all triggers, and a trigger's name is its input. That needs the fewest rows.</summary>
public sealed class PingJob : IJob
{
    public ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken = default)
        => new(JobLoad.ArriveAsync(Guid.Parse(context.Trigger.Key.Name)));
}
