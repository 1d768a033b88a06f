using Actors.Hosting;

namespace Actors.Memory;

/// <summary>
/// Sheds idle activations through Orleans' collector. Orleans' own reaction to memory pressure ignores <c>DelayDeactivation</c>, so it
/// would also take held locks and the grains that users keep alive. A forced collection spares them.
/// </summary>
internal sealed class ActivationCache(SheddingSettings settings, IGrainFactory grains, ILocalSiloDetails local) : IActivationCache
{
    private const int AgeDivisor = 4;

    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan AgeMin = TimeSpan.FromMilliseconds(50);

    public MemoryLimits Limits => settings.Limits;

    public async Task<bool> ShedAsync(double keep, CancellationToken cancellationToken)
    {
        if (!settings.Sheds) return false;
        var management = grains.GetGrain<IManagementGrain>(0);
        SiloAddress[] silo = [local.SiloAddress];
        var before = await CountAsync().ConfigureAwait(false);
        var count = before;
        for (var age = AgeMax; age >= AgeMin && count > before * keep; age /= AgeDivisor)
        {
            await management.ForceActivationCollection(silo, age, cancellationToken).ConfigureAwait(false);
            count = await CountAsync().ConfigureAwait(false);
        }

        return count < before;

        async Task<int> CountAsync()
            => (await management.GetRuntimeStatistics(silo, cancellationToken).ConfigureAwait(false))[0].ActivationCount;
    }
}
