using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Streams;

/// <summary>
/// Keeps events from silos of 0.2.0 that would lose them. Such a silo drops envelopes, and gives a grain only the events that have the
/// name of its type.
/// </summary>
internal sealed partial class UpgradeGuard(IStreamSilos silos, TimeProvider time, ILogger<UpgradeGuard> logger)
{
    private const int LooksMax = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private volatile bool _hasWarned;

    /// <exception cref="InvalidOperationException">A grain that reads the stream as its type would not get an event whole.</exception>
    internal async Task CheckAsync(Type declared, IEnumerable<EventData> events)
    {
        // On 0.2.0, a grain that reads objects gets every event whole, as a FeedEvent.
        if (declared == typeof(object)) return;
        if (events.FirstOrDefault(data => data.Type != declared) is not { } derived) return;

        // A silo that has just joined looks like one of 0.2.0 until its metadata arrives.
        for (var look = 0; look < LooksMax; look++)
        {
            if (silos.SupportEnvelopes) return;
            await Task.Delay(Pause, time).ConfigureAwait(false);
        }

        throw new InvalidOperationException(
            $"A {TypeNames.Of(derived.Type)} cannot be published as a {TypeNames.Of(declared)} while silos of 0.2.0 run, "
            + "because they would not deliver it whole. Try again when all silos are upgraded and have started.");
    }

    /// <summary>A request context is no reason to refuse: 0.2.0 accepted such events, and delivered them without it.</summary>
    internal void WarnOfContext()
    {
        if (_hasWarned || silos.SupportEnvelopes) return;
        _hasWarned = true;
        LogContextMayBeDropped();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "While silos of 0.2.0 run, grains can get events without their request context.")]
    private partial void LogContextMayBeDropped();
}
