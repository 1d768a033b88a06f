using Actors.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Memory;

/// <summary>What the host's <see cref="GrainCollectionOptions"/> say about memory pressure, or else our defaults.</summary>
internal sealed class SheddingSettings
{
    public SheddingSettings(IOptions<GrainCollectionOptions> options, IEnumerable<IConfigureOptions<GrainCollectionOptions>> configurations)
    {
        // Orleans' defaults cannot be told from values that the host has set, so the host's configuration is applied to ours once more.
        var ours = new GrainCollectionOptions
        {
            CollectionAge = TimeSpan.MinValue,
            EnableActivationSheddingOnMemoryPressure = true,
            MemoryUsagePollingPeriod = TimeSpan.FromMilliseconds(250),
            MemoryUsageLimitPercentage = MemoryLimits.Default.Limit * 100,
            MemoryUsageTargetPercentage = MemoryLimits.Default.Target * 100,
        };
        foreach (var configuration in configurations) configuration.Configure(ours);

        var isOrleansShedding = options.Value.EnableActivationSheddingOnMemoryPressure;
        Sheds = ours.EnableActivationSheddingOnMemoryPressure && !isOrleansShedding;
        var fits = ours.MemoryUsageTargetPercentage < ours.MemoryUsageLimitPercentage;
        var effective = Sheds && fits ? ours : options.Value;
        Limits = new MemoryLimits(effective.MemoryUsageLimitPercentage / 100, effective.MemoryUsageTargetPercentage / 100);
        RetiresEarly = ours.CollectionAge != options.Value.CollectionAge;
        PollingPeriod = ours.MemoryUsagePollingPeriod;
    }

    /// <summary>False if the host has turned shedding off, or has turned on Orleans' own.</summary>
    internal bool Sheds { get; }

    /// <summary>Whether records that are not worth keeping go before their collection age. False if the host has set that.</summary>
    internal bool RetiresEarly { get; }

    internal MemoryLimits Limits { get; }

    internal TimeSpan PollingPeriod { get; }
}
