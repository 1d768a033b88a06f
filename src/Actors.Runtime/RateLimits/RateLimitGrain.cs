using Actors.Telemetry;
using Microsoft.Extensions.Logging;
using Orleans.Placement;

namespace Actors.RateLimits;

/// <summary>Placed by hash, so that silos that activate a shard at the same time choose the same place.</summary>
[GrainType(RateLimitRules.GrainType), HashBasedPlacement]
internal sealed partial class RateLimitGrain(BucketBudget budget, TimeProvider time, ILogger<RateLimitGrain> logger)
    : Grain, IRateLimitGrain
{
    private static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(10);

    private readonly BucketTable _buckets = new(budget);
    private readonly Tally.Part _keys = RateLimitInstruments.Keys.NewPart();
    private readonly long _started = time.GetTimestamp();
    private int _withoutRoom;
    private string? _lastWithoutRoom;

    private long Now => time.GetElapsedTime(_started).Ticks * TimeSpan.NanosecondsPerTick;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        RateLimitInstruments.Activated();
        this.RegisterGrainTimer(SweepAsync, SweepPeriod, SweepPeriod);
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _buckets.Sweep(long.MaxValue);
        _keys.Set(0);
        return Task.CompletedTask;
    }

    public Task<PermitReply[]> TakeAsync(PermitRequest[] requests, CancellationToken cancellationToken)
    {
        var now = Now;
        var replies = new PermitReply[requests.Length];
        for (var i = 0; i < requests.Length; i++)
        {
            replies[i] = _buckets.Take(requests[i], now);
            if (replies[i].Outcome != PermitOutcome.NoRoom) continue;
            _withoutRoom++;
            _lastWithoutRoom = requests[i].Name;
        }

        _keys.Set(_buckets.Count);

        // The buckets are nowhere else, so neither idleness nor a lack of memory may end the activation before all are full.
        DelayDeactivation(RateLimitRules.PeriodMax + SweepPeriod);
        return Task.FromResult(replies);
    }

    private Task SweepAsync()
    {
        _buckets.Sweep(Now);
        _keys.Set(_buckets.Count);
        if (_withoutRoom > 0) LogNoRoom(_withoutRoom, _lastWithoutRoom, budget.Max);
        _withoutRoom = 0;
        return Task.CompletedTask;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Requests} requests of rate limits were not decided, the last of them for '{Limit}'. "
            + "A limit has used up its share of the {KeysMax} keys that this silo has room for. "
            + "Use fewer keys or shorter periods, or give the silo more memory.")]
    private partial void LogNoRoom(int requests, string? limit, int keysMax);
}
