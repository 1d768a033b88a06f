using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Testing.Crashes;

/// <summary>
/// The host of a silo that a test can crash or freeze. Stopping a silo that is frozen or was declared dead crashes it. Nobody waits for
/// the end of a crashed one, because the test would miss the failover.
/// </summary>
internal sealed class GatedHost : IHost, IAsyncDisposable
{
    private readonly IHost _inner;
    private readonly SiloAddress _address;
    private readonly Lazy<Task> _stopped;
    private ISiloStatusOracle? _status;
    private int _isDisposed;

    internal GatedHost(IHost inner, SiloGate gate, ClusterFaults faults)
    {
        (_inner, Gate, Faults) = (inner, gate, faults);
        _address = inner.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress;
        _stopped = new Lazy<Task>(() => Task.Run(() => inner.StopAsync(new CancellationToken(canceled: true))));
        faults.Add(_address, this);
    }

    public IServiceProvider Services => _inner.Services;

    internal SiloGate Gate { get; }

    internal ClusterFaults Faults { get; }

    /// <summary>Completes when a crashed silo, once disposed, has stopped and released all that it had.</summary>
    internal Task Ended { get; private set; } = Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        await _inner.StartAsync(cancellationToken).ConfigureAwait(false);
        _status = Services.GetRequiredService<ISiloStatusOracle>();
    }

    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        var status = Interlocked.Exchange(ref _status, null);
        if (!Gate.IsOpen || status?.CurrentStatus == SiloStatus.Dead)
        {
            Crash();
            return;
        }

        try
        {
            if (status is not null && Faults.Lost.Any()) await BuryLostAsync().ConfigureAwait(false);
            await _inner.StopAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Faults.Remove(_address);
        }
    }

    /// <summary>Cuts the silo off, and stops it in the background.</summary>
    internal void Crash()
    {
        Gate.Crash();
        _ = _stopped.Value;
    }

    // The services dispose their host too, so this is called again from within.
    public ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0) return ValueTask.CompletedTask;
        if (Gate.IsOpen)
        {
            Faults.Remove(_address);
            return ((IAsyncDisposable)_inner).DisposeAsync();
        }

        Gate.Crash();
        Ended = EndAsync();
        return ValueTask.CompletedTask;
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    // A silo that stops no longer votes, so the last one would call the lost ones until its shutdown times out.
    private async Task BuryLostAsync()
    {
        if (Services.GetKeyedService<IMembershipTable>(GateServices.OwnTable) is not { } table) return;
        await Faults.BuryIfNoneRunsAsync(table, _address, CancellationToken.None).ConfigureAwait(false);
        await Services.GetRequiredService<IClusterMembershipService>().Refresh(default, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        // A silo that is cut off cannot stop without errors.
        await _stopped.Value.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await ((IAsyncDisposable)_inner).DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
