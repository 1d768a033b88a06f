using System.Collections.Concurrent;
using Actors.Entities.Counters;
using Actors.Jobs;

namespace Actors.Tests.Stories;

/// <summary>Lets a story hold its jobs and count their attempts. A gate is a counter, and a story opens it by adding 1.</summary>
internal sealed class Gates(ActorsClient actors)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<string, bool> _occupied = new();

    /// <summary>Adds to the counter <c>GATE-attempts</c>, or <c>GATE-attempts-of-TENANT</c>, and returns its value.</summary>
    internal async Task<long> CountAttemptAsync(string gate, JobContext job, CancellationToken cancellationToken)
    {
        var id = job.Context.TryGetValue(TenantHeader.Key, out var tenant) ? $"{gate}-attempts-of-{tenant}" : $"{gate}-attempts";
        var counted = await actors.Entities.Get<Counter>(id).ExecuteAsync(new Counter.Add(1), cancellationToken: cancellationToken);
        return counted.Value;
    }

    internal async Task<bool> IsOpenAsync(string gate, CancellationToken cancellationToken)
        => await actors.Entities.Get<Counter>(gate).DescribeAsync(cancellationToken) is { State.Value: > 0 };

    internal async Task WaitAsync(string gate, CancellationToken cancellationToken)
    {
        while (!await IsOpenAsync(gate, cancellationToken)) await Task.Delay(Period, cancellationToken);
    }

    internal bool TryOccupy(string gate) => _occupied.TryAdd(gate, true);

    internal void Vacate(string gate) => _occupied.TryRemove(gate, out _);
}
