using System.Diagnostics;

namespace Actors.Storage;

/// <summary>Measures background work, and can rest in proportion to it, which leaves the processors to callers.</summary>
internal sealed class Pace(bool yields)
{
    // With equal times, saturated writers on two cores keep only 0.6 of their rate.
    private const int RestPerWork = 2;

    private readonly Stopwatch _working = Stopwatch.StartNew();
    private TimeSpan _rested;

    /// <summary>The time without the rests.</summary>
    internal TimeSpan Worked => _working.Elapsed;

    internal async Task RestAsync(CancellationToken cancellationToken)
    {
        if (!yields) return;

        _working.Stop();
        await Task.Delay((Worked - _rested) * RestPerWork, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        _rested = Worked;
        _working.Start();
    }
}
