using System.Collections.Concurrent;
using Actors.Sagas;
using Microsoft.Extensions.Logging;

namespace Actors.RateLimits;

/// <summary>The queues of a silo, one for each rate limit that its steps declare.</summary>
internal sealed class PermitQueues(IGrainFactory grains, ILogger<PermitQueue> logger)
{
    private readonly ConcurrentDictionary<StepRateLimit, PermitQueue> _queues = [];

    internal PermitQueue Of(StepRateLimit limit) => _queues.GetOrAdd(limit, Create);

    private PermitQueue Create(StepRateLimit limit) => new(limit, grains.GetGrain<IPermitPoolGrain>(limit.Name), logger);
}
