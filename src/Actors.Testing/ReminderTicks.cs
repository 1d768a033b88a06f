using System.Collections.Concurrent;
using Orleans.Reminders.Diagnostics;

namespace Actors.Testing;

/// <summary>
/// Tracks which reminders are being handled. Only afterwards does Orleans set the timer of their next tick, and it skips ticks that have passed
/// by then. So the clock must not move in between.
/// </summary>
internal sealed class ReminderTicks : IObserver<ReminderEvents.ReminderEvent>, IDisposable
{
    private readonly ConcurrentDictionary<(SiloAddress? Silo, GrainId Grain, string Name), bool> _running = new();
    private readonly IDisposable _subscription;

    internal ReminderTicks() => _subscription = ReminderEvents.AllEvents.Subscribe(this);

    /// <summary>Whether this silo is handling a reminder, or has yet to set the first timer of one.</summary>
    internal bool AreRunning(SiloAddress silo) => _running.Any(tick => tick.Value && silo.Equals(tick.Key.Silo));

    public void Dispose() => _subscription.Dispose();

    public void OnNext(ReminderEvents.ReminderEvent value)
    {
        var tick = (value.SiloAddress, value.GrainId, value.ReminderName);
        if (value is ReminderEvents.TickFiring) _running[tick] = true;
        else if (value is ReminderEvents.LocalReminderStarted) _running.TryAdd(tick, true);
        else if (value is ReminderEvents.LocalReminderTickWaitArmed) _running[tick] = false;
        else if (value is ReminderEvents.LocalReminderStopped) _running.TryRemove(tick, out _);
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }
}
