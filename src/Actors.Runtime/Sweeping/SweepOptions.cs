using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>Options of the sweepers, which wake the grains of due records. Section <c>Actors:Sweeping</c>.</summary>
internal sealed class SweepOptions
{
    /// <summary>
    /// How often each sweeper looks for due records. Shorter values wake sagas and handle expired leases sooner; longer ones cost less.
    /// 100 ms to 1 min. Default: 1 s.
    /// </summary>
    public TimeSpan Period { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The number of sweepers, which divide the 1,024 slots of the store. Must be the same on every silo. 1 to 256. Default: 16.
    /// </summary>
    public int Sweepers { get; set; } = 16;

    /// <summary>The maximum number of records that a sweeper wakes in one sweep. 1 to 1,000. Default: 500.</summary>
    public int RowsMax { get; set; } = 500;

    /// <summary>The number of records that a sweeper wakes at the same time. 1 to 256. Default: 32.</summary>
    public int Concurrency { get; set; } = 32;

    /// <summary>How long events are kept. Reading from an older cursor fails with 410. 1 min to 3,650 days. Default: 7 days.</summary>
    public TimeSpan EventRetention { get; set; } = TimeSpan.FromDays(7);

    /// <summary>How long before its due time a record that has a <see cref="DueAlarm"/> is woken. A sweep can be a little late.</summary>
    internal TimeSpan Ahead => Period * 1.5;
}

internal sealed class SweepOptionsValidator : IValidateOptions<SweepOptions>
{
    public ValidateOptionsResult Validate(string? name, SweepOptions options) => new SettingsCheck("Actors:Sweeping")
        .Range(nameof(options.Period), options.Period, TimeSpan.FromMilliseconds(100), TimeSpan.FromMinutes(1))
        .Range(nameof(options.Sweepers), options.Sweepers, 1, 256)
        .Range(nameof(options.RowsMax), options.RowsMax, 1, 1000)
        .Range(nameof(options.Concurrency), options.Concurrency, 1, 256)
        .Range(nameof(options.EventRetention), options.EventRetention, TimeSpan.FromMinutes(1), TimeSpan.FromDays(3650))
        .Result();
}
