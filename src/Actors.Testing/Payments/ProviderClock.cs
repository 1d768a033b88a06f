using Microsoft.Extensions.Hosting;

namespace Actors.Testing.Payments;

/// <summary>Runs with the clock of the silo that has started last. It never goes back: a restore does not renew a key.</summary>
internal sealed class ProviderClock : IHostedService
{
    private readonly Lock _gate = new();
    private TimeProvider _source = TimeProvider.System;
    private TimeSpan _ahead;

    internal DateTimeOffset Now
    {
        get
        {
            lock (_gate) return _source.GetUtcNow() + _ahead;
        }
    }

    /// <summary>Returns itself, so that a host can resolve it before any of its services starts.</summary>
    internal ProviderClock Follow(TimeProvider source)
    {
        lock (_gate)
        {
            if (source != _source) (_ahead, _source) = (Now - source.GetUtcNow(), source);
            return this;
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
