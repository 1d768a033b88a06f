using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Testing.Crashes;

/// <summary>Thaws a frozen silo when it is disposed.</summary>
internal sealed class SiloFreeze(InProcessTestCluster cluster, InProcessSiloHandle silo, GatedHost host) : IAsyncDisposable
{
    /// <summary>How long a thawed silo may run before it is notified of its death. It usually finds that out at once.</summary>
    private static readonly TimeSpan Afterlife = TimeSpan.FromSeconds(5);

    private readonly IMembershipTable _table = host.Services.GetRequiredService<IMembershipTable>();
    private int _isDisposed;

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0 || !silo.IsActive) return;
        if (!host.Gate.HasCrashed && await ThawAsync().ConfigureAwait(false)) return;
        await host.Gate.Crashed.WaitAsync(Afterlife, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await cluster.CrashSiloAsync(silo).ConfigureAwait(false);
    }

    /// <summary>Returns whether the silo is still a member.</summary>
    private async Task<bool> ThawAsync()
    {
        await host.Faults.ThawAsync(host.Gate).ConfigureAwait(false);
        var read = await _table.ReadAllAsync(CancellationToken.None).ConfigureAwait(false);
        return read.TryGet(silo.SiloAddress) is { Item1.Status: not SiloStatus.Dead };
    }
}
