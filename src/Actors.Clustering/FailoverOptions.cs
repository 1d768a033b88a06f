using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Clustering;

/// <summary>When a silo counts as dead. Section <c>Actors:Clustering</c>.</summary>
internal sealed class FailoverOptions
{
    /// <summary>
    /// How much longer a silent silo may stay in the cluster if its process still exists. Longer times let silos survive a worse overload;
    /// shorter ones replace a frozen silo sooner. 0 to 5 min. Default: 6 s.
    /// </summary>
    public TimeSpan SlowSiloTimeout { get; set; } = TimeSpan.FromSeconds(6);
}

internal sealed class FailoverOptionsValidator : IValidateOptions<FailoverOptions>
{
    public ValidateOptionsResult Validate(string? name, FailoverOptions options) => new SettingsCheck("Actors:Clustering")
        .Range(nameof(options.SlowSiloTimeout), options.SlowSiloTimeout, TimeSpan.Zero, TimeSpan.FromMinutes(5))
        .Result();
}
