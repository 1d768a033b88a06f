using System.Diagnostics;
using Orleans.Placement;

namespace Actors.RateLimits;

/// <summary>Counts by the machine's clock, as the service behind the limit does. A test's clock can neither stop nor hurry it.</summary>
[GrainType("permit-pool"), HashBasedPlacement]
internal sealed class PermitPoolGrain(PermitPoolStart start) : Grain, IPermitPoolGrain
{
    private static readonly TimeSpan IdleMax = TimeSpan.FromDays(30);

    private readonly PermitPool _pool = new(start.Delay, firstId: Random.Shared.NextInt64(long.MaxValue / 2));
    private readonly long _started = Stopwatch.GetTimestamp();

    public Task<PermitGrant> ExchangeAsync(PermitExchange exchange, CancellationToken cancellationToken)
    {
        // A new activation would make the next call wait.
        DelayDeactivation(IdleMax);
        return Task.FromResult(_pool.Exchange(exchange, Stopwatch.GetElapsedTime(_started)));
    }
}

/// <summary>How long a new pool grants nothing. Only test hosts shorten it.</summary>
internal sealed record PermitPoolStart(TimeSpan Delay);
