using Actors.Telemetry;

namespace Actors.Locks;

/// <summary>
/// Releases that were answered before they are durable. They are the only exception to the rule that no reply leaves before its commit. The
/// next decision about the lock carries them out, so that a release and the next grant are one write. README.md explains why it is safe to
/// lose them in a crash.
/// </summary>
/// <param name="lag">How long they wait for a decision.</param>
/// <param name="time">The clock for that.</param>
/// <param name="write">Makes a decision if there was none in that time. Does not throw.</param>
internal sealed class EarlyReleases(TimeSpan lag, TimeProvider time, Func<Task> write)
{
    private static readonly TimeSpan PauseAfterFault = TimeSpan.FromSeconds(1);

    // Timers do not support shorter delays.
    private static readonly TimeSpan TimerTick = TimeSpan.FromMilliseconds(1);

    private long _since;
    private Task _writing = Task.CompletedTask;

    /// <summary>The leases whose release was answered and is not durable yet.</summary>
    internal IReadOnlyList<string> Leases { get; private set; } = [];

    internal void Add(string leaseId)
    {
        if (Leases.Count == 0) _since = time.GetTimestamp();
        Leases = [.. Leases, leaseId];
        if (_writing.IsCompleted) _writing = WriteAsync();
    }

    /// <summary>The release of these leases is durable, or never will be.</summary>
    internal void Remove(IReadOnlyList<string> leases)
    {
        if (leases.Count > 0) Leases = [.. Leases.Except(leases)];
    }

    private async Task WriteAsync()
    {
        Traces.Leave();
        while (Leases.Count > 0)
        {
            // Releases that came after the last decision have their own time to wait.
            var left = lag - time.GetElapsedTime(_since);
            if (left < TimerTick)
            {
                await write();
                if (Leases.Count == 0) return;
                left = PauseAfterFault;
            }

            await Task.Delay(left, time);
        }
    }
}
