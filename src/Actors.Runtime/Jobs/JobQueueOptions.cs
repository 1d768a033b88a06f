using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>Options for all jobs of a silo. Section <c>Actors:Jobs</c>.</summary>
internal sealed class JobQueueOptions
{
    /// <summary>
    /// How many jobs a silo runs at once, over all classes. A class can always run one job, or as many as it declares with
    /// <c>ConcurrencyMax</c>. 1 to 100,000. Default: 50, which is half of a usual pool of database connections.
    /// </summary>
    public int ConcurrencyMax { get; set; } = 50;
}

internal sealed class JobQueueOptionsValidator : IValidateOptions<JobQueueOptions>
{
    public ValidateOptionsResult Validate(string? name, JobQueueOptions options) => new SettingsCheck("Actors:Jobs")
        .Range(nameof(options.ConcurrencyMax), options.ConcurrencyMax, 1, 100_000)
        .Result();
}
