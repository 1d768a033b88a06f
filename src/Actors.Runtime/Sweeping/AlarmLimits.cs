using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>What all <see cref="DueAlarm"/>s of a silo share.</summary>
[SuppressMessage("Design", "CA1001", Justification = "It has no handle to release, and alarms that are ringing still use it.")]
internal sealed class AlarmLimits(IOptions<SweepOptions> options)
{
    /// <summary>Longer than <see cref="SweepOptions.Ahead"/>, because an activation's clock can lag behind the database's.</summary>
    internal TimeSpan Horizon { get; } = options.Value.Period * 2;

    /// <summary>As many as the sweepers wake at a time, so that alarms for one moment cannot fill the queue of commits.</summary>
    internal SemaphoreSlim Places { get; } = new(options.Value.Sweepers * options.Value.Concurrency);
}
