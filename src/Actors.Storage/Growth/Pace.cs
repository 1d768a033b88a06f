using System.Diagnostics;

namespace Actors.Storage;

/// <summary>Measures background work, and can leave as much time to callers as the work has taken.</summary>
internal sealed class Pace(bool yields)
{
    private readonly Stopwatch _working = Stopwatch.StartNew();
    private TimeSpan _rested;

    /// <summary>The time without the rests.</summary>
    internal TimeSpan Worked => _working.Elapsed;

    internal async Task RestAsync(CancellationToken cancellationToken)
    {
        if (!yields) return;

        _working.Stop();
        await Task.Delay(Worked - _rested, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        _rested = Worked;
        _working.Start();
    }
}
