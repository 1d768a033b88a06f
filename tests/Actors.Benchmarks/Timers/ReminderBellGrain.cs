using System.Collections.Concurrent;
using Actors.Benchmarks.Grains;

namespace Actors.Benchmarks.Timers;

/// <summary>The same as <see cref="Bell"/> with a reminder of Orleans.</summary>
[Alias("Actors.Benchmarks.IReminderBellGrain")]
internal interface IReminderBellGrain : IGrainWithStringKey
{
    [Alias("Set")]
    Task SetAsync(DateTimeOffset at);
}

/// <summary>A reminder repeats, so the grain stores its change and then removes the reminder.</summary>
internal sealed class ReminderBellGrain([PersistentState("bell", OurWriterGrain.Provider)] IPersistentState<ReminderBellState> state)
    : Grain, IReminderBellGrain, IRemindable
{
    private const string Name = "ring";

    /// <summary>How long after its due time each change was durable.</summary>
    internal static ConcurrentQueue<TimeSpan> Delays { get; } = new();

    public async Task SetAsync(DateTimeOffset at)
    {
        state.State.DueAt = at;
        await state.WriteStateAsync();
        await this.RegisterOrUpdateReminder(Name, at - TimeProvider.System.GetUtcNow(), TimeSpan.FromHours(1));
    }

    public async Task ReceiveReminder(string reminderName, TickStatus status)
    {
        state.State.Rung++;
        await state.WriteStateAsync();
        Delays.Enqueue(TimeProvider.System.GetUtcNow() - state.State.DueAt);
        if (await this.GetReminder(Name) is { } reminder) await this.UnregisterReminder(reminder);
    }
}

internal sealed class ReminderBellState
{
    public DateTimeOffset DueAt { get; set; }

    public int Rung { get; set; }
}
